#!/usr/bin/env bash
# Creates the archive for StoredPolicyJobTests with a released build. Needs root, etcd, faketime, gcc, jq and xz.
#
#   generate-policy-jobs.sh DIST ARCHIVE.tar.xz
# shellcheck disable=SC2154 # The variables of protection.sh.
set -euo pipefail

create_cluster() {
  local vault
  write_tree documents
  create_disk files-role 16M
  power_on a b
  create_office
  for vault in vault offsite usb; do holdfast vault init --vault $vault; done
  on a holdfast vault set main location=/run/site/vault passwordFile=/run/site/password
  for vault in offsite usb; do
    on a holdfast vault set $vault location=/run/site/$vault passwordFile=/run/site/password
  done
  write_replicated_disk
  on a holdfast disk rate mirror 20MiB
}

# The policy 'former' has the same item as 'first-name', which adopts its snapshots later.
apply_policies() {
  sed '/^---/,$d' /run/input/policy-jobs.yaml | on a holdfast apply --wait -f -
  eventually on a holdfast apply -f /run/input/policy-jobs.yaml
  on a holdfast apply -f - <<'YAML'
kind: Policy
name: former
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
schedule: on-demand
verification: { check: off }
YAML
}

# Every policy but one takes a backup.
write_round() { # NUMBER TIME IDLE-POLICY
  local policy
  set_clock "$2"
  echo "round $1" | tee documents/round | on b tee /srv/files/round
  for policy in $(on a holdfast policy list --json | jq -r '.[].name' | grep -vx "$3"); do
    on a holdfast policy run "$policy" --wait
  done
  run_job "$(job_of copied copy)"
}

# In Auckland, the last two rounds are on one day.
write_history() {
  local second
  write_round 1 '48 days ago 12:00' first-name
  write_round 2 '47 days ago 12:00' first-name
  second=$(newest_snapshot --host "$(job_of forked backup)")
  write_round 3 '46 days ago 12:00' first-name
  write_round 4 '3 days ago 12:00' former
  write_round 5 '2 days ago 23:00' former
  on b holdfast recover volume files --snapshot "$second" --no-safety-copy --yes "${site_vault[@]}"
  eventually is_idle "$(job_of forked backup)"
  write_round 6 '1 day ago 01:00' former
  describe_tree documents >expected/documents
}

is_idle() { on a holdfast job show "$1" --json | jq -e '.job.status == "idle"'; } # JOB

change_by_hand() {
  local kind
  edit_job "$(job_of edited prune)" 's/last: "1"/last: "3"/'
  on a holdfast job pause "$(job_of paused prune)" --reason audit

  on a holdfast policy delete former --yes
  eventually has_unmanaged
  on a holdfast policy adopt first-name --yes
  on a holdfast policy rename first-name adopting

  # An edited job does not follow its vault.
  for kind in backup prune; do edit_job "$(job_of misdirected $kind)" 's/^\( *\)user: root/&\n\1late: 1h/'; done
  cp -a usb usb-moved
  on a holdfast vault set usb location=/run/site/usb-moved
}

has_unmanaged() { on a holdfast policy unmanaged | grep -F former; }

write_reports() {
  describe_office expected/cluster
  trim expected/cluster/disks.json 'del(.disks[] | .problems, .copies[].promotionLoss)'
  trim expected/cluster/edited.json '{declaration}'
  trim expected/cluster/jobs.json 'map({name, kind, policy, item} + if .status == "paused" then {status} else {} end)'
  trim expected/cluster/cluster.json '{forks}'
  describe_vault expected/vault
  list_points >expected/points
  holdfast snapshots --json --host "$(job_of plain backup)" | jq -r 'sort_by(.time)[-2].id' >expected/kept-by-plain
  waiting_jobs >expected/waiting
}

# The prune jobs change the state, so they run after it has been copied.
write_first_prune() { # DIRECTORY
  start_office
  run_prune_jobs
  list_points >"$1/kept"
  list_points --trash >"$1/recoverable"
  stop_office
}

stop_office() {
  on a holdfast cluster stop --yes
  power_off a b
}

generate() { # DIST SCRIPTS ARCHIVE
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/site.sh
  . "$2/site.sh"
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/protection.sh
  . "$2/protection.sh"
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/retention.sh
  . "$2/retention.sh"
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/policy-jobs.sh
  . "$2/policy-jobs.sh"
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/generating.sh
  . "$2/generating.sh"
  cp -RL "$1" /run/scratch/dist # The inventory records the source of a mount, which would be a path of this machine.
  install_build /run/scratch/dist "$2"
  install_inputs "$2"
  cp "$2/policy-jobs.yaml" /run/input
  mkdir disks expected
  echo 'test password' >password
  create_roots a b

  install_clock
  set_clock '49 days ago'
  create_cluster
  apply_policies
  write_history
  change_by_hand
  write_reports
  stop_office
  rm /run/input/ld.so.preload

  cp -a --sparse=always . /run/scratch/stored
  write_first_prune /run/scratch/stored/expected
  cd /run/scratch/stored
  write_archive "$3" ./*
}

if (($# != 2)); then
  sed -n '2,4s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
here=$(dirname "$(realpath "$0")")
arguments=$(printf '%q ' "$(realpath "$1")" "$here" "$(realpath "$2")")
exec "$here/sandbox.sh" "$(declare -f); generate $arguments"
