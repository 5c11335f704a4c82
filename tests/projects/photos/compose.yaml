---
# Folders whose paths come from .env, and a queue without a volume, like Immich.
services:
  server:
    image: rflab-web:1
    depends_on:
      queue:
        condition: service_healthy
      database:
        condition: service_healthy
    env_file: .env
    labels:
      ringfleet.managed: "true"
    volumes:
      - ${UPLOAD_LOCATION}:/upload
  queue:
    image: rflab-databases:1
    command: database redis
    healthcheck:
      test: database redis read
      interval: 3s
      retries: 30
  database:
    image: rflab-databases:1
    command: database postgres
    healthcheck:
      test: database postgres read
      interval: 3s
      retries: 30
    stop_signal: SIGINT
    volumes:
      - ${DB_DATA_LOCATION}:/data
