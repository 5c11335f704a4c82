---
# PostgreSQL and Redis on a network without access to the outside, like Mastodon.
services:
  web:
    image: rflab-web:1
    depends_on: [db, redis]
    labels:
      ringfleet.managed: "true"
    networks: [outside, inside]
    ports: ["127.0.0.1:8134:80"]
    volumes:
      - ./public/system:/public
  worker:
    image: rflab-web:1
    depends_on: [db, redis]
    networks: [outside, inside]
    volumes:
      - ./public/system:/public
  db:
    image: rflab-databases:1
    command: database postgres
    healthcheck:
      test: database postgres read
      interval: 3s
      retries: 30
    networks: [inside]
    shm_size: 256mb
    stop_signal: SIGINT
    volumes:
      - ./postgres:/data
  redis:
    image: rflab-databases:1
    command: database redis
    healthcheck:
      test: database redis read
      interval: 3s
      retries: 30
    networks: [inside]
    volumes:
      - ./redis:/data
networks:
  outside:
  inside:
    internal: true
