---
# PostgreSQL with its tables and its write-ahead log on two volumes.
services:
  db:
    image: rflab-databases:1
    command: database postgres /tables/15
    environment:
      POSTGRES_INITDB_WALDIR: /log
    healthcheck:
      test: database postgres read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    stop_signal: SIGINT
    volumes:
      - tables:/tables
      - log:/log
volumes:
  tables:
  log:
