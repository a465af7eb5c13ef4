#!/usr/bin/env bash
# The parts wal and restore of bench/database/run: backups.sh PART… MEASURE is the path of bench-database.dll.
# shellcheck source=bench/database/common.sh
. "$(dirname "$0")/common.sh"

programs=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -1)
export PATH=$programs:$PATH PGHOST=/dev/shm PGUSER=postgres PGDATABASE=postgres PGBACKREST_CONFIG=$WORK/pgbackrest.conf
data=$WORK/source target=$WORK/restored scale=${SCALE:-10}

as_postgres() { setpriv --reuid=postgres --regid=postgres --init-groups "$@"; }
sql() { psql -XAtq -v ON_ERROR_STOP=1 -c "$1"; }
backrest() { as_postgres pgbackrest --stanza=bench "$@"; }
start() { as_postgres postgres -D "$@" >>server.log 2>&1 & }
stop() { as_postgres pg_ctl -s -D "$1" -m "$2" stop; }
answers() { [[ $(sql "$1" 2>/dev/null) == t ]]; }
listens() { (: <"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# Takes a base backup with each program, then collects the WAL of a workload in the directory wal.
prepare() {
  chown postgres "$WORK"
  as_postgres mkdir wal spool
  cat >pgbackrest.conf <<END
[global]
repo1-path=$WORK/repository
repo1-retention-full=1
repo1-bundle=y
repo1-cipher-type=aes-256-cbc
repo1-cipher-pass=bench
compress-type=zst
compress-level=1
lock-path=$WORK/lock
spool-path=$WORK/queue
log-level-file=off
start-fast=y
[bench]
pg1-path=$data
pg1-socket-path=/dev/shm
END
  as_postgres initdb -D "$data" -A trust --no-locale --no-sync >/dev/null
  printf '%s\n' "listen_addresses = ''" "unix_socket_directories = '/dev/shm'" "fsync = off" >>"$data/postgresql.conf"
  start "$data" -c wal_level=minimal -c max_wal_senders=0
  await answers 'select true'
  pgbench -iq -I dtGp -s "$scale" 2>>pgbench.log
  backrest stanza-create
  stop "$data" fast

  start "$data" -c archive_mode=on -c archive_command='pgbackrest --stanza=bench archive-push %p && cp -p %p ../spool/'
  await answers 'select true'
  holdfast vault init >/dev/null
  backrest backup --type=full
  holdfast database backup bench --data "$data" >/dev/null
  stop "$data" fast

  start "$data" -c archive_mode=on -c archive_command='cp -p %p ../wal/'
  await answers 'select true'
  pgbench -n -t $((scale * 200)) >>pgbench.log
  sql 'update pgbench_accounts set filler = md5(aid::text); create table finished ()'
  stop "$data" fast
  holdfast database log bench --spool spool >/dev/null
  mkdir before
  cp -a vault cache repository before/
}

archive_holdfast() {
  local file
  for file in "$WORK"/wal/*; do as_postgres "$HOLDFAST_PROGRAM-leash" archive --spool spool "$file"; done
  holdfast database log bench --spool spool
}

archive_pgbackrest() {
  local file
  for file in "$WORK"/wal/*; do backrest archive-push "$file"; done
}

# Prints the megabytes of WAL that a command archives per second of processor time.
rate() {
  local TIMEFORMAT='%U %S'
  { time "$1" >/dev/null 2>&3; } 3>&2 2>cpu
  awk -v bytes="$(du -sb wal | cut -f1)" '{ printf "%.0f\n", bytes / 1e6 / ($1 + $2) }' cpu
}

# Serves both repositories with TLS, each behind a proxy that adds a round trip of 30 ms.
serve() {
  as_postgres openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost \
    -addext subjectAltName=DNS:localhost -keyout key.pem -out cert.pem 2>>openssl.log
  holdfast vault-server --data "$WORK" --listen 127.0.0.1:8001 --tls-cert cert.pem --tls-key key.pem &>vault.log &
  as_postgres pgbackrest server --tls-server-address=127.0.0.1 --tls-server-port=8002 --tls-server-auth='localhost=*' \
    --tls-server-{ca,cert}-file="$WORK/cert.pem" --tls-server-key-file="$WORK/key.pem" &>pgbackrest.log &
  dotnet "$MEASURE" delay 30 8001 8002 >ports &
  await listens 8001
  await listens 8002
  await test -s ports
  read -r vault_port backrest_port <ports
  cat >remote.conf <<END
$(sed '/^\[bench\]/,$d' pgbackrest.conf)
repo1-host=localhost
repo1-host-type=tls
repo1-host-port=$backrest_port
repo1-host-config=$WORK/pgbackrest.conf
repo1-host-ca-file=$WORK/cert.pem
repo1-host-cert-file=$WORK/cert.pem
repo1-host-key-file=$WORK/key.pem
process-max=4
archive-async=y
archive-get-queue-max=256MiB
END
}

restore_holdfast() {
  HOLDFAST_KEY_CACHE=off holdfast database restore bench --target "$target" \
    --vault "rest:https://localhost:$vault_port/vault/" --cacert cert.pem
}

restore_pgbackrest() { backrest restore --config="$WORK/remote.conf" --pg1-path="$target"; }

# Prints the milliseconds from a restore command without caches to a writable server that has the last commit.
recovery() {
  local begun
  rm -rf "$target" cache queue
  sync -f .
  begun=$(now_ms)
  "$1" >/dev/null
  start "$target"
  await answers "select not pg_is_in_recovery() and to_regclass('finished') is not null"
  echo $(($(now_ms) - begun))
  stop "$target" immediate
}

prepare
size=$(($(du -sb wal | cut -f1) / 1000000))
if [[ " $* " == *" wal "* ]]; then
  ours=() theirs=()
  for ((run = 0; run < RUNS; run++)); do
    rm -rf vault cache repository
    cp -a before/* .
    ours+=("$(rate archive_holdfast)")
    theirs+=("$(rate archive_pgbackrest)")
  done
  row "Sustained WAL, MB per CPU second ($size MB)" MB "$(median "${ours[@]}")" \
    pgBackRest "$(median "${theirs[@]}")" "at least 1.0"
else
  archive_holdfast >/dev/null
  archive_pgbackrest
fi

if [[ " $* " == *" restore "* ]]; then
  serve
  ours=() theirs=()
  for ((run = 0; run < RUNS; run++)); do
    ours+=("$(recovery restore_holdfast)")
    theirs+=("$(recovery restore_pgbackrest)")
  done
  row "Database restore at 30 ms latency on a new machine ($size MB of WAL)" ms "$(median "${ours[@]}")" \
    pgBackRest "$(median "${theirs[@]}")" "at most 1.0"
fi
