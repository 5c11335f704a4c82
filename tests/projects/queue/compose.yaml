---
# Redis with one hour between snapshots. Its last rows reach the disk only if it ends in order.
services:
  queue:
    image: rflab-databases:1
    command: ["database", "redis", "/data", "--save", "3600 1"]
    healthcheck:
      test: database redis read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    volumes:
      - queue:/data
volumes:
  queue:
