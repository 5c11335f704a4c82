---
# MariaDB whose user forgot the volume. Its data is in the writable layer of the container.
services:
  db:
    image: rflab-databases:1
    command: database mariadb
    healthcheck:
      test: database mariadb read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
