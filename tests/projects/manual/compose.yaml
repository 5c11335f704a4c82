---
# Each service keeps everything in one folder that belongs to a user of the host, like BookStack.
services:
  app:
    image: rflab-web:1
    depends_on: [db]
    environment:
      PUID: 1000
      PGID: 1000
    labels:
      ringfleet.managed: "true"
    restart: unless-stopped
    user: "1000"
    volumes:
      - ./app:/config
  db:
    image: rflab-databases:1
    command: database mariadb /config/databases
    healthcheck:
      test: database mariadb read
      interval: 3s
      retries: 30
    restart: unless-stopped
    volumes:
      - ./db:/config
