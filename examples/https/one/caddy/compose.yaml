---
# One Caddy for the fleet. It moves and fails over with its certificates from Let's Encrypt.
services:
  caddy:
    image: caddy:2
    restart: unless-stopped
    networks: [proxy]
    ports: ["80:80", "443:443"]
    labels:
      ringfleet.managed: "true"
      ringfleet.standby: 1h
      ringfleet.standby.failover: immediate
    volumes:
      - ./Caddyfile:/etc/caddy/Caddyfile:ro
      - certificates:/data

volumes:
  certificates:

networks:
  proxy:
    external: true
