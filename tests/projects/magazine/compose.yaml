---
# A site with its files in the project's folder, like WordPress with MariaDB.
services:
  site:
    image: rflab-web:1
    depends_on: [db]
    labels:
      ringfleet.managed: "true"
    ports: ["8132:80"]
    volumes:
      - ./html:/www/html
  db:
    image: rflab-databases:1
    command: database mariadb
    healthcheck:
      test: database mariadb read
      interval: 3s
      retries: 30
    volumes:
      - ./db:/data
