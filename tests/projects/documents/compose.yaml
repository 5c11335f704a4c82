---
# Two services share one volume, like Nextcloud with its cron, MariaDB and Redis.
x-cloud: &cloud
  image: rflab-web:1
  volumes:
    - documents:/documents

services:
  app:
    <<: *cloud
    depends_on: [db, cache]
    labels:
      ringfleet.managed: "true"
    ports: ["8133:80"]
  cron:
    <<: *cloud
    command: [sh, -c, "trap exit TERM; while :; do echo ran >> /documents/cron.log; busybox usleep 200000; done"]
  cache:
    image: rflab-databases:1
    command: database redis
    healthcheck:
      test: database redis read
      interval: 3s
      retries: 30
  db:
    image: rflab-databases:1
    command: database mariadb /data --transaction-isolation=READ-COMMITTED --log-bin=binlog --binlog-format=ROW
    healthcheck:
      test: database mariadb read
      interval: 3s
      retries: 30
    volumes:
      - db:/data
volumes:
  documents:
  db:
