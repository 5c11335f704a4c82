---
# PostgreSQL and Redis in one container, like Discourse.
services:
  all:
    image: rflab-databases:1
    command:
      - sh
      - -c
      - |
        database redis /shared/redis --appendonly yes --appendfsync always > /dev/null &
        exec database postgres /shared/postgres
    healthcheck:
      test: database postgres read && database redis read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    stop_signal: SIGINT
    volumes:
      - ./shared:/shared
