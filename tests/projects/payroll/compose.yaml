---
# A database without any network. The app reaches it through a socket in a volume that both share.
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
    network_mode: none
    stop_signal: SIGINT
    volumes:
      - db:/data
      - socket:/socket
  app:
    image: rflab-databases:1
    command: [sh, -c, "trap exit TERM; while :; do sleep 0.2; done"]
    depends_on: [db]
    environment: *socket
    labels:
      ringfleet.managed: "true"
    volumes:
      - socket:/socket
volumes:
  db:
  socket:
