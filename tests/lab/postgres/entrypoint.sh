#!/bin/sh
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Creates and starts a database as the manual of the official image describes it.
set -eu
case $1 in
    -*) set -- postgres "$@" ;;
    postgres) ;;
    *) exec "$@" ;;
esac
[ -z "${POSTGRES_USER_FILE:-}" ] || POSTGRES_USER=$(cat "$POSTGRES_USER_FILE")
unset POSTGRES_USER_FILE
export POSTGRES_USER="${POSTGRES_USER:-postgres}"
wal=${POSTGRES_INITDB_WALDIR:-}

if [ "$(id -u)" = 0 ]; then
    install -d -o postgres -m 700 "$PGDATA" ${wal:+"$wal"}
    exec setpriv --reuid=postgres --regid=postgres --init-groups "$0" "$@"
fi

if [ ! -s "$PGDATA/PG_VERSION" ]; then
    echo "${POSTGRES_PASSWORD:-unused}" > /dev/shm/password
    # shellcheck disable=SC2086
    initdb -U "$POSTGRES_USER" --pwfile /dev/shm/password ${wal:+-X "$wal"} ${POSTGRES_INITDB_ARGS:-} > /dev/null
    echo "listen_addresses = '*'" >> "$PGDATA/postgresql.conf"
    # "all" does not include replication, which initdb admits only locally.
    echo "host all all all ${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}" >> "$PGDATA/pg_hba.conf"
    pg_ctl -w -o "-h ''" start
    name=${POSTGRES_DB:-$POSTGRES_USER}
    [ "$name" = postgres ] || createdb -U "$POSTGRES_USER" "$name"
    pg_ctl -w -m fast stop
fi
exec "$@"
