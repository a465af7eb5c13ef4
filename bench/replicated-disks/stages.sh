# shellcheck shell=bash disable=SC2154
# Stages for the lab in tests/Holdfast.Kernel.Tests/ReplicatedDisks. Times are by the guests' clocks.

configure_manually() {
  for node in a b; do
    on $node "echo 'global { usage-count no; } resource manual { device minor 1; disk /dev/dm-1; meta-disk internal;
        net { protocol C; } floating 10.9.1.11:7789; floating 10.9.1.12:7789; }' >/etc/drbd.conf
      dmsetup --noudevsync create manual --table '0 65536 linear /dev/vdc 0'
      drbdadm create-md manual; drbdadm up manual" >&2
  done
  eventually on a 'grep " 1: cs:Connected" /proc/drbd'
  on a 'drbdadm new-current-uuid --clear-bitmap manual/0; drbdadm primary manual
    mkfs.ext4 -q -b 4096 /dev/drbd1; mkdir -p /srv/manual; mount /dev/drbd1 /srv/manual'
}

# compare_writes LABEL DD-OPTIONS: alternates between the disks, and prints the quartiles of 15 runs.
compare_writes() {
  on a "for round in {1..15}; do for disk in data manual; do
    dd if=/dev/zero of=/srv/\$disk/file conv=notrunc $2 2>&1 | sed -n \"s/.*copied,/\$disk/p\"; done; done" |
    sort -k1,1 -k2g | awk -v label="$1" '{ ms[++n] = $2 * 1000 }
      n == 15 { printf "%s, %s: %.0f ms (%.0f to %.0f)\n", label, $1, ms[8], ms[4], ms[12]; n = 0 }'
}

measure_writes() {
  apply 'roles: { writer: { preferred-owners: [a], resources: {
    disk: { type: disk, device: /dev/drbd/holdfast/data, target: /srv/data } } } }'
  configure_manually
  eventually on a 'mountpoint /srv/data'
  compare_writes '16 MiB' 'bs=1M count=16 oflag=direct'
  compare_writes '200 synced writes' 'bs=4k count=200 oflag=direct,dsync'
  on a 'umount /srv/manual; drbdadm down manual'
  on b 'drbdadm down manual'
}

# time_failovers LABEL: from unplugging the owner to the first record of the next one.
time_failovers() {
  local lost run start
  for _ in 1 2 3; do
    lost=$(api a cluster | jq -r '.roles[] | select(.name == "writer").owner') run=$(writer_run)
    unplug "$lost" 0 1
    start=${EPOCHREALTIME/./}
    eventually has_restarted "$run"
    echo "failover, $1: $(((${EPOCHREALTIME/./} - start) / 1000 / slowdown)) ms"
    plug "$lost" 0 1
    eventually answers "$(other "$lost")" cluster 'all(.nodes[]; .state == "up")'
    healthy
  done
}

measure_failovers() {
  start_writer
  time_failovers replicated
  holdfast a role delete writer >&2
  eventually answers a disks/data '.role == null'
  start_writer 'device: /dev/vdf, fence: lease'
  time_failovers shared
}
