# shellcheck shell=bash
# What the generate-*.sh scripts share. It follows site.sh.

create_disk() { # NAME SIZE [OPTION...]
  mkfs.ext4 -q -I 256 -b 4096 "${@:3}" "disks/$1.img" "$2"
}

# Removes the fields of a saved report that the running product computes, or that a later build may reword.
trim() { # FILE FILTER
  jq "$2" "$1" >/run/scratch/trimmed
  mv /run/scratch/trimmed "$1"
}

write_tree() { # DIRECTORY
  mkdir -p "$1"/{empty,nested}
  echo 'first version' | tee "$1/letter" "$1/nested/grüße & spaces" >"$1/obsolete"
  seq -f '%01000.0f' 2000 >"$1/nested/numbers"
  ln "$1/letter" "$1/hardlink"
  ln -s nested/numbers "$1/symlink"
  chown 1234:5678 "$1/letter"
  chmod 640 "$1/letter"
}

power_off() { # HOST...
  local host
  for host; do kill "$(init_of "$host")"; done
  for host; do
    wait "$(<"/run/scratch/$host.pid")"
    ip link delete "to-$host"
    ip netns delete "$host"
    rm -r "/run/hosts/$host"
  done
}

# Preallocated WAL becomes holes. Owners are stored by name, because the ID of postgres differs between machines.
write_archive() { # ARCHIVE PATH...
  mkdir /run/archive
  cp -a --sparse=always "${@:2}" /run/archive
  tar -c -C /run/archive --sparse --sort=name . | xz -9 >"$1"
}

# The leash gives its processes a clean environment, so the hosts load libfaketime and its settings by ld.so.preload.
install_clock() {
  gcc -shared -fPIC -x c -o /run/input/clock-settings.so - <<'C'
#define _GNU_SOURCE
#include <dlfcn.h>
#include <string.h>
char *getenv(const char *name) {
  if (!strcmp(name, "FAKETIME_TIMESTAMP_FILE")) return "/run/input/clock";
  if (!strcmp(name, "FAKETIME_CACHE_DURATION")) return "1";
  if (!strcmp(name, "FAKETIME_DONT_FAKE_MONOTONIC") || !strcmp(name, "NO_FAKE_STAT")) return "1";
  if (!strcmp(name, "FAKETIME_FORCE_MONOTONIC_FIX")) return "0";
  if (!strcmp(name, "FAKETIME_SHARED")) return NULL; /* No other account could open that semaphore. */
  char *(*next)(const char *) = dlsym(RTLD_NEXT, "getenv");
  return next(name);
}
C
  echo /usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1 /run/input/clock-settings.so >/run/input/ld.so.preload
}

set_clock() { # TIME, as for date -d
  printf '%+d\n' $(($(date -d "$1" +%s) - EPOCHSECONDS)) >/run/input/clock.new
  mv /run/input/clock.new /run/input/clock
  sleep 2 # Each process reads the file once a second.
}

create_roots() { # HOST...
  local host root=/run/scratch/root
  mkdir -p $root/{boot,dev,etc,proc,run,srv,sys,tmp,var/{cache,lib,tmp},host/{etc,usr}}
  ln -s host/usr usr/{bin,sbin,lib,lib64} $root
  ln -s /host/etc/{alternatives,group,ld.so.cache,nsswitch.conf,passwd,ssl} /run/input/ld.so.preload $root/etc
  echo kernel >$root/boot/vmlinuz-6.1.0-9
  echo initrd >$root/boot/initrd.img-6.1.0-9
  echo '/dev/old / ext3 defaults 0 1' >$root/etc/fstab
  echo '127.0.0.1 localhost' >$root/etc/hosts

  # The node item selects ext3, and so none of this machine's file systems.
  for host; do mkfs.ext3 -q -I 256 -b 4096 -d $root "disks/root-$host.img" 16M; done
}

attach() { # IMAGE
  local loop descriptor
  loop=$(losetup --find --show "$1")
  exec {descriptor}<"$loop"
  descriptors+=("$descriptor")
  loops+=("$loop")
  losetup --detach "$loop" # Takes effect when the descriptor is closed.
}

# No file can be added to /proc, so a directory of links covers it for the time of one command.
# shellcheck disable=SC2016 # The host's shell expands them.
write_replicated_disk() {
  local node descriptor loops=() descriptors=()
  create_disk mirror-a 32M
  truncate -s 32M disks/mirror-{b,a-metadata,b-metadata}.img
  for node in a b a-metadata b-metadata; do attach "disks/mirror-$node.img"; done
  for node in a b; do
    on $node bash -ec 'mkdir -p /run/proc /run/links /sys/module/drbd/parameters
      touch /sys/module/drbd/parameters/usermode_helper
      mount --rbind /proc /run/proc
      ln -sf /run/proc/* /run/proc/{1..3000} /run/links 2>/dev/null || true
      echo "version: 8.4.11" >/run/links/drbd
      mount --bind /run/links /proc'
  done
  on a holdfast disk create mirror --adopt --on "a:${loops[0]}" --on "b:${loops[1]}" \
    --metadata "a:${loops[2]}" --metadata "b:${loops[3]}" --address a:10.78.0.11 --address b:10.78.0.12
  for node in a b; do on $node sh -ec 'umount /proc; rm -r /sys/module/drbd'; done
  on a holdfast disk verify mirror --every 90d
  for descriptor in "${descriptors[@]}"; do exec {descriptor}<&-; done
  rm disks/mirror-*.img
}

newest_snapshot() { holdfast snapshots --json "$@" | jq -r 'max_by(.time).id'; } # OPTION...

create_office() {
  on a holdfast cluster create office --address 10.77.0.11 --profile wan --management-address 10.77.0.10/24
  on b holdfast node join --address 10.77.0.12 --token "$(on a holdfast cluster token --json | jq -r .token)"
  eventually on a holdfast settings set history.{operations,events,audit,owners,alerts,charts}Days=36500
}

edit_job() { # JOB SED-SCRIPT
  on a holdfast job show "$1" --json | jq -r .declaration | sed "$2" | on a holdfast apply -f -
}
