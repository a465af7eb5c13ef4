#!/usr/bin/env bash
# Builds the root file system of a Debian host, unless it is cached, and prints its path. It uses this machine's mirror.
#
#   build-root.sh SUITE
set -euo pipefail
suite=$1
cache=/var/cache/holdfast-tests/hosts
services='nginx nginx-common mariadb-server redis-server postgresql postgresql-common'
installed="$services etcd-server systemd systemd-sysv dbus libpam-systemd iproute2 nftables procps curl apt-utils"
installed+=' ca-certificates tzdata libsqlite3-0 e2fsprogs'
optional='haproxy ufw unattended-upgrades podman crun podman-compose busybox-static ansible-core openssh-server'
root=$cache/$suite-$(sha256sum <<<"$installed $optional" | cut -c1-8)

# Hosts have no route out. They install the optional packages, and reinstall the services, from a local repository.
fill_repository="mkdir /usr/local/debs && cd /usr/local/debs
  apt-get clean
  apt-get install -qq --download-only --reinstall $optional $services libc6 postgresql-\$(ls /etc/postgresql)
  mv /var/cache/apt/archives/*.deb .
  apt-ftparchive packages . >Packages"

source_of() { # source_of SUITE: its line for sources.list
  local release mirror=http://deb.debian.org/debian
  release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  if grep -qx ID=debian /etc/os-release; then
    # shellcheck disable=SC2016 # apt expands it.
    mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $release" | sed -n 1p)
  fi
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main"
}

# The packages of an upgrade to Debian 13, as a second local repository.
fetch_upgrade() {
  local new=$root.upgrade
  mkdir -p "$new"/{lists,debs}/partial
  source_of trixie >"$new/sources.list"
  local apt=(apt-get -qq -o APT::Sandbox::User=root -o APT::Install-Recommends=false -o Dir::Etc::SourceParts=-
    -o Dir::Etc::SourceList="$new/sources.list" -o Dir::State="$new" -o Dir::State::status="$root/var/lib/dpkg/status"
    -o Dir::Cache="$new" -o Dir::Cache::Archives=debs)
  "${apt[@]}" update
  "${apt[@]}" --download-only full-upgrade
  rm -rf "$root/usr/local/trixie"
  mv "$new/debs" "$root/usr/local/trixie"
  chroot "$root" sh -ec 'cd /usr/local/trixie; apt-ftparchive packages . >index; mv index Packages'
  rm -r "$new"
}

build() {
  apt-config dump Acquire | sed -n '/::proxy/Ip' >"$cache/apt.conf"
  rm -rf --one-file-system "$cache/$suite"-*
  unshare --mount --pid --fork mmdebstrap --quiet --variant=apt --aptopt="$cache/apt.conf" --dpkgopt=force-unsafe-io \
    --include="$installed" --customize-hook="chroot \"\$1\" sh -ec '$fill_repository'" \
    "$suite" "$root.new" "$(source_of "$suite")"
  rm -f "$root.new"/etc/{resolv.conf,apt/apt.conf.d/99mmdebstrap,apt/sources.list.d/*}
  echo 'APT::Install-Recommends "false";' >"$root.new/etc/apt/apt.conf.d/99lab"
  echo 'deb [trusted=yes] file:/usr/local/debs ./' >"$root.new/etc/apt/sources.list"
  unshare --net chroot "$root.new" apt-get update -qq
  mv "$root.new" "$root"
}

mkdir -p "$cache"
exec 9>"$cache/$suite.lock"
flock 9
[[ -d $root ]] || build >&2
[[ $suite != bookworm || -f $root/usr/local/trixie/Packages ]] || fetch_upgrade >&2
echo "$root"
