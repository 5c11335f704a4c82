ARG BASE
FROM ${BASE}
ARG MAJOR
ARG PGDATA
ARG VOLUME
COPY programs /usr/lib/postgresql/${MAJOR}
COPY entrypoint.sh /usr/local/bin/docker-entrypoint.sh
RUN install -d -o postgres -g postgres -m 1777 ${VOLUME} /run/postgresql
ENV PG_MAJOR=${MAJOR} PG_VERSION=${MAJOR} PGDATA=${PGDATA} LANG=C.UTF-8 \
    PATH=/usr/lib/postgresql/${MAJOR}/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
VOLUME ${VOLUME}
EXPOSE 5432
STOPSIGNAL SIGINT
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["postgres"]
