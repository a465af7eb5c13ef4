# shellcheck shell=bash
# The longest commit of a database client, without a backup and during one. The data and the WAL are on two disks.
# shellcheck source=bench/recovery/common.sh
. "$(dirname "$0")/../common.sh"

scale=50
if [[ $SMALL ]]; then scale=1; fi
programs=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
pgbench=("$programs/pgbench" --host 127.0.0.1 --username postgres)

export HOLDFAST_RUN=$WORK/state
"$HOLDFAST_PROGRAM" dev --state state --listen none &>dev.log &
until holdfast cluster status &>status.log; do sleep 0.5; done
install --mode 600 /dev/stdin password <<<"$HOLDFAST_PASSWORD"
holdfast vault init >init.log

# create_disk DIRECTORY FILESYSTEM: mounts a new disk and sets device. The open descriptor keeps it until this part ends.
create_disk() {
  local descriptor
  truncate --size 4G "$1.img"
  device=$(losetup --find --show --direct-io=on "$1.img")
  # shellcheck disable=SC2034
  exec {descriptor}<"$device"
  losetup --detach "$device"
  "mkfs.$2" -q "$device" >/dev/null
  mount --mkdir "$device" "$1"
  install --directory --owner postgres --mode 700 "$1/postgres"
}

# start_database FILESYSTEM
start_database() {
  local data=$WORK/$1-data wal=$WORK/$1-wal data_device
  create_disk "$data" "$1"
  data_device=$device
  create_disk "$wal" "$1"
  setpriv --reuid postgres --regid postgres --init-groups \
    "$programs/initdb" --no-sync --no-locale --auth trust --pgdata "$data/postgres" --waldir "$wal/postgres" >/dev/null
  umount "$data" "$wal"
  holdfast apply --wait -f - >apply.log <<END
roles:
  $1:
    resources:
      data: { type: disk, device: $data_device, target: "$data", fence: lease }
      wal: { type: disk, device: $device, target: "$wal", fence: lease }
      server:
        type: process
        depends-on: [data, wal]
        user: postgres
        stop-signal: INT
        command: [$programs/postgres, -D, "$data/postgres", -k, /dev/shm]
        probes: [{ tcp: "127.0.0.1:5432", interval: 5s, timeout: 5s }]
---
kind: Job
name: $1-backup
run: backup
schedule: on-demand
user: root
vault: "$HOLDFAST_VAULT"
password-file: "$WORK/password"
paths: ["$data", "$wal"]
placement: { with: $1 }
consistency: crash
type: full
END
  "${pgbench[@]}" --initialize --quiet --scale "$scale" postgres 2>pgbench.log
  sync
}

# longest_commit COMMAND...: prints the longest transaction in milliseconds while the command runs.
longest_commit() {
  local client
  rm -f latency.*
  "${pgbench[@]}" --no-vacuum --rate 200 --time 3600 --log --log-prefix latency postgres &>pgbench.log &
  client=$!
  sleep 1
  "$@" >command.log || { cat command.log >&2 && return 1; }
  kill -ALRM "$client"
  wait "$client"
  awk '$3 - $7 > most { most = $3 - $7 } END { printf "%d\n", most / 1000 }' latency.*
}

declare -A method=([ext4]="backup API" [btrfs]="freeze and snapshots")
for filesystem in ext4 btrfs; do
  start_database $filesystem
  idle=$(longest_commit sleep 10) pauses=()
  for ((run = 0; run < RUNS; run++)); do
    pauses+=("$(longest_commit holdfast job run $filesystem-backup --wait --timeout 30m)")
  done
  grep 'PostgreSQL in' "state/log/$filesystem-backup.log" >&2
  row "Longest commit during a backup, $filesystem, ${method[$filesystem]}" ms \
    "$(printf '%s\n' "${pauses[@]}" | sort -n | tail -n 1)" "Without a backup" "$idle"
  holdfast role stop $filesystem --wait >stop.log
done
