---
# Two clients share the network of a VPN container, like qBittorrent behind Gluetun. The VPN container publishes their ports.
services:
  vpn:
    image: rflab-web:1
    cap_add: [NET_ADMIN]
    environment:
      PORT: 8000
    healthcheck:
      test: [CMD, wget, -qO, /dev/null, "127.0.0.1:8000/"]
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    ports: ["8105:8080", "8106:9696"]
    sysctls:
      net.ipv4.conf.all.src_valid_mark: 1
  torrents:
    image: rflab-web:1
    depends_on:
      vpn:
        condition: service_healthy
    environment:
      PORT: 8080
    network_mode: service:vpn
  indexer:
    image: rflab-web:1
    environment:
      PORT: 9696
    network_mode: service:vpn
