#!/bin/sh
# boot.sh KERNEL FOLDER DOTNET: starts a virtual machine on an unpacked kernel package (packaging/setup.sh, need_kernel). It sees this machine's files and
# changes none. What it is asked and answers goes through standard input and output; what its kernel says, to standard error.
set -eu
PATH=$PATH:/usr/sbin:/sbin
kernel=$1 folder=$2 dotnet=$3
release=$(ls "$kernel/lib/modules")
work=$(mktemp -d)
machine=
trap 'if [ "$machine" ]; then kill "$machine" 2>/dev/null || true; fi; rm -rf "$work"' EXIT
trap 'exit 143' TERM INT HUP

# The first files: this machine's own tools, with the libraries that they need, and the modules that lead to the rest.
mkdir -p "$work/files/bin" "$work/files/modules" "$work/files/proc" "$work/files/sys" "$work/files/dev"
for tool in sh mkdir mount switch_root insmod; do
  program=$(readlink -f "$(command -v "$tool")")
  cp "$program" "$work/files/bin/$tool"
  ldd "$program" | sed -n 's/[^/]*\(\/[^ ]*\).*/\1/p' | while read -r library; do
    mkdir -p "$work/files${library%/*}"
    cp -L "$library" "$work/files$library"
  done
done
for module in virtio_pci 9pnet_virtio 9p overlay; do
  modprobe --dirname "$kernel" --set-version "$release" --show-depends "$module" | sed -n 's/^insmod \([^ ]*\).*/\1/p'
done | awk '!seen[$0]++' | while read -r file; do
  cp "$file" "$work/files/modules/"
  echo "${file##*/}" >>"$work/files/modules/order"
done
cp "$folder/Machine/init.sh" "$work/files/init"
chmod +x "$work/files/init"
(cd "$work/files" && find . | cpio --quiet -o -H newc) >"$work/initramfs"

acceleration=tcg,thread=multi clock=
# The clock counts instructions, so that timers and timeouts do not depend on the speed of the emulation.
if [ "${HOLDFAST_MACHINE_CLOCK:-}" = instructions ]; then acceleration=tcg clock=shift=0; fi
# Some virtual machines have the device without the processor's support; an ordinary kernel never starts on that.
if [ -w /dev/kvm ] && grep -qwE 'vmx|svm' /proc/cpuinfo; then acceleration=kvm clock=; fi
variables="HOLDFAST_FOLDER=$folder HOLDFAST_DOTNET=$dotnet HOLDFAST_MODULES=$kernel/lib/modules/$release"
mkfifo "$work/asked"
# One processor: of two emulated ones, each waits in vain for the other whenever that has to wait for this machine's.
# shellcheck disable=SC2086 # HOLDFAST_MACHINE_QEMU holds further options.
qemu-system-x86_64 -accel "$acceleration" ${clock:+-icount "$clock"} -cpu max -m 2G -nodefaults -display none -no-reboot \
  ${HOLDFAST_MACHINE_QEMU:-} \
  -kernel "$kernel/boot/vmlinuz-$release" -initrd "$work/initramfs" \
  -append "console=ttyS0 quiet panic=-1 mitigations=off ${HOLDFAST_MACHINE_BOOT:-} $variables" \
  -chardev file,id=log,path=/dev/stderr -serial chardev:log -chardev stdio,id=talk,signal=off -serial chardev:talk \
  -fsdev local,id=host,path=/,security_model=none,readonly=on,multidevs=remap -device virtio-9p-pci,fsdev=host,mount_tag=host <"$work/asked" &
machine=$!
exec >&- # So that its end is seen.
cat >"$work/asked" # Until who asks is done, or gone: then the machine ends.
