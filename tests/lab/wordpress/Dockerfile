ARG BASE
FROM ${BASE}
COPY blog.sh /usr/local/bin/blog
