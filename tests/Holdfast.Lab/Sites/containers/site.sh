# shellcheck shell=bash
# Keeps the site's nodes in containers, also on the appliance. A container has no boot loader, systemd or iSCSI
# initiator, so the database's role is stopped after its backup, and another role has its address.
# shellcheck disable=SC2034,SC2154 # The variables of ../site.sh.

ln -s "$SITE/containers.log" /run/containers/log
mount --bind /run/containers/qemu "$(command -v qemu-system-x86_64)"
service=web

power_on() { start_container "$@"; }

start_service() {
  local device
  create_volume 3
  cp "$SITE/db.img" "$SITE/db-copy.img"
  start_storage
  device=$(losetup --find --show "$SITE/db-copy.img")
  exec 5<"$device"
  losetup --detach "$device" # When this shell ends.
  cli a apply --wait -f - <<END
roles:
  db: { resources: { data: { type: disk, device: $device, target: /srv/db, fence: lease, start-timeout: 5m } } }
  web: { preferred-owners: [b, a], resources: { address: { type: ip-address, address: 10.9.0.100/24 } } }
---
{ kind: Job, name: db-files, run: backup, schedule: on-demand, user: root, placement: { with: db }, paths: [/srv/db],
  vault: 'rest:http://10.9.0.2:8001/office/', password-file: /etc/holdfast/password }
END
  on a "holdfast job run db-files --wait; holdfast role stop db --wait; holdfast recover protect $remote_vault"
}

await_service() { eventually bash -c 'exec 3<>/dev/tcp/10.9.0.100/2222'; }

check_data() {
  local device=/dev/loop
  if [[ $1 == backed-up ]]; then device=iscsi://10.9.0.2; fi
  [[ $(cli a role show db) =~ device:\ \"?$device ]]
}

count_lost_rows() { :; }

# One emulated guest covers what containers leave out.
recover_as_guest() {
  say "The site is lost, and node b returns as an emulated guest…"
  power_off storage "${nodes[@]}"
  umount "$(command -v qemu-system-x86_64)"
  recover site --nodes b --memory 1G --cpus 1 --yes
  await_service
  expect b "$(on b 'cat /root/name')"
  on b 'test ! -e /var/lib/holdfast-first-boot; holdfast role start db --wait --timeout 15m'
  expect "$(<"$SITE/sums")" "$(on b 'cd /srv/db/files; sha256sum ./*')"
}
