---
# MariaDB. Without settings of its own it keeps its data in an anonymous volume.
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
    volumes:
      - /data
