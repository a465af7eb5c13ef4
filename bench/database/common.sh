# shellcheck shell=bash
# Shared by the backup parts of bench/database/run.
# shellcheck source=bench/recovery/common.sh
. "$(dirname "$0")/../recovery/common.sh"
shopt -s inherit_errexit
unset HOLDFAST_KEY_CACHE

await() {
  local deadline=$((SECONDS + 120))
  until "$@"; do
    if ((SECONDS > deadline)); then
      echo "error: timed out: $*" >&2
      tail ./*.log >&2
      exit 1
    fi
    sleep 0.05
  done
}

mariadb_sql() { mariadb --no-defaults --socket="$WORK/mariadb/socket" -BNe "$1"; }

# start_mariadb OPTION…: creates a server in the directory mariadb.
start_mariadb() {
  local options=(--no-defaults --user=nobody --datadir="$WORK/mariadb")
  chmod 755 "$WORK"
  mariadb-install-db "${options[@]}" --skip-test-db &>mariadb.log
  mariadbd "${options[@]}" --socket="$WORK/mariadb/socket" --skip-networking --log-bin=binlog --sync-binlog=1 \
    --binlog-format=row "$@" \
    &>mariadb.log &
  await test -S mariadb/socket
  mariadb_sql 'create database bench'
}

backup_zstd() {
  mariadb-backup --no-defaults --backup --stream=mbstream --user=root --socket="$WORK/mariadb/socket" |
    zstd -q -o backup.zst
}

restore_zstd() {
  mkdir restored
  zstd -dc backup.zst | mbstream --extract --directory=restored
  mariadb-backup --prepare --target-dir="$WORK/restored"
}

# Prints the milliseconds until a command has ended and its files are on disk.
timed() {
  local begun
  rm -rf restored
  sync -f .
  begun=$(now_ms)
  "$1" &>step.log || { tail step.log >&2; exit 1; }
  sync -f .
  echo $(($(now_ms) - begun))
}
