#!/usr/bin/env bash
# Cold reads of an image through `holdfast mount` and `restic mount`, each from its own backup, and memory per mount.
# shellcheck source=bench/recovery/common.sh
. "$(dirname "$0")/../common.sh"

restic=${RESTIC:-restic}
version=$("$restic" version | cut -d' ' -f2)
if [[ $(printf '%s\n' 0.18 "$version" | sort -V | sed -n 1p) != 0.18 ]]; then
  echo "$restic is version $version. Set RESTIC to a restic 0.18 or later." >&2
  exit 1
fi

mib=4096 sequential_mib=1024 reads=3000 segments=3700
[[ ! $SMALL ]] || mib=512 sequential_mib=512 reads=500 segments=400
export RESTIC_REPOSITORY=$WORK/restic
mkdir mnt

# Half compressible, and nothing to deduplicate.
fio --name=fill --filename=disk.img --size=${mib}M --rw=write --bs=1M --refill_buffers \
  --buffer_compress_percentage=50 --buffer_compress_chunk=4k >/dev/null
holdfast vault init >/dev/null
holdfast backup --image "$WORK/disk.img" &>backup.log
"$restic" init -q >/dev/null
"$restic" backup -q "$WORK/disk.img"
sync

# measure PROGRAM FIO_OPTIONS... sets iops, speed (MB/s) and memory (peak, MB) for a new mount with an empty page cache.
measure() {
  local program=$1 file=mnt/snapshots/latest$WORK/disk.img pid kib
  shift
  find vault/data restic/data -type f -exec dd if={} iflag=nocache count=0 status=none \;
  "$program" mount mnt >mount.log &
  pid=$!
  until [[ -e $file ]]; do
    kill -0 $pid
    sleep 0.1
  done
  read -r kib iops < <(fio --name=read --filename="$file" --readonly --minimal "$@" | cut -d';' -f7,8 | tr ';' ' ')
  speed=$((kib * 1024 / 1000000))
  memory=$(awk '/VmHWM/ { print int($2 * 1024 / 1000000) }' /proc/$pid/status)
  umount mnt
  wait $pid
}

declare -A random sequential peak
for ((run = 0; run < RUNS; run++)); do
  for program in "$HOLDFAST_PROGRAM" "$restic"; do
    measure "$program" --rw=randread --bs=4k --number_ios=$reads --randseed=$((run + 1))
    random[$program]+=" $iops" peak[$program]+=" $memory"
    measure "$program" --rw=read --bs=1M --size=${sequential_mib}M --fadvise_hint=0
    sequential[$program]+=" $speed" peak[$program]+=" $memory"
  done
done

highest() { printf '%s\n' "$@" | sort -g | tail -1; }
# shellcheck disable=SC2086 # Each holds a list of numbers.
{
  row "Mount: cold random 4 KiB reads" IOPS "$(median ${random[$HOLDFAST_PROGRAM]})" \
    "restic $version" "$(median ${random[$restic]})"
  row "Mount: cold sequential read" MB/s "$(median ${sequential[$HOLDFAST_PROGRAM]})" \
    "restic $version" "$(median ${sequential[$restic]})"
  row "Mount: peak memory" MB "$(highest ${peak[$HOLDFAST_PROGRAM]})" \
    "restic $version" "$(highest ${peak[$restic]})"
}

# A sparse image of 2 TB: the same data, then a little in each segment of 512 MiB, so that no two are alike.
truncate -s 2000GB disk.img
fio --name=spread --filename=disk.img --offset=${mib}M --rw=write:$((512 * 1024 - 4))k --bs=4k \
  --number_ios=$segments --refill_buffers --fallocate=none >/dev/null
holdfast backup --image "$WORK/disk.img" &>backup.log
measure "$HOLDFAST_PROGRAM" --rw=read --bs=1M --size=${sequential_mib}M --fadvise_hint=0
first=$memory
measure "$HOLDFAST_PROGRAM" --rw=randread --bs=4k --number_ios=$reads --norandommap
row "Mount: peak memory, sparse 2 TB image" MB "$(highest "$first" "$memory")"
