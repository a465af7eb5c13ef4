#!/usr/bin/env bash
# PostgreSQL: the time from the restore command to the first query, and to the end of hydration.
# shellcheck source=bench/recovery/common.sh
. "$(dirname "$0")/../common.sh"

programs=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -1)
sizes=(1000 2000 10000) # MB
if [[ $SMALL ]]; then sizes=(20 40 200); fi
export PGHOST=/dev/shm PGUSER=postgres PGDATABASE=postgres
data=$WORK/pg/source target=$WORK/pg/restored

as_postgres() { setpriv --reuid=postgres --regid=postgres --init-groups env PATH="$programs:$PATH" "$@"; }
sql() { "$programs/psql" -XAtq -v ON_ERROR_STOP=1 -c "$1"; }
backrest() { as_postgres pgbackrest --config="$WORK/pg/pgbackrest.conf" --stanza=bench "$@"; }
start() { as_postgres "$programs/postgres" -D "$@" -k /dev/shm -c listen_addresses= >>"$WORK/server.log" 2>&1 & }
stop() { as_postgres pg_ctl -s -D "$1" -m "$2" stop; }

# The first query reads a row through an index, on a server that has left recovery and accepts writes.
first_query() {
  local deadline=$((SECONDS + 120))
  until [[ $(sql 'select id from orders where id = 500 and not pg_is_in_recovery()' 2>/dev/null) == 500 ]]; do
    if ((SECONDS > deadline)); then
      tail "$WORK/server.log" >&2
      exit 1
    fi
    sleep 0.01
  done
}

# Each megabyte is 128 pages. A quarter of each row is random, so the data compresses about 4:1 and has no duplicates.
# With wal_level=minimal, a table that is filled in the transaction that creates it writes no WAL.
grow_to() {
  start "$data" -c wal_level=minimal -c max_wal_senders=0 -c fsync=off
  first_query
  local half=$((($1 - grown) * 128 / 2)) part loading=()
  for part in a b; do
    sql "create table filler_$1_$part (id int, body bytea); alter table filler_$1_$part alter body set storage plain;
      insert into filler_$1_$part select id, pg_read_binary_file('/dev/urandom', 0, 2000) || repeat('x', 6000)::bytea
      from generate_series(1, $half) id" &
    loading+=($!)
  done
  for part in "${loading[@]}"; do wait "$part"; done
  grown=$1
  stop "$data" fast
  start "$data" -c fsync=off -c archive_mode=on -c archive_command="$2"
  first_query
}

# Each size has its own vault, so that the index grows with the data.
back_up() {
  export HOLDFAST_VAULT=$WORK/vault-$1
  holdfast vault init >/dev/null
  holdfast database backup bench --data "$data" >/dev/null
}

reset() {
  rm -rf "$target"
  sync
}

instant() { # Prints the milliseconds to the first query, or with "idle" to the end of hydration.
  reset
  local begun took pid line pins
  pins=$(ls "$HOLDFAST_VAULT/locks") # Earlier runs that stopped before the end of hydration keep theirs.
  begun=$(now_ms)
  exec 3< <(exec "$HOLDFAST_PROGRAM" database restore bench --target "$target" --instant --foreground 2>&1)
  pid=$!
  read -r line <&3
  if [[ $line != *" is ready "* ]]; then
    echo "$line" >&2
    exit 1
  fi
  if [[ ${1:-} == idle ]]; then
    # The pin goes when all data is durable.
    until [[ $(ls "$HOLDFAST_VAULT/locks") == "$pins" ]]; do sleep 0.02; done
    took=$(($(now_ms) - begun))
  else
    start "$target"
    first_query
    took=$(($(now_ms) - begun))
    stop "$target" immediate
  fi
  kill "$pid"
  cat <&3 >/dev/null
  echo "$took"
}

normal() {
  reset
  local begun
  begun=$(now_ms)
  holdfast database restore bench --target "$target" >/dev/null
  echo $(($(now_ms) - begun))
}

peer() {
  reset
  local begun
  begun=$(now_ms)
  backrest restore --pg1-path="$target"
  start "$target"
  first_query
  echo $(($(now_ms) - begun))
  stop "$target" immediate
}

measure() {
  local times=() run
  for ((run = 0; run < RUNS; run++)); do times+=("$("$@")"); done
  median "${times[@]}"
}

shopt -s inherit_errexit
install -d -o postgres -g postgres pg
cat >pg/pgbackrest.conf <<END
[global]
repo1-path=$WORK/pg/repository
repo1-retention-full=1
lock-path=$WORK/pg/lock
log-level-file=off
compress-type=zst
compress-level=1
repo1-bundle=y
process-max=$(nproc)
start-fast=y
[bench]
pg1-path=$data
pg1-socket-path=/dev/shm
END
as_postgres initdb -D "$data" -A trust --no-locale --no-sync >/dev/null
echo 'create table orders as select generate_series(1, 1000) id; create index on orders (id)' |
  as_postgres postgres --single -D "$data" -c log_checkpoints=off postgres >/dev/null
grown=0

grow_to "${sizes[0]}" true
back_up small
stop "$data" fast
small=$(measure instant)
rm -rf "$HOLDFAST_VAULT"

grow_to "${sizes[1]}" "pgbackrest --config=$WORK/pg/pgbackrest.conf --stanza=bench archive-push %p"
backrest stanza-create
backrest backup --type=full
back_up medium
stop "$data" fast
ours=$(measure instant)
theirs=$(measure peer)
hydrated=$(measure instant idle)
restored=$(measure normal)
rm -rf "$HOLDFAST_VAULT" pg/repository
reset

grow_to "${sizes[2]}" true
back_up large
stop "$data" fast
rm -rf "$data"
large=$(measure instant)

row "PostgreSQL, restore to first query, ${sizes[1]} MB" ms "$ours" "pgBackRest restore and start" "$theirs"
row "The same, ${sizes[2]} MB" ms "$large" "${sizes[0]} MB" "$small"
row "Full hydration while idle, ${sizes[1]} MB" ms "$hydrated" "normal restore" "$restored"
