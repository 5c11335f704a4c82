---
# Five services on two networks, like Docker's example voting app. Only the worker reaches both sides.
services:
  vote:
    image: rflab-web:1
    depends_on:
      redis:
        condition: service_healthy
    labels:
      ringfleet.managed: "true"
    networks: [front, back]
    ports: ["8102:80"]
  result:
    image: rflab-web:1
    depends_on:
      db:
        condition: service_healthy
    networks: [front, back]
    ports: ["8103:80"]
  worker:
    image: rflab-web:1
    depends_on:
      redis:
        condition: service_healthy
      db:
        condition: service_healthy
    networks: [back]
  redis:
    image: rflab-web:1
    healthcheck: &answers
      test: [CMD, wget, -qO, /dev/null, "127.0.0.1/"]
      interval: 3s
      retries: 30
    networks:
      back:
        aliases: [cache, queue]
  db:
    image: rflab-web:1
    healthcheck: *answers
    networks: [back]

networks:
  front: {}
  back:
    internal: true
