#!/usr/bin/env bash
# The part replay of bench/database/run: a restore with many small transactions, beside mariadb-binlog and the client.
# shellcheck source=bench/database/common.sh
. "$(dirname "$0")/common.sh"

transactions=${TRANSACTIONS:-200000}
source_options=(--engine mariadb --data mariadb --socket mariadb/socket)

copy_sql() { mariadb --no-defaults --socket="$WORK/restored/socket" -BN "$@"; }

# The options are those of Holdfast's temporary server.
start_copy() {
  chown -R nobody restored
  mariadbd --no-defaults --user=nobody --datadir="$WORK/restored" --socket="$WORK/restored/socket" --skip-networking \
    --skip-log-bin --innodb-flush-log-at-trx-commit=0 &>copy.log &
  copy=$!
  await test -S restored/socket
}

stop_copy() {
  kill "$copy"
  wait "$copy"
}

replay_holdfast() { holdfast database restore bench --target restored --accept-statements; }

replay_client() {
  local file position
  restore_zstd
  read -r file position _ < <(cat restored/*binlog_info)
  start_copy
  mariadb-binlog --no-defaults --start-position="$position" "mariadb/$file" | copy_sql
  stop_copy
}

# Only the source's speed depends on these options.
start_mariadb --innodb-flush-log-at-trx-commit=0 --sync-binlog=0 --binlog-format="${FORMAT:-row}"
mariadb_sql 'create table bench.orders (id int primary key, note text)'
holdfast vault init >/dev/null
holdfast database backup bench "${source_options[@]}" &>step.log
backup_zstd 2>step.log
seq "$transactions" | sed "s/.*/insert into bench.orders values (&, 'order &');/" |
  mariadb --no-defaults --socket="$WORK/mariadb/socket"
mariadb_sql 'set global innodb_flush_log_at_trx_commit = 1, sync_binlog = 1; flush logs'
holdfast database log bench "${source_options[@]}" &>step.log

for ((run = 0; run < RUNS; run++)); do
  for step in replay_{holdfast,client}; do
    timed "$step" >>"$step.ms"
    start_copy
    rows=$(copy_sql -e 'select count(*) from bench.orders')
    stop_copy
    ((rows == transactions)) || { echo "error: $step restored $rows rows" >&2; exit 1; }
  done
done
mapfile -t ours <replay_holdfast.ms
mapfile -t theirs <replay_client.ms
row "MariaDB replay ($transactions transactions)" ms "$(median "${ours[@]}")" \
  "mariadb-binlog and the client" "$(median "${theirs[@]}")"
