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
