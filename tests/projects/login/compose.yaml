---
# A volume whose name does not start with the project's, like Keycloak with PostgreSQL.
services:
  db:
    image: rflab-databases:1
    command: database postgres /data -c max_connections=50
    healthcheck:
      test: database postgres read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    restart: always
    stop_signal: SIGINT
    volumes:
      - people:/data
volumes:
  people:
    name: people-of-the-office
