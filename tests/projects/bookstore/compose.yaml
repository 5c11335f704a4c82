---
# A scaled service behind one name.
services:
  balancer:
    image: rflab-web:1
    depends_on: [web]
    labels:
      ringfleet.managed: "true"
    ports: ["8109:80"]
  web:
    image: rflab-web:1
    deploy:
      replicas: 3
    expose: ["80"]
