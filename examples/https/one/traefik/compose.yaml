---
# One Traefik for the fleet. It moves and fails over with its certificates from Let's Encrypt.
services:
  traefik:
    image: traefik:v3.7
    restart: unless-stopped
    networks: [proxy]
    ports: ["80:80", "443:443"]
    labels:
      ringfleet.managed: "true"
      ringfleet.standby: 1h
      ringfleet.standby.failover: immediate
      ringfleet.docker: any
    environment:
      TRAEFIK_PROVIDERS_DOCKER_EXPOSEDBYDEFAULT: "false"
      TRAEFIK_PROVIDERS_DOCKER_NETWORK: proxy
      TRAEFIK_ENTRYPOINTS_HTTP_ADDRESS: :80
      TRAEFIK_ENTRYPOINTS_HTTP_HTTP_REDIRECTIONS_ENTRYPOINT_TO: https
      TRAEFIK_ENTRYPOINTS_HTTPS_ADDRESS: :443
      TRAEFIK_ENTRYPOINTS_HTTPS_HTTP_TLS_CERTRESOLVER: acme
      TRAEFIK_CERTIFICATESRESOLVERS_ACME_ACME_STORAGE: /data/acme.json
      TRAEFIK_CERTIFICATESRESOLVERS_ACME_ACME_HTTPCHALLENGE_ENTRYPOINT: http
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro
      - certificates:/data

volumes:
  certificates:

networks:
  proxy:
    external: true
