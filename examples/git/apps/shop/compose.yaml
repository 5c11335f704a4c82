---
x-database: &database
  PGHOST: db
  PGUSER: postgres
  PGPASSWORD: ${DB_PASSWORD}

services:
  web:
    build: .
    ports: ["8080:8000"]
    environment: *database
    volumes: ["uploads:/uploads"]
    depends_on:
      migrate:
        condition: service_completed_successfully
    healthcheck:
      test: [CMD, python, -c, "import urllib.request as r; r.urlopen('http://127.0.0.1:8000')"]
      interval: 3s
      start_period: 20s
    deploy:
      update_config:
        order: start-first
        failure_action: rollback
    labels:
      ringfleet.share_volumes: "true"

  migrate:
    image: postgres:18
    environment: *database
    volumes: ["./schema.sql:/schema.sql:ro"]
    command: [psql, --set=ON_ERROR_STOP=1, --file=/schema.sql]
    depends_on:
      db:
        condition: service_healthy

  db:
    image: postgres:18
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    volumes: ["db:/var/lib/postgresql"]
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1, -U, postgres]
      interval: 3s
      start_period: 2m
    labels:
      ringfleet.managed: "true"
      ringfleet.standby: 15m
      ringfleet.auto_rollback: "true"

volumes:
  db:
  uploads:
