---
# PostgreSQL with a web server in front of it.
services:
  web:
    image: rflab-web:1
    depends_on:
      db:
        condition: service_healthy
  db:
    image: rflab-databases:1
    command: database postgres
    healthcheck:
      test: database postgres read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    stop_signal: SIGINT
    volumes:
      - rows:/data
volumes:
  rows:
