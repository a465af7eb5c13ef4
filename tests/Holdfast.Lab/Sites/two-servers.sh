# shellcheck shell=bash
# Replaces the site with that of docs/guides/two-servers.md: Samba on a replicated disk, in Debian guests with systemd
# and udev, and a witness. Each stage ends with a healthy disk and every file that a client has written.
SLOWDOWN=${SLOWDOWN:-4}
# shellcheck source=tests/Holdfast.Lab/Sites/stages.sh
. "${BASH_SOURCE[0]%/*}/stages.sh"
packages=(drbd-utils samba)

smb() { smbclient -N -t 120 //10.9.0.45/public -c "$1"; }
disk() { curl -sSf -m 60 --unix-socket "/run/$1/agent.sock" http://node/v1/disks/data | jq -er "$2"; }
other() { tr ab ba <<<"$1"; }
boot_id() { on "$1" 'cat /proc/sys/kernel/random/boot_id' 60; }
has_rebooted() { [[ $(boot_id "$1") =~ .+ && ${BASH_REMATCH[0]} != "$2" ]]; }
epoch() { curl -sSf --unix-socket /run/a/agent.sock http://node/v1/cluster | jq -er '.roles[0].epoch'; }

# write_file OWNER: smbclient does not flush, so the owner does.
write_file() {
  local name
  name=$(now)
  head -c 64K /dev/urandom >"$SITE/written/$name"
  eventually smb "put $SITE/written/$name $name"
  on "$1" "sync --file-system /srv/data/public/$name"
}

check_files() {
  local node copy
  for node in a b; do eventually is_up $node; done
  eventually disk a '.health == "healthy" and all(.copies[]; .activity.link == "connected")'
  eventually smb ls
  write_file "$(disk a .owner)"
  copy=$(mktemp -d "$SITE/read.XXXXXX")
  smb "lcd $copy; prompt; mget *"
  diff -r "$SITE/written" "$copy"
  expect '' "$(grep -ai 'split.brain' "$SITE"/[ab].log)"
}

# apply_role [RESOURCE]
apply_role() {
  cli a apply --wait --timeout 10m -f - <<END
roles:
  files:
    resources:
      disk: { type: disk, device: /dev/drbd/holdfast/data, target: /srv/data }
      address: { type: ip-address, address: 10.9.0.45/24 }
      ${1:-}
END
}

create_site() {
  say "Creating two servers and a witness…"
  mkdir "$SITE/written"
  install -D /dev/null "${vault[3]}"
  systemctl --quiet --root="$SITE/root" disable smbd nmbd
  create_disks
  create_cluster
  start_witness start_container
  boot_guests a b w

  say "Creating the disk and the file server…"
  cli a disk create data --on a:/dev/vda2 --on b:/dev/vda2
  apply_role
  on "$(disk a .owner)" 'install -d -o nobody /srv/data/public'
  apply_role 'public: { type: file-share, depends-on: [disk, address], protocol: smb, path: /srv/data/public,
        state: /srv/data/.samba, no-auth: yes }'
  check_files
}

move_share() {
  say "The file server moves…"
  cli a role move files --wait --timeout 10m
  check_files
}

reboot_owner() {
  local owner boot
  say "The owner reboots…"
  owner=$(disk a .owner)
  boot=$(boot_id "$owner")
  cli a can-i-reboot "$owner"
  on "$owner" 'systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot'
  eventually disk "$(other "$owner")" ".owner == \"$(other "$owner")\""
  write_file "$(other "$owner")"
  eventually has_rebooted "$owner" "$boot"
  check_files
}

cut_owner_power() {
  local owner
  say "The owner loses power…"
  owner=$(disk a .owner)
  power_off "$owner"
  write_file "$(other "$owner")"
  power_on "$owner"
  check_files
}

# The two servers alone have the quorum to outdate a copy. The witness stays off.
lose_witness() {
  local before
  say "The witness loses power, and then replication is cut…"
  before=$(epoch)
  power_off w
  check_files
  on a "nft 'table inet cut { chain input { type filter hook input priority 0
    tcp dport 7900 drop; tcp sport 7900 drop; }; }'"
  eventually disk a 'any(.copies[]; .state == "outdated")'
  write_file "$(disk a .owner)"
  on a 'nft delete table inet cut'
  check_files
  expect "$before" "$(epoch)"
}

restore_cluster() {
  local node
  say "Both servers lose their state directories, and a new cluster restores the configuration…"
  cli a cluster backup "$SITE/office.backup"
  on a 'base64 /var/lib/holdfast/trust/cluster.key' | base64 --decode >"$SITE/cluster.key"
  power_off a b proxy-a proxy-b
  mkdir "$SITE/mount"
  for node in a b; do
    mount -t ext4 -o loop,offset=1048576 "$SITE/$node.raw" "$SITE/mount"
    rm -r "$SITE/mount/var/lib/holdfast"
    configure_clock "$SITE/mount"
    umount "$SITE/mount"
    eventually is_unmounted "$SITE/$node.raw"
  done
  create_cluster
  boot_guests a b
  cli a cluster restore "$SITE/office.backup" --cluster-key "$SITE/cluster.key" --yes
  eventually disk a '.health == "healthy"'
  cli a role start files --wait --timeout 10m
  check_files
}
