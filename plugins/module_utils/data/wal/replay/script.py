# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program of the container that replays a log, and what its output means. Pure.

docs/contributing/replay.md has the reasons for its design.
"""

from __future__ import annotations

from collections.abc import Sequence

from ....cluster.streams import Stream
from ....lib.timestamps import time_of
from ..database import REPAIRS
from ..logs import MARGIN_MS, Fetched

# Where the container has the fetched log. It consumes the files.
LOG = '/ringfleet-log'
# It begins as root, and also runs with BusyBox. Its output changes only while it makes progress.
SCRIPT = r'''
set -eu
export LC_ALL=C TZ=UTC
fail() { echo "failure $*"; exit 1; }
lsn() { printf '%X/%X' $(($1 >> 32)) $(($1 & 0xFFFFFFFF)); }
number() { echo $(((0x${1%/*} << 32) + 0x${1#*/})); }
segment() { printf %08X%08X%08X "$TIMELINE" $(($1 >> 32)) $((($1 & 0xFFFFFFFF) / SEGMENT)); }
control() { sed -n "s/^$1: *//p" /tmp/control; }
dump() { pg_waldump -p "$LOG" -t "$TIMELINE" -e "$(lsn "$END")" "$@" 2> /dev/null; }
single() { $as postgres --single -c config_file=/tmp/replay.conf "$@" > /tmp/output 2>&1; }
repair() { grep -qsxF "$*" "$REPAIRS" || echo "$*" >> "$REPAIRS"; chown "$owner" "$REPAIRS"; }

# Nix renames a program to ".postgres-wrapped".
while sleep 2; do
    echo progress $(for each in $(grep -lE 'postgres|pg_waldump|^dd$' /proc/[0-9]*/comm); do
        head -n 2 "${each%comm}io" || :
    done)
done 2> /dev/null &

[ -e "$PGDATA/PG_VERSION" ] || fail "$PGDATA is not in a volume or data folder"
[ -r "$LOG" ] || fail 'it is unreadable. With userns-remap, give the service "userns_mode: host"'
cd "$PGDATA"
pg_controldata > /tmp/control
[ "$(control 'Database system identifier')" = "$SYSTEM_ID" ] || fail 'it is of another database'
[ "$(control "Latest checkpoint's TimeLineID")" = "$TIMELINE" ] || fail 'it is of another timeline'
for each in standby.signal recovery.signal backup_label; do
    [ ! -e $each ] || fail "the copy has a file $each"
done

owner=$(stat -c %u:%g .)
# A single-user server needs a name for its user, which "user: 1000" lacks.
echo "ringfleet:x:$owner::/tmp:/bin/sh" >> /etc/passwd
if as=$(command -v gosu || command -v su-exec); then as="$as $owner"
else as="setpriv --reuid ${owner%:*} --regid ${owner#*:} --clear-groups"; fi

cut=$END
if [ -n "$UNTIL" ]; then
    command -v pg_waldump > /dev/null || fail 'the image has no pg_waldump'
    # Skip the records that the copy has. Their times may be from a clock that was ahead.
    own=$(pg_waldump -r Transaction "pg_wal/$(segment "$FIRST")" 2> /dev/null | grep -c ^rmgr) || :
    # The last transaction up to that time, if a later one follows.
    last=$(dump -s "$(lsn "$FIRST")" -r Transaction |
           awk -v limit="$UNTIL" -v far="$FAR" -v own="$own" '
        !/^rmgr/ || own-- > 0 { next }
        /desc: (COMMIT|ABORT)/ && match($0, /[0-9]+-[0-9]+-[0-9]+ [0-9:.]+/) {
            at = substr($0, RSTART, RLENGTH)
            if (at > limit) { later = 1; if (at > far) next; exit }
            if (later) { last = "backwards"; exit }
            match($0, /lsn: [^,]+/); last = substr($0, RSTART + 5, RLENGTH - 5) }
        END { if (later) print last ? last : "none" }')
    [ "$last" != backwards ] || fail 'its times go backwards, so the clock of its host was wrong'
    if [ "$last" = none ]; then cut=$FIRST
    elif [ -n "$last" ]; then
        cut=$(number "$(dump -s "$last" -n 2 | sed -n '2s/.*, lsn: \([^,]*\), prev .*/\1/p')")
    fi
fi

at=$FIRST
while [ "$at" -lt "$cut" ]; do
    name=$(segment "$at")
    [ -e "$LOG/$name" ] || fail "its segment $name is missing"
    # Without truncation: the copy's own log may go beyond the cut, and its tables with it.
    dd if="$LOG/$name" of="pg_wal/$name" conv=notrunc status=none iflag=fullblock count=1 \
        bs=$((cut - at < SEGMENT ? cut - at : SEGMENT))
    truncate -s "$SEGMENT" "pg_wal/$name"
    chown "$owner" "pg_wal/$name"
    chmod 600 "pg_wal/$name"
    rm "$LOG/$name"
    at=$((at + SEGMENT))
done

cat > /tmp/replay.conf << END
restore_command = 'false'
recovery_target_timeline = current
hot_standby = off
fsync = off
wal_recycle = off
huge_pages = off
lc_messages = 'C'
log_line_prefix = ''
max_replication_slots = 1000
wal_level = $(control 'wal_level setting')
wal_log_hints = $(control 'wal_log_hints setting')
track_commit_timestamp = $(control 'track_commit_timestamp setting')
max_connections = $(control 'max_connections setting')
max_worker_processes = $(control 'max_worker_processes setting')
max_wal_senders = $(control 'max_wal_senders setting')
max_prepared_transactions = $(control 'max_prepared_xacts setting')
max_locks_per_transaction = $(control 'max_locks_per_xact setting')
END
[ "$(cat PG_VERSION)" -lt 18 ] || echo 'max_active_replication_origins = 1000' >> /tmp/replay.conf
[ ! -e postgresql.auto.conf ] || mv postgresql.auto.conf ringfleet.auto.conf
rm -f postmaster.pid
$as touch recovery.signal
# PostgreSQL takes the first timeline without a history file.
taken= at=$((TIMELINE + 1))
while [ "$at" -lt "$NEW_TIMELINE" ]; do
    name=$(printf pg_wal/%08X.history "$at") at=$((at + 1))
    [ -e "$name" ] || { $as touch "$name"; taken="$taken $name"; }
done
# pgvecto.rs does not log its indexes, and ParadeDB does so only since 0.24.
unlogged="select name from pg_available_extensions where name = 'vectors' \
    or name = 'pg_search' and default_version ~ '^0[.](1?[0-9]|2[0-3])[.]'"
echo "copy (select datname from pg_database where datallowconn and exists ($unlogged)) \
    to '/tmp/databases'" > /tmp/query
# The control file shows the result. The exit status also depends on the database template0.
single template0 < /tmp/query || :
if grep -q 'resource manager with ID 137 not registered' /tmp/output; then
    single -c shared_preload_libraries=pg_search template0 < /tmp/query || :
fi
rm -f $taken
pg_controldata > /tmp/control
if [ -e recovery.signal ] || [ "$(control 'Database cluster state')" != 'shut down' ]; then
    fail "$(grep -m 1 -E '^(FATAL|PANIC)' /tmp/output || tail -n 1 /tmp/output)"
fi
transaction=$(sed -n 's/.*last completed transaction was at log time \([^+]*\).*/\1/p' /tmp/output)

echo "copy (select format('The log does not cover an index. Run REINDEX INDEX %s.%I in the \
database %I.', relnamespace::regnamespace, relname, current_database()) from pg_class \
    join pg_depend on classid = 'pg_am'::regclass and objid = relam and deptype = 'e' \
    join pg_extension e on e.oid = refobjid where relkind = 'i' and extname in ($unlogged)) \
    to '/tmp/indexes'" > /tmp/query
if [ -e /tmp/databases ]; then
    while IFS= read -r name; do
        rm -f /tmp/indexes
        if single -- "$name" < /tmp/query && [ -e /tmp/indexes ]; then
            while read -r each; do repair "$each"; done < /tmp/indexes
        else repair "The log may not cover all indexes. Run REINDEX in the database $name."; fi
    done < /tmp/databases
else repair 'The indexes could not be checked. Run REINDEX on those of pgvecto.rs and ParadeDB.'; fi
[ ! -e ringfleet.auto.conf ] || mv ringfleet.auto.conf postgresql.auto.conf

for each in pg_replslot/*/state; do
    # Only a logical slot names a database, at byte 80.
    [ -e "$each" ] || continue
    [ "$(dd if="$each" bs=4 skip=20 count=1 status=none | tr -d '\000' | wc -c)" != 0 ] || continue
    slot=${each%/state} state='is as old as the copy, and may fail or skip rows. Drop it.'
    # Its client is ahead of the restored database, and would skip new rows without an error.
    if [ -n "$UNTIL" ]; then rm -r "$slot"; state='was deleted.'; fi
    repair "The logical slot ${slot#*/} $state Create it again, and let its client start over."
done

# The user's archive may have these with other content, and would refuse them forever.
for each in pg_wal/archive_status/*.ready; do rm -f "$each"; done
for each in pg_wal/"$(printf %08X "$TIMELINE")"????????????????; do
    [ ! -e "$each" ] || $as touch "pg_wal/archive_status/${each#*/}.done"
done
history=$(printf pg_wal/%08X.history "$(control "Latest checkpoint's TimeLineID")")
$as touch "pg_wal/archive_status/${history#*/}.ready"
[ "$cut" = "$END" ] || echo "cut $cut"
[ -z "$transaction" ] || echo "transaction $transaction"
echo "reached $(number "$(awk 'NF { at = $2 } END { print at }' "$history")")"
'''
# The longest header of a page. It may lie between the end of a record and the start of the next.
_HEADER = 40


def variables(stream: Stream, fetched: Fetched, until: int, timeline: int) -> list[str]:
    """Those of SCRIPT. ``until`` and ``timeline``: as for Replayer.replay."""
    return ['%s=%s' % each for each in {
        'PGDATA': stream.data_directory, 'LOG': LOG, 'SYSTEM_ID': stream.system_id,
        'TIMELINE': stream.timeline, 'SEGMENT': stream.segment_size, 'FIRST': stream.needed_from,
        'END': stream.segment_start(fetched.end - 1) + stream.segment_size,
        'NEW_TIMELINE': timeline, 'REPAIRS': REPAIRS, 'FAR': log_time(until + MARGIN_MS),
        'UNTIL': log_time(until) if until else ''}.items()]


def log_time(at: int) -> str:
    """The last microsecond of a wall-clock millisecond, as PostgreSQL prints it."""
    return '%s.%03d999' % (time_of(at)[:19], at % 1000)


def failure_in(output: Sequence[str], fetched: Fetched, until: int) -> str:
    """Why the database must not be used after SCRIPT has ended with these lines, or ''."""
    lines = [each for each in output if not each.startswith('progress')]
    found = dict(each.partition(' ')[::2] for each in lines)
    if not found.get('reached', '').isdecimal():
        return found.get('failure') or (lines[-1] if lines else 'its container was stopped')
    # PostgreSQL takes damage for the end of the log.
    lacking = int(found.get('cut', fetched.must_reach)) - int(found['reached'])
    if lacking > _HEADER * ('cut' in found):
        return 'it is damaged at the position %X/%X' % divmod(int(found['reached']), 1 << 32)
    if until and found.get('transaction', '') > log_time(until):
        return 'the copy has a later transaction, of %s UTC' % found['transaction']
    return ''
