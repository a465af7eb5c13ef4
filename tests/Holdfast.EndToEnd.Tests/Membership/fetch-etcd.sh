#!/usr/bin/env bash
# Unpacks the etcd of a Debian release, unless it is cached, and prints its directory. It uses this machine's mirror.
#
#   fetch-etcd.sh SUITE
set -euo pipefail
suite=$1
cache=/var/cache/holdfast-tests/etcd
new=$cache/$suite.new

fetch() {
  local release mirror=http://deb.debian.org/debian
  release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  if grep -qx ID=debian /etc/os-release; then
    # shellcheck disable=SC2016 # apt expands it.
    mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $release" | sed -n 1p)
  fi
  rm -rf "$new"
  mkdir -p "$new/lists/partial"
  cd "$new"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >sources.list
  local apt=(apt-get -qq -o APT::Sandbox::User=root -o Dir::Etc::SourceParts=- -o Dir::State::status=/dev/null
    -o Dir::Etc::SourceList="$new/sources.list" -o Dir::State="$new" -o Dir::Cache="$new")
  "${apt[@]}" update
  "${apt[@]}" download etcd-server
  dpkg-deb -x etcd-server_*.deb root
  mv root/usr/bin "$cache/$suite"
  rm -r "$new"
}

mkdir -p "$cache"
exec 9>"$cache/$suite.lock"
flock 9
[[ -d $cache/$suite ]] || (fetch >&2)
echo "$cache/$suite"
