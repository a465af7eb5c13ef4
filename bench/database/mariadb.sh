#!/usr/bin/env bash
# The part mariadb of bench/database/run: a base backup and its restore, beside mariadb-backup and zstd.
# shellcheck source=bench/database/common.sh
. "$(dirname "$0")/common.sh"

backup_holdfast() { holdfast database backup bench --engine mariadb --data mariadb --socket mariadb/socket; }
restore_holdfast() { holdfast database restore bench --target restored; }

start_mariadb --innodb-doublewrite=0 --innodb-buffer-pool-size=512M
mariadb_sql "set sql_log_bin = 0; use bench; create table orders (id int primary key, token text, note text);
  insert into orders select seq, hex(random_bytes(200)), repeat(concat('order ', lpad(seq, 9), ' '), 32)
  from seq_1_to_$((${MEGABYTES:-2000} * 950)); flush tables orders for export"
size=$(($(du -sb mariadb/bench | cut -f1) / 1000000))
for ((run = 0; run < RUNS; run++)); do
  rm -rf vault cache backup.zst
  holdfast vault init >/dev/null
  for step in {backup,restore}_{holdfast,zstd}; do timed "$step" >>"$step.ms"; done
done
for step in backup restore; do
  mapfile -t ours <"${step}_holdfast.ms"
  mapfile -t theirs <"${step}_zstd.ms"
  row "MariaDB $step ($size MB)" ms "$(median "${ours[@]}")" "mariadb-backup and zstd" "$(median "${theirs[@]}")"
done
