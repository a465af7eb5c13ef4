# shellcheck shell=bash
# The first and the second backup of a running VM with 1 % changed, and the longest pause that its guest sees.
# shellcheck source=bench/recovery/common.sh
. "$(dirname "$0")/../common.sh"

mib=4096
if [[ $SMALL ]]; then mib=128; fi
disk=$WORK/volume/guest.raw changed=$((mib * 16 / 100))

# The guest is a boot sector that writes a rising number to sector 1, 18 times a second.
boot=31c08ed8fb66ff060080be1c7cc744020100b80043b280cd13f4ebe910000100008000000100000000000000
mkdir volume
{
  perl -e 'print pack("a510", pack("H*", shift)), "\x55\xaa"' "$boot"
  head --bytes $((mib * 1048576 - 512)) /dev/urandom
} >"$disk"
sync "$disk"
counter() { od --address-radix=n --format=u4 --skip-bytes=512 --read-bytes=4 "$disk"; }

export HOLDFAST_RUN=$WORK/state
"$HOLDFAST_PROGRAM" dev --state state --listen none &>dev.log &
until holdfast cluster status &>status.log; do sleep 0.5; done
install --mode 600 /dev/stdin password <<<"$HOLDFAST_PASSWORD"
holdfast apply --wait -f - >apply.log <<END
roles:
  shop:
    resources:
      guest: { type: virtual-machine, disks: "$disk", memory: 32M, cpus: 1, accel: tcg, disk-bus: virtio }
---
kind: Job
name: backup
run: backup
schedule: on-demand
user: root
vault: "$HOLDFAST_VAULT"
password-file: "$WORK/password"
paths: ["$WORK/volume"]
END
first=$(counter)
while [[ $(counter) == "$first" ]]; do sleep 0.1; done

# Writes new random data to every hundredth 64 KiB block, through the guest's device.
change() {
  head --bytes $((changed * 65536)) /dev/urandom | split --bytes 64K --numeric-suffixes --suffix-length 4 - block.
  perl -MIO::Socket::UNIX -e '
    my $qmp = IO::Socket::UNIX->new(Peer => shift) or die $!;
    sub run { print $qmp "@_\n"; while (<$qmp>) { die $_ if /"error"/; return $_ if /"return"/ } }
    run q({"execute": "qmp_capabilities"});
    my ($device) = run(q({"execute": "query-block"})) =~ /"qdev": "([^"]+)"/;
    my $offset = 65536;
    for (@ARGV) {
      run qq({"execute": "human-monitor-command", "arguments": )
        . qq({"command-line": "qemu-io -d $device \\"write -q -s $_ $offset 64k\\""}});
      $offset += 100 * 65536;
    }' state/vms/*/control "$WORK"/block.*
}

# Runs the job. Sets took, and raises pause to the longest time between two of the guest's writes.
back_up() {
  local start job seen last value now
  start=$(now_ms)
  (holdfast job run backup --wait --timeout 30m >job.log && now_ms >ended) &
  job=$! seen=$start last=$(counter)
  while [[ -d /proc/$job ]]; do
    sleep 0.05
    value=$(counter) now=$(now_ms)
    if ((now - seen > pause)); then pause=$((now - seen)); fi
    if [[ $value != "$last" ]]; then seen=$now last=$value; fi
  done
  wait "$job" || { cat job.log >&2 && exit 1; }
  took=$(($(<ended) - start))
}

full=() incremental=() pause=0
for ((run = 0; run < RUNS; run++)); do
  rm -rf vault
  holdfast vault init >init.log
  back_up
  full+=("$took")
  change
  back_up
  incremental+=("$took")
done
grep 'guest.raw: read' state/log/backup.log >&2
row "Running VM, $mib MiB, second backup with 1 % changed" ms "$(median "${incremental[@]}")" \
  "First backup" "$(median "${full[@]}")"
row "Running VM, longest time between two writes" ms "$pause"
