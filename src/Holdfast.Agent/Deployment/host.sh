# shellcheck shell=bash
# shellcheck disable=SC2317 # Steps are called by name.
# The host's side of a deployment. bash reads it from standard input, as root, and then reads one step per line.
# A step's arguments are data: they are never evaluated. Its output lines begin with "| ", and "= STATUS" ends it.
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
umask 022
cd / || exit

# The work directory holds the copied release and a file for each change, which is written before the change is made.
work=/opt/holdfast-deploy
prefix=/opt/holdfast
state=/var/lib/holdfast

has_entries() { [[ -n $(ls -A "$1" 2>/dev/null) ]]; }

nearest_existing() {
  local path=$1
  while [[ ! -e $path ]]; do path=$(dirname "$path"); done
  echo "$path"
}

free_kib() { df --output=avail -k "$(nearest_existing "$1")" | tail -n 1 | tr -d ' '; }

# The last line is the mount on top.
is_noexec() { [[ ,$(findmnt -no OPTIONS --target "$(nearest_existing "$1")" | tail -n 1), == *,noexec,* ]]; }

# Whether the state directory has anything that a join would replace.
has_cluster_data() {
  has_entries "$state/trust" || has_entries "$state/backups" ||
    compgen -G "$state/node.json*" >/dev/null || compgen -G "$state/etcd*" >/dev/null ||
    compgen -G "$state/store.db*" >/dev/null
}

step_clock() { date +%s%3N; }

# probe CLUSTER_ADDRESS FILE_LIBRARY_OR_PROGRAM...: prints KEY=VALUE lines and changes nothing.
step_probe() {
  local cluster=$1 name libraries port
  shift
  set +e
  echo "system=$(uname -s) $(uname -m)"
  echo "name=$(uname -n)"
  [[ ! -d /run/systemd/system ]] || echo systemd=yes
  ! command -v apt-get >/dev/null || echo apt=yes
  libraries=$(ldconfig -p)
  for name in "$@"; do
    case $name in
      /*) [[ -e $name ]] ;;
      *.so.*) [[ $libraries == *[[:space:]]"$name "* ]] ;;
      *) command -v "$name" >/dev/null ;;
    esac || echo "missing=$name"
  done
  echo "free-release=$(free_kib "$prefix")"
  echo "free-state=$(free_kib "$state")"
  for name in $(hostname -I) $(ip -o address show scope global | awk '{ sub("/.*", "", $4); print $4 }'); do
    echo "address=$name"
  done
  ip -o route get "$cluster" | sed -n 's/.* src \([^ ]*\).*/source=\1/p'
  while read -r port; do echo "listening=$((16#$port))"; done < <(
    cat /proc/net/tcp /proc/net/tcp6 | awk '$4 == "0A" { sub(".*:", "", $2); print $2 }'
  )
  [[ $(systemctl is-enabled etcd.service) != enabled ]] || echo etcd-service=yes
  { etcd --version || LC_ALL=C apt-cache policy etcd-server || true; } |
    sed -En 's/^(etcd Version| *Candidate): /etcd-version=/p'
  [[ ! -e $prefix/.allow-sleep ]] || echo sleeps=yes
  [[ ! -e $work ]] || echo unfinished=yes
  ! is_noexec "$work" || echo noexec=yes
  [[ ! -e $state/node.json ]] || echo member=yes
  ! has_cluster_data || echo data=yes
  if command -v holdfast >/dev/null || has_entries "$prefix" || systemctl cat holdfast.service >/dev/null; then
    echo "installed=$(systemctl cat holdfast.service >/dev/null && holdfast --version --json | tr -d '\n')"
  fi
  return 0
} 2>/dev/null

# shellcheck disable=SC2016 # The inner shell expands its own arguments.
step_connect() { timeout 5 bash -c ': </dev/tcp/"$0"/"$1"' "$1" "$2"; }

# begin ID: creating the work directory keeps a second deployment out.
step_begin() {
  local folder
  if has_cluster_data; then
    echo "$state now has the data of a cluster"
    return 1
  fi
  mkdir -p "${work%/*}"
  mkdir -m 700 "$work"
  echo "$1" >"$work/id"
  ls -A "$state" >"$work/state-before" 2>/dev/null || true
  for folder in "$state" /var/cache/holdfast /run/holdfast; do
    [[ -e $folder ]] || echo "$folder"
  done >"$work/new-folders"
  if systemctl is-active --quiet holdfast.service; then : >"$work/was-active"; fi
  if systemctl is-enabled --quiet holdfast.service 2>/dev/null; then : >"$work/was-enabled"; fi
  {
    echo '#!/bin/bash'
    echo '# Reverts an unfinished "holdfast node deploy". Usage: undo [--evicted]'
    declare -p PATH work prefix state
    declare -f undo_manually revert revert_service has_cluster_data has_entries
    echo 'set -e; cd /; undo_manually "$@"'
  } >"$work/undo"
  chmod 700 "$work/undo"
}

# DPkg::Lock::Timeout does not cover the locks of the lists and of the downloads, which apt-daily holds on a new host.
apt_get_waiting() {
  local output
  SECONDS=0
  until output=$(apt-get -qq "$@" 2>&1); do
    if [[ $output != *"Could not get lock"* ]] || ((SECONDS > 120)); then
      echo "$output"
      return 1
    fi
    sleep 1
  done
}

# One broken source fails an update, but the others may have the packages.
install_packages() {
  local update install=(install -y --no-install-recommends --no-remove "$@")
  if apt_get_waiting "${install[@]}" >/dev/null; then return; fi
  update=$(apt_get_waiting update) || true
  apt_get_waiting "${install[@]}" || {
    tail -n 2 <<<"$update"
    return 1
  }
}

step_packages() {
  local status=0
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  # Holdfast runs etcd itself. The package would start one on the same ports.
  [[ " $* " != *" etcd-server "* ]] || systemctl mask --quiet --runtime etcd.service
  install_packages "$@" || status=$?
  if [[ " $* " == *" etcd-server "* ]]; then
    systemctl unmask --quiet --runtime etcd.service
    if systemctl cat etcd.service >/dev/null 2>&1; then systemctl disable --quiet --now etcd.service; fi
  fi
  return "$status"
}

# Reads a tar archive in chunks, each after a line with its length. The last has length 0.
step_copy() {
  local length
  mkdir "$work/release"
  while read -r -t 120 length && [[ $length =~ ^[1-9][0-9]*$ ]]; do timeout 120 head -c "$length"; done | {
    status=0
    tar -C "$work/release" -x --no-same-owner || status=$?
    cat >/dev/null # The rest must not be taken for steps.
    exit "$status"
  }
}

step_install() {
  if has_entries "$prefix"; then
    echo "$prefix is no longer empty"
    return 1
  fi
  : >"$work/installed"
  "$work/release/install" "$@"
}

step_start() {
  : >"$work/started"
  systemctl enable --quiet --now holdfast.service
  SECONDS=0
  until holdfast events >/dev/null 2>&1; do
    if ((SECONDS > 60)); then
      echo "the agent did not answer within 60 seconds"
      journalctl --unit holdfast.service --lines 3 --output cat --quiet
      return 1
    fi
    sleep 0.3
  done
}

# join TOKEN OPTION...: printf is built in, so the token is in no process's arguments.
step_join() {
  : >"$work/joining"
  printf '%s\n' "$1" | holdfast node join --token - "${@:2}"
}

step_finish() { rm -rf "$work"; }

# undo ID: a work directory with another ID belongs to another deployment.
step_undo() { [[ $(cat "$work/id" 2>/dev/null) != "$1" ]] || revert; }

undo_manually() {
  if [[ -e $state/node.json && $* != --evicted ]]; then
    echo "error: this host has joined a cluster, which may need its vote. Nothing was changed." >&2
    echo "Run 'holdfast node evict NAME' on another node, then: $work/undo --evicted" >&2
    return 1
  fi
  revert
  echo "Reverted the deployment."
}

revert() {
  [[ ! -e $work/started ]] || revert_service
  if [[ -e $work/installed ]]; then
    # An installation that failed early cannot be uninstalled. The prefix was empty before.
    [[ ! -e $prefix/.installed ]] || "$work/release/install" --uninstall >/dev/null
    rm -rf --one-file-system "$prefix"
  fi
  rm -rf "$work"
}

revert_service() {
  local entry
  # A service that ran before is restarted only if the join changed its state.
  if [[ ! -e $work/was-active ]] || { [[ -e $work/joining ]] && has_cluster_data; }; then
    if systemctl cat holdfast.service >/dev/null 2>&1; then systemctl stop holdfast.service; fi
    while IFS= read -r entry; do
      grep -qxF -- "$entry" "$work/state-before" || rm -rf --one-file-system "${state:?}/$entry"
    done < <(ls -A "$state" 2>/dev/null)
    # These may have existed, but were empty.
    for entry in "$state/trust" "$state/backups"; do [[ ! -d $entry ]] || find "$entry" -mindepth 1 -delete; done
    while IFS= read -r entry; do rm -rf --one-file-system "$entry"; done <"$work/new-folders"
    [[ ! -e $work/was-active ]] || systemctl start holdfast.service
  fi
  [[ -e $work/was-enabled ]] || systemctl disable --quiet holdfast.service 2>/dev/null || true
  rm "$work/started"
}

# Runs a step. The lock makes the undo of a new connection wait for a step of a lost one.
run_step() (
  set -e
  if [[ -d $work && $1 != @(probe|clock|connect) ]]; then
    exec 9<"$work"
    flock -w 600 9
    trap 'flock -u 9' EXIT
  fi
  "step_$1" "${@:2}"
)

serve() {
  local words output status id=
  trap : HUP PIPE
  while read -r -t 600 -a words; do
    case ${words[0]} in
      copy) output=$(run_step copy 2>&1) ;;
      *) output=$(run_step "${words[@]}" 2>&1 </dev/null) ;;
    esac
    status=$?
    [[ ${words[0]} != begin ]] || id=${words[1]}
    printf '| %s\n= %s\n' "${output//$'\n'/$'\n'| }" "$status"
  done
  # The connection is gone. After a join, only the cluster can tell whether it needs this node's vote.
  if [[ $id && ! -e $work/joining ]]; then run_step undo "$id" >/dev/null 2>&1; fi
}

# One command, so that bash never reads a step as shell code.
{
  serve
  exit
}
