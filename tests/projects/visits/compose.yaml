---
# MariaDB with a file of settings, like Matomo.
services:
  db:
    image: rflab-databases:1
    command: database mariadb
    env_file: db.env
    healthcheck:
      test: database mariadb read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    volumes:
      - db:/data
      - ./large.cnf:/etc/mysql/mariadb.conf.d/large.cnf:ro
volumes:
  db:
