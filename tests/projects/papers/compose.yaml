---
# Folders in which people leave and find files, like Paperless-ngx.
services:
  broker:
    image: rflab-databases:1
    command: database redis
    healthcheck:
      test: database redis read
      interval: 3s
      retries: 30
    volumes:
      - broker:/data
  db:
    image: rflab-databases:1
    command: database postgres
    healthcheck:
      test: database postgres read
      interval: 3s
      retries: 30
    stop_signal: SIGINT
    volumes:
      - db:/data
  scanner:
    image: rflab-web:1
    depends_on: [broker, db]
    labels:
      ringfleet.managed: "true"
    volumes:
      - media:/media
      - ./export:/export
      - ./consume:/consume
volumes:
  broker:
  db:
  media:
