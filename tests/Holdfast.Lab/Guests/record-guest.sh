#!/usr/bin/env bash
# record-guest.sh ARTIFACTS DIRECTORY: writes system.raw and data.qcow2, the disks of a small Linux guest with the guest
# agent. The guest appends 1, 2, 3… to /records on each ext4 file system in turn, and then to its second partition.
set -euo pipefail
kernel=$1/kernel agent=$1/guest-agent/usr/sbin/qemu-ga target=$2
release=$(ls "$kernel/lib/modules")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

mkdir -p initrd/{bin,dev,proc,sys,modules,first,second} system/boot/grub
cp "$(command -v busybox)" "$agent" initrd/bin
ldd "$agent" | grep -o '/[^ ]*' | xargs cp --parents --dereference --target-directory initrd
for module in virtio_pci virtio_blk virtio_console crc32c_generic ext4; do
  modprobe --dirname "$kernel" --set-version "$release" --show-depends "$module"
done | awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | while read -r file; do
  cp "$file" initrd/modules
  echo "${file##*/}" >>initrd/modules/order
done
cat >initrd/init <<'END'
#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
while read -r module; do insmod "/modules/$module"; done </modules/order
set -e
mount -t ext4 -o sync /dev/vda1 /first
mount -t ext4 -o sync /dev/vdb /second
until [ -e /dev/vport*p1 ]; do usleep 100000; done
qemu-ga --path /dev/vport*p1 --statedir / --pidfile /agent.pid &

touch /first/records /second/records
number=$(wc -l </first/records)
[ "$(wc -l </second/records)" = "$number" ] || echo "$number" >>/second/records
while usleep 100000; do
  number=$((number + 1))
  echo $number >>/first/records
  echo $number >>/second/records
  echo $number >/dev/vda2
done
END
chmod +x initrd/init
(cd initrd && find . | cpio --quiet --create --format newc) >system/boot/initrd
cp "$kernel/boot/vmlinuz-$release" system/boot/vmlinuz
printf 'linux /boot/vmlinuz quiet mitigations=off\ninitrd /boot/initrd\nboot\n' >system/boot/grub/grub.cfg

truncate -s 64M system.raw
printf 'start=2M, size=62M, bootable\nstart=1M, size=1M\n' | sfdisk --quiet --no-tell-kernel system.raw
grub-mkimage -O i386-pc -p '(,msdos1)/boot/grub' -o core.img biosdisk part_msdos ext2 normal linux boot
dd status=none if=/usr/lib/grub/i386-pc/boot.img of=system.raw bs=440 count=1 conv=notrunc
dd status=none if=core.img of=system.raw seek=1 conv=notrunc
mke2fs -q -F -t ext4 -b 4096 -d system -E offset=$((2 << 20)) system.raw 62M
mke2fs -q -t ext4 -b 4096 data.raw 32M >/dev/null
cp system.raw "$target"
qemu-img convert -O qcow2 data.raw "$target/data.qcow2"
