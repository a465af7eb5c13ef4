#!/bin/bash
# Runs in a node's VM. The kernel's command line sets HOST, the last part of its addresses, and PRODUCT.
exec 2>&1
echo 5 >/proc/sys/kernel/printk # Warnings, such as a resolved split brain, reach the log on the host.
modprobe -a virtio_net virtio_blk ext4 fuse dm-mod drbd hmac sha256_generic
for card in 0 1 2; do
  printf 'address add 10.9.%s.%s/24 dev eth%s\nlink set eth%s up\n' $card "$HOST" $card $card
done | ip -batch -
mkdir -p /var/lib/holdfast /run/holdfast
mount -t ext4 /dev/vda /var/lib/holdfast
dmsetup --noudevsync create data --table '0 65536 linear /dev/vdb 0' # /dev/dm-0, which can fail and grow.
# What a real host keeps across a restart: DRBD's notes, and the devices that 'map' has created.
mkdir -p /var/lib/holdfast/lab/drbd /var/lib/drbd /dev/disk/by-id
mount --bind /var/lib/holdfast/lab/drbd /var/lib/drbd
for script in /var/lib/holdfast/lab/*.sh; do [ ! -e "$script" ] || sh "$script"; done
export HOLDFAST_LISTEN=none DOTNET_ROOT=$PRODUCT/runtime DOTNET_EnableWriteXorExecute=0
export DOTNET_TC_CallCountThreshold=0xffff DOTNET_EnableDiagnostics=0
socat -t 900 "TCP-LISTEN:23,bind=10.9.2.$HOST,fork" EXEC:'bash -s',stderr &
socat "TCP-LISTEN:24,bind=10.9.2.$HOST,fork" UNIX-CONNECT:/run/holdfast/agent.sock 2>/dev/null &
while :; do # As systemd restarts it.
  "$PRODUCT/holdfast-leash" --reset-when-stuck --no-standby-agent --state /var/lib/holdfast --run /run/holdfast -- \
    "$PRODUCT/holdfast" agent --state /var/lib/holdfast --run-dir /run/holdfast &
  echo $! >/run/leash.pid
  wait $!
done
