---
# A forge with its repositories in one volume and its database in another one, like Forgejo with PostgreSQL.
services:
  forge:
    image: rflab-web:1
    depends_on:
      db:
        condition: service_healthy
    labels:
      ringfleet.managed: "true"
    ports: ["8131:80"]
    volumes:
      - repositories:/data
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
volumes:
  repositories:
  db:
