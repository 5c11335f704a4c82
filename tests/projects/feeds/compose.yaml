---
# The smallest pair of an app and PostgreSQL, like Miniflux. The app waits for the database, also after a move.
services:
  reader:
    image: rflab-web:1
    depends_on:
      db:
        condition: service_healthy
    environment:
      DATABASE_URL: postgres://reader:secret@db/reader
      RUN_MIGRATIONS: 1
    ports: ["8135:80"]
  db:
    image: rflab-databases:1
    command: database postgres
    environment:
      POSTGRES_PASSWORD: secret
    healthcheck:
      test: ["CMD", "database", "postgres", "read"]
      interval: 3s
      retries: 30
      start_period: 30s
    labels:
      ringfleet.managed: "true"
    stop_signal: SIGINT
    volumes:
      - db:/data
volumes:
  db:
    labels:
      backup: nightly
