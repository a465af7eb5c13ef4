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
reset_node() {
  systemctl stop holdfast
  rm -rf /var/lib/holdfast /run/holdfast
  systemctl start holdfast
  eventually answers
}
upgrade() {
  holdfast role stop hello --wait
  holdfast role stop management --wait
  holdfast cluster upgrade
  [[ $(leash_program) == /opt/holdfast/releases/9.* ]]
  holdfast role start hello --wait
  holdfast role start management --wait
}

: The guide leads from the package to a restore, without an SDK.
if command -v dotnet || command -v ip; then exit 1; fi
cd /test/first
# shellcheck source=/dev/null
. <(guide 'From package to first restore')
online
systemctl is-enabled holdfast
[[ $(systemctl is-enabled sleep.target || true) == masked ]]
dpkg --verify holdfast

: A feature names the package that it needs.
refused 'postgresql' holdfast database create db --nodes a
refused 'mariadb-client' holdfast database backup shop --engine mariadb
truncate --size 1M /root/disk.raw
holdfast backup --image /root/disk.raw
refused 'qemu-utils' holdfast export latest --format qcow2 --target /root/disk.qcow2

: A newer package disturbs nothing, and the cluster can be upgraded to it.
before=$(processes)
apt-get install -y /test/newer/*.deb
holdfast --version | grep '^holdfast 9\.'
holdfast doctor || true
[[ $(processes) == "$before" && -x $(leash_program) && $(leash_program) != /opt/holdfast/releases/9.* ]]
online

: Removal is refused on a running node, and keeps the data of a stopped one.
refused 'running cluster node' apt-get remove -y holdfast
[[ $(processes) == "$before" ]]
upgrade
cp -RL /opt/holdfast/releases/[0-8].* /test/released/dist
systemctl stop holdfast
apt-get purge -y holdfast
[[ ! -e /opt/holdfast && ! -L /usr/bin/holdfast && -f /var/lib/holdfast/node.json && -f /srv/vault/config ]]
[[ ! $(find /etc/systemd/system -name 'holdfast*' -o -name sleep.target) ]]

: A host that the released script installed switches to the package.
hash -r
bash /test/released/install
systemctl enable --now holdfast
eventually online
before=$(processes)
apt-get install -y /test/newer/*.deb
[[ $(processes) == "$before" && $(systemctl show --property FragmentPath --value holdfast) == */lib/systemd/* ]]
systemctl is-enabled holdfast
upgrade
holdfast restore latest --path /etc --target /root/restored-again
diff /root/restored/etc/passwd /root/restored-again/etc/passwd

: The guide leads to a cluster on etcd, and a skipped step is named.
ip link add eth0 type veth peer name peer0
ip address add 10.0.0.11/24 dev eth0
ip link set eth0 up
ip link set peer0 up
before=$(processes)
refused 'apt-get install etcd-server' holdfast cluster move-store --address 10.0.0.11 --yes
[[ $(processes) == "$before" ]]
reset_node
refused 'apt-get install etcd-server' holdfast cluster create office --address 10.0.0.11
apt-get install -y etcd-server
refused 'systemctl disable --now etcd' holdfast cluster create office --address 10.0.0.11
# shellcheck source=/dev/null
. <(guide 'Prepare a multi-node cluster')
holdfast cluster create office --address 10.0.0.11
holdfast role create hello --process 'sleep infinity' --user nobody --wait

touch /test/passed
