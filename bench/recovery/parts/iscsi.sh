# shellcheck shell=bash
# Random reads of a cached image through iscsi-perf: Holdfast and tgt in turn, then the same image as a snapshot.
# shellcheck source=bench/recovery/common.sh
. "$(dirname "$0")/../common.sh"

mib=2048 seconds=4
if [[ $SMALL ]]; then mib=128 seconds=2; fi
iqn=iqn.2026-01.bench.holdfast:disk
head -c "${mib}M" /dev/urandom >disk.img
holdfast vault init >/dev/null
holdfast backup --image disk.img >backup.log 2>&1 || { cat backup.log >&2; exit 1; }
sync

# serve PORT DISK...
serve() {
  "$HOLDFAST_PROGRAM" iscsi serve "${@:2}" --listen "127.0.0.1:$1" --iqn $iqn --state "state-$1" >"log-$1" &
  until grep -q Serving "log-$1"; do
    kill -0 $!
    sleep 0.1
  done
}

# iops PORT LUN DEPTH BLOCKS
iops() {
  iscsi-perf -r -m "$3" -b "$4" -t $seconds "iscsi://127.0.0.1:$1/$iqn/$2" |
    grep -ao 'iops average [0-9]*' | tail -1 | cut -d' ' -f3
}

# The peak resident memory of a process and its descendants.
peak_kib() {
  local sum child
  sum=$(awk '/^VmHWM/ { print $2 }' "/proc/$1/status")
  for child in $(pgrep -P "$1"); do sum=$((sum + $(peak_kib "$child"))); done
  echo "$sum"
}

serve 3260 --image disk.img
image_server=$!
serve 3261 latest
snapshot_server=$!
export TGT_IPC_SOCKET=/dev/shm/tgt
tgtd --foreground --iscsi portal=127.0.0.1:3262 >/dev/null 2>&1 &
tgt_server=$!
until tgtadm --mode system --op show >/dev/null 2>&1; do
  kill -0 $tgt_server
  sleep 0.1
done
tgtadm --mode target --op new --tid 1 --targetname $iqn
tgtadm --mode logicalunit --op new --tid 1 --lun 1 --backing-store "$WORK/disk.img"
tgtadm --mode target --op bind --tid 1 --initiator-address ALL

# compare WHAT DEPTH BLOCKS
compare() {
  local image=() snapshot=() tgt=() run
  for ((run = 0; run < RUNS; run++)); do
    image+=("$(iops 3260 0 "$2" "$3")")
    tgt+=("$(iops 3262 1 "$2" "$3")")
    snapshot+=("$(iops 3261 0 "$2" "$3")")
  done
  row "iSCSI, plain image, $1" IOPS "$(median "${image[@]}")" tgt "$(median "${tgt[@]}")"
  row "iSCSI, snapshot, $1" IOPS "$(median "${snapshot[@]}")" "tgt, plain image" "$(median "${tgt[@]}")"
}

compare "1 MiB reads at depth 32" 32 2048
compare "4 KiB reads at depth 32" 32 8
row "iSCSI, peak memory, plain image" MB $(($(peak_kib $image_server) * 1024 / 1000000))
row "iSCSI, peak memory, snapshot with qemu-storage-daemon" MB \
  $(($(peak_kib $snapshot_server) * 1024 / 1000000))
