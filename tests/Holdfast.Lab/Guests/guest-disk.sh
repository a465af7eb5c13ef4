#!/usr/bin/env bash
# guest-disk.sh ROOT PROGRAM FILE HOSTNAME [KERNEL-ARGUMENTS]: writes a 2 GiB disk that boots a copy of ROOT with BIOS,
# with the build in the directory PROGRAM installed but not started. Partition 1 is the root file system, and partition
# 2 is unused.
set -euo pipefail
root=$1 program=$2 disk=$3 name=$4
here=$(dirname "$(readlink -f "$0")")
work=$(mktemp -d)
trap 'umount --quiet "$work/root" || true; rm -rf --one-file-system "$work"' EXIT
uuid=$(cat /proc/sys/kernel/random/uuid)

truncate -s 2G "$disk"
printf 'start=1M, size=1791M, bootable\nstart=1792M, type=8e\n' | sfdisk --quiet --no-tell-kernel "$disk"
grub-mkimage -O i386-pc -p '(,msdos1)/boot/grub' -o "$work/core.img" biosdisk part_msdos ext2 normal linux boot
dd status=none if=/usr/lib/grub/i386-pc/boot.img of="$disk" bs=440 count=1 conv=notrunc
dd status=none if="$work/core.img" of="$disk" seek=1 conv=notrunc
mke2fs -q -F -t ext4 -U "$uuid" -d "$root" -E offset=1048576 "$disk" 1791M

mkdir "$work/root"
mount -o loop,offset=1048576 "$disk" "$work/root"
(
  cd "$work/root"
  mkdir -p opt/holdfast boot/grub
  cp -R "$program/." opt/holdfast/current
  ln -s /opt/holdfast/current/holdfast usr/local/bin/holdfast
  cp "$here/holdfast.service" etc/systemd/system/
  ln -sf /dev/null etc/systemd/system/e2scrub_reap.service # It delays the boot by minutes on a busy host.

  # Code that is compiled while it runs, or that has another address in each process, is slow to emulate.
  mkdir -p etc/systemd/system.conf.d
  printf '[Manager]\nDefaultEnvironment=DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCounting=0\n' >etc/systemd/system.conf.d/emulated.conf
  echo "$name" >etc/hostname
  echo "127.0.1.1 $name" >>etc/hosts
  tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
  echo "UUID=$uuid / ext4 defaults 0 1" >etc/fstab
  printf 'linux /vmlinuz root=UUID=%s ro console=ttyS0 mitigations=off norandmaps %s\ninitrd /initrd.img\nboot\n' \
    "$uuid" "${5:-}" >boot/grub/grub.cfg
)
