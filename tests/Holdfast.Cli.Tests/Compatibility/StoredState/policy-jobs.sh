# shellcheck shell=bash
# What generate-policy-jobs.sh and its tests share. It follows site.sh and retention.sh.
vaults='vault offsite usb usb-moved'

start_office() {
  start_nodes
  eventually on b mountpoint /srv/files
  eventually knows_all_items
}

# A policy's jobs are compared with it only once their item is in the inventory.
knows_all_items() { on a holdfast policy show forked | grep -v shared-volume: | grep -F files/disk; }

# Saving a vault updates the jobs of its policies at once. Otherwise that can take two minutes.
update_jobs() {
  local vault
  for vault in main usb; do on a holdfast vault set $vault passwordFile=/run/site/password; done
}

waiting_jobs() { on a holdfast policy status --json | jq -r '.[].unconfirmed[]?' | sort; }

# A snapshot gets a new ID in the trash, so a line has its vault, host and time.
list_points() { # [--trash]
  local vault
  for vault in $vaults; do
    holdfast snapshots --vault "$vault" --json "$@" | jq -r ".[] | \"$vault \(.hostname) \(.time)\""
  done | sort
}

describe_office() { # DIRECTORY
  mkdir -p "$1"
  on a holdfast policy list --json >"$1/policies.json"
  on a holdfast policy unmanaged --json >"$1/unmanaged.json"
  on a holdfast job list --json >"$1/jobs.json"
  on a holdfast job show "$(job_of edited prune)" --json >"$1/edited.json"
  on a holdfast disk status --json >"$1/disks.json"
  on a holdfast cluster status --json >"$1/cluster.json"
}
