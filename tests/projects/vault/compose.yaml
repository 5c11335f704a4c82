---
# Many options of a hardened container, like those of Vaultwarden.
services:
  vault:
    image: rflab-web:1
    cap_add: [NET_BIND_SERVICE]
    cap_drop: [ALL]
    domainname: example.com
    environment:
      PORT: 8080
    group_add: ["2000"]
    hostname: vault
    labels:
      ringfleet.managed: "true"
    read_only: true
    security_opt: [no-new-privileges:true]
    shm_size: 8m
    stop_grace_period: 5s
    stop_signal: SIGINT
    sysctls:
      net.core.somaxconn: 1024
    tmpfs:
      - /tmp:size=4m,mode=1777
    ulimits:
      nproc: 100
      nofile:
        soft: 1024
        hard: 2048
    user: "1000:1000"
    working_dir: /www
