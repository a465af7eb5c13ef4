#!/usr/bin/env bash
# debian-root.sh DIRECTORY [PACKAGE...]: creates the root of a small Debian guest from this machine's apt mirror.
# It has a kernel, GRUB, LVM, ReaR and what a Holdfast node needs, but not Holdfast. Root's shell is on the second serial port.
set -euo pipefail
root=$1
shift
work=$(mktemp -d "$root.XXXXXX")
trap 'rm -rf --one-file-system "$work"' EXIT

packages=(systemd-sysv udev dbus kmod procps initramfs-tools zstd linux-image-cloud-amd64 grub-pc lvm2 open-iscsi rear cpio file
  etcd-server iproute2 nftables libsqlite3-0 libssl3 "$@")
suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
# shellcheck disable=SC2016 # apt and mmdebstrap expand these.
{
  apt-get indextargets --no-release-info --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' "Release: $suite" | sort -u >"$work/sources.list"
  apt-config dump Acquire | { grep -i '::proxy' || true; } >"$work/apt.conf"
  unshare --mount --pid --fork mmdebstrap --quiet --variant=apt --include="${packages[*]}" --aptopt="$work/apt.conf" \
    --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
    --customize-hook='chroot "$1" systemctl --quiet mask etcd.service apt-daily.timer apt-daily-upgrade.timer e2scrub_all.timer fstrim.timer' \
    --customize-hook='chroot "$1" passwd --quiet --delete root' \
    "$suite" "$work/root" "$work/sources.list" </dev/null
}

rm -f "$work/root/etc/apt/apt.conf.d/99mmdebstrap"
: >"$work/root/etc/resolv.conf"
echo guest >"$work/root/etc/hostname"
echo 127.0.0.1 localhost >"$work/root/etc/hosts"
echo 'GRUB_CMDLINE_LINUX="console=ttyS0 mitigations=off" GRUB_TIMEOUT=0' >"$work/root/etc/default/grub.d/guest.cfg"
cat >"$work/root/etc/systemd/system/guest-shell.service" <<END
[Unit]
After=multi-user.target
[Service]
ExecStart=/bin/sh -c 'stty -F /dev/ttyS1 raw -echo && exec /bin/sh </dev/ttyS1 >/dev/ttyS1 2>&1'
Environment=HOME=/root
Restart=always
[Install]
WantedBy=multi-user.target
END
ln -s ../guest-shell.service "$work/root/etc/systemd/system/multi-user.target.wants/"
mv -T "$work/root" "$root"
