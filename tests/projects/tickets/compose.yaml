---
# A job that must succeed before the app starts, like the database migrations of Django or Rails.
x-app: &app
  image: rflab-web:1
x-environment: &environment
  DATABASE_HOST: db

services:
  db:
    image: rflab-web:1
    healthcheck:
      test: wget -qO /dev/null 127.0.0.1
      interval: 3s
      retries: 30
  migrate:
    <<: *app
    command: [sh, -c, "wget -qO- $$DATABASE_HOST"]
    depends_on:
      db:
        condition: service_healthy
    environment: *environment
  app:
    <<: *app
    depends_on:
      migrate:
        condition: service_completed_successfully
    environment: *environment
    labels:
      ringfleet.managed: "true"
    ports: ["127.0.0.1:8111:80"]
  worker:
    <<: *app
    depends_on:
      db:
        condition: service_healthy
        restart: true
      migrate:
        condition: service_completed_successfully
    environment:
      <<: *environment
      QUEUES: mail,reports
