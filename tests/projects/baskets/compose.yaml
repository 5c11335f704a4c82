---
# A Redis server that the apps of other projects share.
services:
  redis:
    image: rflab-databases:1
    command: database redis /data --protected-mode no --appendonly yes
    healthcheck:
      test: database redis read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    networks: [redis]
    volumes:
      - redis:/data

networks:
  redis:
    external: true

volumes:
  redis:
