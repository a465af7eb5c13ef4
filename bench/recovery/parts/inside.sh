#!/usr/bin/env bash
# Listings and restores of files inside a 20 GB image with LVM, beside guestfish on a local copy. Both are emulated.
# shellcheck source=bench/recovery/common.sh
. "$(dirname "$0")/../common.sh"

mib=1024
[[ ! $SMALL ]] || mib=128
export LIBGUESTFS_BACKEND=direct LIBGUESTFS_BACKEND_SETTINGS=force_tcg

mkdir -p root/{etc,srv}
echo '/dev/mapper/sys-root / ext4 defaults 0 1' >root/etc/fstab
cp -a /usr/share/doc root/doc
for name in large other; do
  fio --name=fill --filename=root/srv/$name --size=${mib}M --rw=write --bs=1M --refill_buffers \
    --buffer_compress_percentage=50 --buffer_compress_chunk=4k >/dev/null
done
truncate -s 20G disk.raw
guestfish --format=raw -a disk.raw -- run : part-init /dev/sda gpt : part-add /dev/sda p 2048 -2048 \
  : pvcreate /dev/sda1 : vgcreate sys /dev/sda1 : lvcreate root sys 20000
# The partition and LVM's first extent each begin at 1 MiB.
mkfs.ext4 -qF -E offset=$((2 << 20)),nodiscard -d root disk.raw 20000M
holdfast vault init >/dev/null
holdfast backup --image "$WORK/disk.raw" &>backup.log
sync

seconds() {
  local start
  start=$(now_ms)
  "$@" >/dev/null
  awk -v ms=$(($(now_ms) - start)) 'BEGIN { printf "%.2f", ms / 1000 }'
}

# This namespace has no other processes of that name.
stop_helper() {
  pkill -x holdfast || true
  while pgrep qemu >/dev/null; do sleep 0.1; done
}

first=() later=() fetched=() ours=() peer=()
for ((run = 0; run < RUNS; run++)); do
  find vault -type f -exec dd if={} iflag=nocache count=0 status=none \;
  first+=("$(seconds holdfast ls latest /etc --inside)")
  holdfast restore -q latest --inside --include /etc/fstab --target small
  fetched+=("$(find vault -type f -exec fincore -bno RES {} + | awk '{ sum += $1 } END { printf "%.0f", sum / 1e6 }')")
  later+=("$(seconds holdfast ls latest /srv --inside)")
  stop_helper

  ours+=("$(seconds holdfast restore -q latest:/srv --inside --include /large --target out)")
  stop_helper
  peer+=("$(seconds guestfish --ro --format=raw -a disk.raw -m /dev/sys/root download /srv/large copy)")
  cmp root/etc/fstab small/etc/fstab
  cmp root/srv/large out/large
  rm -r small out copy
done

row "Inside: first listing" s "$(median "${first[@]}")"
row "Inside: later listing" s "$(median "${later[@]}")"
row "Inside: read from the vault for a small file" MB "$(median "${fetched[@]}")"
row "Inside: restore of $mib MiB, with the boot" s "$(median "${ours[@]}")" \
  "guestfish download" "$(median "${peer[@]}")"
