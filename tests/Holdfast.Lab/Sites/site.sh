# shellcheck shell=bash
# A site of Debian guests with PostgreSQL on an iSCSI disk, its storage server and an appliance, all on one bridge.
# 'run' sources it in new network, mount and PID namespaces, with SITE set to a new directory.
set -euo pipefail
repository=$(readlink -f "${BASH_SOURCE[0]%/*}/../../..")
product=${HOLDFAST_PROGRAM:-$repository/dist/holdfast}
read -ra nodes <<<"${NODES:-a b}"
declare -A host=([a]=11 [b]=12 [c]=13 [d]=14 [w]=20)
packages=(postgresql)
san=iqn.2026-01.test.holdfast:san
programs=$(echo /usr/lib/postgresql/*/bin)
vault=(--vault "$SITE/appliance/vaults/office" --password-file "$SITE/appliance/secrets/office.password")
remote_vault='--vault rest:http://10.9.0.2:8001/office/ --password-file /etc/holdfast/password'
export HOLDFAST_RUN=/run/holdfast HOLDFAST_STATE=$SITE/state

# On a slow host, a guest needs a slower clock. Its TLS handshakes would otherwise outlast their timeouts, and the
# retries would keep it from renewing its lease.
# shellcheck source=tests/Holdfast.Lab/Guests/slow-clock.sh
. "$repository/tests/Holdfast.Lab/Guests/slow-clock.sh"
clock=${SLOWDOWN:+$(slow_clock "$SLOWDOWN")}

holdfast() { "$product" "$@"; }
# cli NODE ARGUMENT...: the command runs here and calls that node's agent, because it starts slowly in a guest.
cli() { HOLDFAST_RUN=/run/$1 "$product" "${@:2}"; }
is_up() { on "$1" 'test -S /run/holdfast/agent.sock' && cli "$1" node list | grep -E "^$1 +.*\bup\b"; }
recover() { holdfast recover "$@" "${vault[@]}"; }
sql() { PGCONNECT_TIMEOUT=20 "$programs/psql" -h 10.9.0.100 -U postgres -XqAtc "$1"; }
rows() { sql "select string_agg(id, ',' order by id) from rows"; }
now() { echo $((${EPOCHREALTIME/./} / 1000)); }
figure() { echo "$1=$2" >&4; }
say() { echo "$*" >&2; }

expect() { [[ $1 == "$2" ]] || { say "expected '$1', but got '$2'"; return 1; }; }

eventually() {
  local end=$((SECONDS + 1200))
  until "$@" >"$SITE/attempt" 2>&1; do
    ((SECONDS < end)) || { say "timed out: $*: $(<"$SITE/attempt")"; return 1; }
    sleep 1
  done
}

# refused TEXT COMMAND...
refused() {
  local output
  if output=$("${@:2}" 2>&1) || [[ $output != *"$1"* ]]; then
    say "expected a refusal with '$1': $output"
    return 1
  fi
}

spawn() {
  setsid "${@:2}" </dev/null >>"$SITE/$1.log" 2>&1 &
  echo $! >"$SITE/$1.pid"
  disown
}

power_off() {
  local name id
  for name; do
    id=$(<"$SITE/$name.pid")
    kill -KILL -- "-$id"
    ip link delete "tap$name" 2>/dev/null || true
    eventually test ! -e "/proc/$id/fd/0"
    eventually is_unmounted "$SITE/$name.raw"
  done
}

# with_device FILE COMMAND...: appends a loop device of the file to the command.
with_device() {
  local device
  device=$(losetup --find --show "$1")
  # shellcheck disable=SC2094 # The open descriptor delays the detach until the command ends.
  { losetup --detach "$device" && "${@:2}" "$device"; } 6<"$device"
}

is_unmounted() { [[ ! $(losetup --associated "$1") ]]; }

# on NODE SCRIPT [SECONDS]: runs a script as root in whichever machine has the node's address.
on() {
  local output
  output=$(
    exec 3<>"/dev/tcp/10.9.0.${host[$1]}/2222"
    printf '%s\n' "$(base64 --wrap=0 <<<"$2")" >&3
    timeout "${3:-3600}" cat <&3
  )
  sed '$d' <<<"$output"
  [[ ${output##*$'\n'} == status=0 ]]
}

start_container() {
  local sector
  sector=$(partx --noheadings --raw --output SECTORS,START "$SITE/$1.raw" | sort -n | tail -n 1 | cut -d' ' -f2)
  ip link add "tap$1" master br0 up type veth peer name "tap$1p"
  spawn "$1" unshare --mount --pid --fork --kill-child --mount-proc /run/containers/boot "$SITE/$1.raw" $((sector * 512)) \
    "tap$1p" "52:54:00:00:00:${host[$1]}"
}

power_on() {
  ip tuntap add "tap$1" mode tap
  ip link set "tap$1" master br0 up
  spawn "$1" qemu-system-x86_64 -accel tcg -cpu max -m 1G -nodefaults -vga std -display none -serial stdio \
    -drive "file=$SITE/$1.raw,format=raw,if=virtio" \
    -drive "file=$SITE/new-storage.img,format=raw,if=virtio,file.locking=off" \
    -netdev "tap,id=net,ifname=tap$1,script=no,downscript=no" -device "virtio-net-pci,netdev=net,mac=52:54:00:00:00:${host[$1]}"
}

start_storage() {
  : >"$SITE/storage.log"
  spawn storage "$product" iscsi serve --image "$SITE/db.img" --write-through --state "$SITE/san" --no-auth \
    --listen 10.9.0.3:3260 --iqn $san --run-dir /run/storage
  eventually grep -q Serving "$SITE/storage.log"
}

create_network() {
  mount -t sysfs sysfs /sys
  mount -t tmpfs tmpfs /run
  cp -R "$repository/tests/Holdfast.Lab/Sites/containers" /run
  ip link set lo up
  ip link add br0 up address 02:00:00:00:00:02 type bridge
  ip address add 10.9.0.2/24 dev br0
  ip address add 10.9.0.3/24 dev br0
}

start_appliance() {
  mkdir -p "$HOLDFAST_RUN" "$HOLDFAST_STATE"
  HOLDFAST_LISTEN=none spawn appliance "$product-leash" --state "$HOLDFAST_STATE" --run "$HOLDFAST_RUN" --no-standby-agent -- \
    "$product" agent --state "$HOLDFAST_STATE" --run-dir "$HOLDFAST_RUN"
  eventually test -S "$HOLDFAST_RUN/agent.sock"
  holdfast cluster create appliance --single-node --profile wan
  holdfast appliance init office --address 10.9.0.2 --directory "$SITE/appliance"

  # Without a login, because saving one needs the management service, which is slow in an emulated guest.
  spawn vault "$product" vault-server --data "$SITE/appliance/vaults" --listen 10.9.0.2:8001 --append-only --no-auth
}

# The Debian root is downloaded once. It is archived, because ./test gives artifacts to the owner of the checkout.
unpack_root() {
  local recipe=$repository/tests/Holdfast.Lab/Guests/debian-root.sh archive
  archive=$repository/artifacts/guests/site-${packages[0]}-$(sha256sum <"$recipe" | head -c 12).tar
  if [[ -e $archive ]]; then
    mkdir "$SITE/root"
    tar --xattrs --numeric-owner -C "$SITE/root" -xpf "$archive"
    return
  fi
  bash "$recipe" "$SITE/root" "${packages[@]}"

  # Only the compiler for queries needs these.
  rm -rf "$SITE"/root/usr/lib/*/lib{LLVM,z3}* "$SITE"/root/var/lib/postgresql/*
  mkdir -p "${archive%/*}"
  tar --xattrs --numeric-owner -C "$SITE/root" -cf "$archive.new" .
  mv "$archive.new" "$archive"
}

# The settings name the card, which has another name in the appliance's machines unless the recovery keeps it.
configure_node() {
  local units=etc/systemd/system
  cd "$SITE/root"
  printf '[Match]\nName=ens*\n[Network]\nAddress=10.9.0.%s/24\nLinkLocalAddressing=no\nKeepConfiguration=yes\n' "${host[$1]}" >etc/systemd/network/site.network
  echo "InitiatorName=iqn.2026-01.test.holdfast:$1" >etc/iscsi/initiatorname.iscsi
  sed -i 's/^\(node.conn\[0\].timeo.noop_out_interval\) = .*/\1 = 0/
    s/^\(node.session.timeo.replacement_timeout\) = .*/\1 = 15/' etc/iscsi/iscsid.conf
  install -D -m 600 "${vault[3]}" etc/holdfast/password
  printf '[Socket]\nListenStream=2222\nAccept=yes\n[Install]\nWantedBy=sockets.target\n' >$units/site-shell.socket
  printf '[Service]\nExecStart=/bin/sh /etc/site-shell\nStandardInput=socket\nKillMode=process\n' >$units/site-shell@.service
  # shellcheck disable=SC2016
  echo 'read -r line; HOME=/root bash -ec "$(echo "$line" | base64 -d)" </dev/null 2>&1; echo "status=$?"' >etc/site-shell
  cp "$repository/packaging/systemd/holdfast.service" $units/
  printf '[Socket]\nListenStream=2223\n[Install]\nWantedBy=sockets.target\n' >$units/site-agent.socket
  printf '[Service]\nExecStart=/lib/systemd/systemd-socket-proxyd /run/holdfast/agent.sock\n' >$units/site-agent.service
  systemctl --quiet --root=. enable site-shell.socket site-agent.socket systemd-networkd holdfast
  systemctl --quiet --root=. mask postgresql e2scrub_reap

  # A standby agent would slow the start of an emulated node.
  mkdir -p $units/holdfast.service.d
  sed -n 's/^\(ExecStart=[^ ]*\)/[Service]\nExecStart=\n\1 --no-standby-agent/p' $units/holdfast.service >$units/holdfast.service.d/site.conf
  cd "$SITE"
}

# configure_clock ROOT: each boot derives the same slowed time from the hardware clock, so that the nodes agree.
# It meets the real time after three minutes, when the containers have run. Those must not set the host's clock.
configure_clock() {
  local origin=$((EPOCHSECONDS + 180))
  echo "date -s @\$(($origin + (\$(cat /sys/class/rtc/rtc0/since_epoch) - $origin) / $SLOWDOWN))" >"$1/etc/site-clock"
  cat >"$1/etc/systemd/system/site-clock.service" <<END
[Unit]
ConditionVirtualization=!container
ConditionKernelCommandLine=${clock%% *}
Before=holdfast.service
[Service]
Type=oneshot
ExecStart=/bin/sh /etc/site-clock
[Install]
WantedBy=multi-user.target
END
  systemctl --quiet --root="$1" enable site-clock
}

create_disks() {
  local node
  mkdir "$SITE/scripts"
  cp "$repository"/tests/Holdfast.Lab/Guests/guest-disk.sh "$repository/packaging/systemd/holdfast.service" "$SITE/scripts"
  rm "$SITE/root/usr/sbin/rear" # It cannot describe the disks of a container.
  [[ ! $clock ]] || configure_clock "$SITE/root"
  for node in "${nodes[@]}" ${clock:+w}; do
    configure_node "$node"
    unshare --mount bash "$SITE/scripts/guest-disk.sh" "$SITE/root" "${product%/*}" "$SITE/$node.raw" "$node" "$clock"
  done
  rm -rf --one-file-system "$SITE/root"
  truncate -s 3G "$SITE/new-storage.img"
}

start_proxy() {
  spawn "proxy-$1" systemd-socket-activate -l "/run/$1/agent.sock" \
    /lib/systemd/systemd-socket-proxyd "10.9.0.${host[$1]}:2223"
}

create_cluster() {
  local node
  for node in "${nodes[@]}"; do
    start_proxy "$node"
    start_container "$node"
    eventually on "$node" 'test -S /run/holdfast/agent.sock'
  done
  on a 'holdfast cluster create office --address 10.9.0.11 --profile wan --no-management' >/dev/null
  for node in "${nodes[@]:1}"; do
    on "$node" "holdfast node join --address 10.9.0.${host[$node]} --token $(join_token)"
    eventually cli a node set "$node" jobs=3
  done
}

join_token() { cli a cluster token --json | sed -n 's/.*"token": *"\([^"]*\)".*/\1/p'; }

# The recoveries get the key from the environment. The nodes never see its private half.
set_recovery_key() {
  local node
  export HOLDFAST_RECOVERY_KEY_FILE=$SITE/recovery.key
  holdfast recover key create "$HOLDFAST_RECOVERY_KEY_FILE"
  cli a recover key set "$HOLDFAST_RECOVERY_KEY_FILE" --saved
  for node in "${nodes[@]}"; do eventually on "$node" 'test -s /var/lib/holdfast/recovery-key.pub'; done
}

# The backup must see a physical network interface and a guest's kernel arguments.
back_up_machines() {
  local node
  for node in "${nodes[@]}"; do
    on "$node" "echo $node >/root/name
      echo mitigations=off norandmaps $clock >/run/cmdline
      unshare --mount sh -ec 'mount -t tmpfs tmpfs /sys/class/net; mkdir -p /sys/class/net/ens3/device
        mount --bind /run/cmdline /proc/cmdline; holdfast backup --machine $remote_vault'"
  done
}

# create_volume MIB: a database, and that much data in files.
create_volume() {
  local part
  rm -rf "$SITE"/{db.img,san}
  install -d "$SITE/db" "$SITE/db/files"
  install -d -o postgres -m 700 "$SITE/db/pg"
  (cd "$SITE/db" && setpriv --reuid postgres --regid postgres --init-groups "$programs/initdb" --no-sync --no-locale --wal-segsize=1 -D pg >/dev/null 2>&1)
  echo 'host all all 10.9.0.0/24 trust' >>"$SITE/db/pg/pg_hba.conf"
  chown -R "$(on a 'grep ^postgres: /etc/passwd' | cut -d: -f3,4)" "$SITE/db/pg"
  for part in 1 2 3; do head -c 1M /dev/urandom >"$SITE/db/files/$part"; done
  (cd "$SITE/db/files" && sha256sum ./*) >"$SITE/sums"
  head -c "$(($1 - 3))M" /dev/urandom >"$SITE/db/ballast"
  mkfs.ext4 -q -b 4096 -d "$SITE/db" "$SITE/db.img" "$(($1 + $1 / 8 + 100))M" >/dev/null
  rm -r "$SITE/db"
}

# The storage server's own snapshot of the LUN. Only the image of a device records the file system's UUID.
back_up_volume() {
  kill -STOP "$(<"$SITE/storage.pid")"
  cp "$SITE/db.img" "$SITE/db-copy.img"
  kill -CONT "$(<"$SITE/storage.pid")"
  with_device "$SITE/db-copy.img" holdfast backup "${vault[@]}" --image >/dev/null
  rm "$SITE/db-copy.img"
}

# create_database MIB: afterwards, the row 'backed-up' is in the vault and the row 'later' is not.
create_database() {
  create_volume "$1"
  start_storage
  cat >"$SITE/db.yaml" <<END
roles:
  db:
    desired: online
    preferred-owners: [${nodes[-1]}]
    resources:
      data: { type: disk, device: 'iscsi://10.9.0.3/$san/0', target: /srv/db, start-timeout: 5m }
      address: { type: ip-address, address: 10.9.0.100/24 }
      server:
        type: process
        depends-on: [data, address]
        user: postgres
        stop-signal: INT
        start-timeout: 5m
        command: [$programs/postgres, -D, /srv/db/pg, -k, /tmp, -h, '*', -c, shared_buffers=8MB, -c, autovacuum=off,
          -c, jit=off, -c, recovery_init_sync_method=syncfs]
        probes: [{ tcp: '10.9.0.100:5432', interval: 10s, timeout: 10s }]
END
  eventually cli a apply -f "$SITE/db.yaml"
  await_service
  sql "create table rows (id text primary key); insert into rows values ('backed-up')"
  back_up_volume
  eventually cli a recover protect "${vault[@]}"
  sql "insert into rows values ('later')"
}

boot_guests() {
  local node
  say "Booting the nodes as guests…"
  power_off "$@"
  for node; do power_on "$node"; done
  for node; do eventually is_up "$node"; done
}

start_service() {
  boot_guests "${nodes[@]}"
  create_database 3
}

# The nodes are installed and backed up as containers, which is much faster than in emulated guests.
create_site() {
  say "Creating the appliance, the storage server and the nodes ${nodes[*]}…"
  start_appliance >/dev/null
  create_disks
  create_cluster
  if [[ ${SEALED:-} ]]; then set_recovery_key; fi
  back_up_machines >/dev/null
  start_service
}
