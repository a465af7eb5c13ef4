#!/usr/bin/env bash
# Runs inside the container of boot-minimal-system.sh.
set -euxo pipefail
[[ $(systemd-detect-virt --container) == systemd-nspawn && -d /test/first ]]
trap '[[ -e /test/passed ]] || journalctl --unit holdfast --lines 60 --no-pager' EXIT

# shellcheck disable=SC2016
guide() { sed -n "/^## $1/,/^## /p" /test/install.md | sed -n '/```sh/,/```$/{/```/!p}'; }
eventually() {
  for _ in {1..300}; do
    if "$@"; then return; fi
    sleep 0.2
  done 2>/dev/null
  "$@"
}
refused() { # refused TEXT COMMAND…
  local output
  if output=$("${@:2}" 2>&1); then return 1; fi
  echo "$output"
  [[ $output == *"$1"* ]]
}
role_process() { find /proc/[0-9]*/exe -prune -user nobody -lname '*/sleep' 2>/dev/null | cut -d/ -f3 | grep . || true; }
online() { holdfast role list | grep -E '^hello +online' && [[ $(role_process) ]]; }
processes() { echo "$(systemctl show --property MainPID --value holdfast) $(role_process)"; }
leash_program() { readlink "/proc/$(systemctl show --property MainPID --value holdfast)/exe"; }
answers() { holdfast events >/dev/null; }
# Another node on the same installation, with a network and directories of its own.
add_node() { # add_node NAME ADDRESS
  ip netns add "$1"
  ip link add "to-$1" master br0 up type veth peer name eth0 netns "$1"
  ip -n "$1" address add "$2/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
  sed -E "s#(/var/lib/|/run/|Directory=)holdfast#\1node-$1#g; /^\[Service]/a NetworkNamespacePath=/run/netns/$1" \
    /opt/holdfast/current/share/systemd/holdfast.service >"/etc/systemd/system/node-$1.service"
  systemctl start "node-$1"
  HOLDFAST_RUN=/run/node-$1 eventually answers
  holdfast node join --run-dir "/run/node-$1" --node "$1" --address "$2" \
    --token "$(holdfast cluster token --json | sed -n 's/.*"token": *"\([^"]*\)".*/\1/p')"
}
install_undisturbed() { # install_undisturbed NAME
  local before
  before=$(processes)
  apt-get install -y --allow-downgrades /test/"$1"/*.deb
  online
  [[ $(processes) == "$before" && -x $(leash_program) ]]
  if runs_installed_build; then return 1; fi
}
runs_installed_build() { [[ $(leash_program) == "$(readlink -f /opt/holdfast/current)"/* ]]; }

: The guide leads from the package to a restore, without an SDK.
if command -v dotnet || command -v ip; then exit 1; fi
cd /test/first
# shellcheck source=/dev/null
. <(guide 'From package to first restore')
online
systemctl is-enabled holdfast
[[ $(readlink /etc/systemd/system/sleep.target) == /dev/null && ! $(dpkg --verify holdfast) ]]

: A feature names the package that it needs.
truncate --size 1M /root/disk.raw
holdfast backup --image /root/disk.raw
refused 'qemu-utils' holdfast export latest --format qcow2 --target /root/disk.qcow2

: A newer package disturbs nothing.
cp -R /usr/lib/holdfast /test/released/dist
install_undisturbed newer

: Removal is refused on a running node, and keeps the data of a stopped one.
before=$(processes)
refused 'running cluster node' apt-get remove -y holdfast
[[ $(processes) == "$before" ]]
systemctl stop holdfast
apt-get purge -y holdfast
[[ ! -e /opt/holdfast && ! -L /usr/bin/holdfast ]]
[[ ! $(find /etc/systemd/system -name 'holdfast*' -o -name sleep.target) ]]
hash -r
bash /test/released/install
systemctl enable --now holdfast
eventually online
holdfast restore latest --path /etc --target /root/restored-again
diff /root/restored/etc/passwd /root/restored-again/etc/passwd

: A build that does not start never becomes the installed one.
mkdir /test/broken
cp -R /test/released/dist/{install,share,holdfast,holdfast-leash} /test/broken/
refused 'does not start' /test/broken/install
runs_installed_build

: The guide leads to a cluster on etcd, and a skipped step is named.
ip link add br0 up type bridge
ip address add 10.0.0.11/24 dev br0
before=$(processes)
refused 'apt-get install etcd-server' holdfast cluster move-store --address 10.0.0.11 --yes
[[ $(processes) == "$before" ]]
systemctl stop holdfast
rm -rf /var/lib/holdfast /run/holdfast
systemctl start holdfast
eventually answers
refused 'apt-get install etcd-server' holdfast cluster create office --address 10.0.0.11
apt-get install -y etcd-server
systemctl is-active etcd
refused 'etcd.port-in-use' holdfast cluster create office --address 10.0.0.11
# shellcheck source=/dev/null
. <(guide 'Prepare a multi-node cluster')
holdfast cluster create office --address 10.0.0.11 --profile wan --no-management
add_node b 10.0.0.12
add_node c 10.0.0.13
holdfast role create hello --process 'sleep infinity' --user nobody --preferred-owners a --wait
refused 'install the package postgresql' holdfast database create db --nodes a,b,c

: A host that the released script installed switches to the package, and the cluster is upgraded.
install_undisturbed newer
[[ $(systemctl show --property FragmentPath --value holdfast) == */lib/systemd/* ]]
systemctl is-enabled holdfast
holdfast cluster upgrade
runs_installed_build

: An older package takes the cluster back.
install_undisturbed first
holdfast cluster upgrade
runs_installed_build
online

touch /test/passed
