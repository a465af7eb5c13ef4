#!/usr/bin/env bash
# Packs dist/, creates a minimal system from this machine's apt mirror, and runs package-lifecycle.sh in it under systemd.
# The container has its own processes, mounts, devices and network, so a reboot by the leash ends only the container.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
checkout=$here/../../..
work=$(mktemp -d /var/tmp/holdfast-package.XXXXXX)
group=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)/${work##*/}
root=$work/root
clean_up() {
  wait
  if [[ -d $group ]]; then find "$group" -depth -type d -exec rmdir {} +; fi
  rm -rf --one-file-system "$work"
}
trap clean_up EXIT

# Packs the build under a version number. An assembly has its version in UTF-8 and in UTF-16.
pack() { # pack NAME VERSION
  mkdir "$work/build"
  cp -R "$checkout/dist/." "$work/build/"
  FROM=$version TO=$2 perl -0777 -pi -e '
    for my $gap ("", "\0") { my ($from, $to) = map { join($gap, split //) } @ENV{"FROM", "TO"}; s/\Q$from\E(?!$gap\.)/$to/g }
  ' "$work"/build/{holdfast,holdfast-leash,Holdfast.Agent}.dll
  "$checkout/packaging/package" --deb-only "$work/build" "$work/test/$1"
  rm -rf "$work/build"
}
version=$("$checkout/dist/holdfast" --version | sed -n '1s/^holdfast \([0-9.]*\).*/\1/p')
pack first "$version"
pack newer "9${version:1}"
cp "$here/package-lifecycle.sh" "$checkout/docs/guides/install.md" "$work/test/"
mkdir "$work/test/released"
git -C "$checkout" show "$(<"$checkout/packaging/releases"):install" >"$work/test/released/install"

# The container has no network, so what it will install is downloaded here, but not installed.
suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
# shellcheck disable=SC2016 # apt and mmdebstrap expand these.
{
  apt-get indextargets --no-release-info --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' "Release: $suite" | sort -u >"$work/sources.list"
  apt-config dump Acquire | { grep -i '::proxy' || true; } >"$work/apt.conf"
  unshare --mount --pid --fork mmdebstrap --quiet --variant=apt --include=systemd --skip=cleanup/apt \
    --aptopt="$work/apt.conf" --aptopt='APT::Install-Recommends "false"' \
    --customize-hook="copy-in $work/test /" \
    --customize-hook='chroot "$1" sh -c "apt-get install -qq --download-only /test/first/*.deb etcd-server"' \
    "$suite" "$root" "$work/sources.list" </dev/null
}

echo a >"$root/etc/hostname"
echo 127.0.0.1 localhost a >"$root/etc/hosts"
cat >"$root/etc/systemd/system/lifecycle.service" <<END
[Unit]
Requires=multi-user.target
After=multi-user.target
SuccessAction=exit
FailureAction=exit
[Service]
Type=oneshot
ExecStart=/bin/bash /test/package-lifecycle.sh
Environment=HOME=/root DEBIAN_FRONTEND=noninteractive
StandardOutput=file:/test/log
END

# systemd-nspawn gets a control group and a /run of its own, so it needs no systemd on this machine and changes none.
mkdir "$group"
(
  echo 0 >"$group/cgroup.procs"
  # shellcheck disable=SC2016
  exec timeout --signal=KILL 600 unshare --cgroup --mount --net --pid --fork --kill-child --mount-proc sh -ec '
    mount -t tmpfs tmpfs /run
    mount -t sysfs sysfs /sys
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    exec systemd-nspawn --quiet --directory="$0" --machine=a --register=no --keep-unit --private-network \
      --link-journal=no --timezone=off --resolv-conf=off --capability=CAP_IPC_LOCK --console=passive \
      --boot systemd.show_status=false systemd.unit=lifecycle.service' "$root"
) </dev/null || true
cat "$root/test/log"
test -e "$root/test/passed"
