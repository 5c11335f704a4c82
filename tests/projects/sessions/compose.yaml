---
# Redis, which writes each change to its disk before it answers.
services:
  cache:
    image: rflab-databases:1
    command: database redis /data --appendonly yes --appendfsync always
    healthcheck:
      test: database redis read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    volumes:
      - sessions:/data
volumes:
  sessions:
