---
# A second container dumps the database into the project's folder again and again.
services:
  db:
    image: rflab-databases:1
    command: database postgres
    environment: &socket
      PGHOST: /socket
    healthcheck:
      test: database postgres read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    stop_signal: SIGINT
    volumes:
      - db:/data
      - socket:/socket
  dump:
    image: rflab-databases:1
    command:
      - sh
      - -c
      - |
        trap exit TERM
        while :; do pg_dump -U postgres -f /dumps/new && mv /dumps/new /dumps/latest; sleep 0.5; done
    depends_on:
      db:
        condition: service_healthy
    environment: *socket
    volumes:
      - ./dumps:/dumps
      - socket:/socket
volumes:
  db:
  socket:
