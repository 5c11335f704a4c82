---
# One Nginx Proxy Manager for the fleet. It moves and fails over with its certificates from Let's Encrypt.
services:
  manager:
    image: jc21/nginx-proxy-manager:2.15.1
    restart: unless-stopped
    networks: [proxy]
    ports: ["80:80", "443:443", "127.0.0.1:81:81"]
    labels:
      ringfleet.managed: "true"
      ringfleet.standby: 1h
      ringfleet.standby.failover: immediate
    volumes:
      - settings:/data
      - certificates:/etc/letsencrypt

volumes:
  certificates:
  settings:

networks:
  proxy:
    external: true
