---
# A shop behind Traefik. Each order is a row in PostgreSQL and an invoice in a volume of files.
services:
  db:
    image: rflab-databases:1
    restart: unless-stopped
    command: [database, postgres, /data, -c, listen_addresses=*, -c, hba_file=/etc/hba.conf]
    stop_signal: SIGINT
    volumes: ["rows:/data", "./hba.conf:/etc/hba.conf:ro"]
    healthcheck:
      test: [CMD, /usr/lib/postgresql/15/bin/pg_isready, -h, 127.0.0.1]
      interval: 2s
      start_period: 2m
  web:
    image: rflab-databases:1
    restart: unless-stopped
    command: [sh, -c, "trap 'exit 0' TERM; busybox httpd -f -p 80 -h /www & wait $$!"]
    depends_on:
      db: {condition: service_healthy}
    environment: {PGHOST: db}
    networks: [default, proxy]
    volumes: ["invoices:/invoices", "./cgi-bin:/www/cgi-bin:ro"]
    labels:
      ringfleet.managed: "true"
      ringfleet.standby: 1m
      traefik.enable: "true"
      traefik.http.routers.shop.rule: Host(`wiki.example.com`)
      traefik.http.services.shop.loadbalancer.server.port: "80"

volumes:
  rows:
  invoices:

networks:
  proxy:
    external: true
