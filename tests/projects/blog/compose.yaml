---
# A site and its database, like WordPress with MariaDB. The site starts after the database is healthy.
services:
  db:
    image: rflab-web:1
    environment:
      PORT: 3306
      MARIADB_DATABASE: ${DATABASE}
    healthcheck:
      test: [CMD, wget, -qO, /dev/null, "127.0.0.1:3306/"]
      interval: 3s
      retries: 30
    restart: always
  site:
    image: rflab-web:1
    depends_on:
      db:
        condition: service_healthy
    environment:
      DATABASE_URL: db:3306/?${DATABASE}
    labels:
      ringfleet.managed: "true"
    ports:
      - ${SITE_PORT:-8100}:80
    restart: always
