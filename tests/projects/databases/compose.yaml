---
# A PostgreSQL server that the applications of other projects share.
services:
  postgres:
    image: rflab-databases:1
    command:
      - database
      - postgres
      - /data
      - --listen_addresses=*
      - --hba_file=/etc/postgres/pg_hba.conf
      - --cluster_name=common
    healthcheck:
      test: database postgres read
      interval: 3s
      retries: 30
    labels:
      ringfleet.managed: "true"
    networks: [databases]
    stop_signal: SIGINT
    volumes:
      - postgres:/data
      - ./pg_hba.conf:/etc/postgres/pg_hba.conf:ro

networks:
  databases:
    external: true

volumes:
  postgres:
