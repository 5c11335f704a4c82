---
# One nginx-proxy for the fleet. It moves and fails over with its certificates from Let's Encrypt.
services:
  nginx-proxy:
    image: nginxproxy/nginx-proxy:1.11
    restart: unless-stopped
    networks: [proxy]
    ports: ["80:80", "443:443"]
    container_name: nginx-proxy
    labels:
      ringfleet.managed: "true"
      ringfleet.standby: 1h
      ringfleet.standby.failover: immediate
      ringfleet.docker: any
    volumes:
      - /var/run/docker.sock:/tmp/docker.sock:ro
      - certificates:/etc/nginx/certs:ro
      - challenges:/usr/share/nginx/html
  acme:
    image: nginxproxy/acme-companion:2.8
    restart: unless-stopped
    depends_on: [nginx-proxy]
    labels:
      ringfleet.docker: any
    environment:
      NGINX_PROXY_CONTAINER: nginx-proxy
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro
      - certificates:/etc/nginx/certs
      - challenges:/usr/share/nginx/html
      - account:/etc/acme.sh

volumes:
  account:
  certificates:
  challenges:

networks:
  proxy:
    external: true
