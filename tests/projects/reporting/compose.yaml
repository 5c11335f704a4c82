---
# Two databases of different kinds. The reports are made from both.
services:
  orders:
    image: rflab-databases:1
    command: database postgres
    healthcheck:
      test: database postgres read
      interval: 3s
      retries: 30
    stop_signal: SIGINT
    volumes:
      - orders:/data
  stock:
    image: rflab-databases:1
    command: database mariadb
    healthcheck:
      test: database mariadb read
      interval: 3s
      retries: 30
    volumes:
      - stock:/data
  reports:
    image: rflab-web:1
    depends_on:
      orders:
        condition: service_healthy
      stock:
        condition: service_healthy
    labels:
      ringfleet.managed: "true"
volumes:
  orders:
  stock:
