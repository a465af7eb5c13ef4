#!/bin/sh
# Backs this machine up to a Holdfast fleet server with restic. Run it as root.
#
#   install [--allow-commands] [--allow-restores]   enroll, and on macOS add a launchd job
#   run                                             run the jobs that are due
#   snapshots                                       list this machine's backups
#   restore SNAPSHOT TARGET [PATH...]               restore into a directory
#   uninstall                                       remove the job, the credentials and restic
set -eu
umask 077

token='@TOKEN@'
authority='@AUTHORITY@'
restic_source='@RESTIC@'
restic_sha256='@RESTIC_SHA256@'

dir=${HOLDFAST_FLEET:-/opt/holdfast-fleet}
child=

fail() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

# macOS: the only calls that differ by system.
plist=/Library/LaunchDaemons/org.holdfast.fleet.plist
os=linux
[ "$(uname -s)" != Darwin ] || os=macos

add_schedule() {
  if [ $os != macos ]; then
    echo "Run this every five minutes, for example from cron: sh $dir/holdfast-fleet.sh run"
    return
  fi
  cat >$plist <<PLIST
<?xml version="1.0" encoding="UTF-8"?>
<plist version="1.0"><dict>
  <key>Label</key><string>org.holdfast.fleet</string>
  <key>ProgramArguments</key>
  <array><string>/bin/sh</string><string>$dir/holdfast-fleet.sh</string><string>run</string></array>
  <key>EnvironmentVariables</key><dict><key>HOLDFAST_FLEET</key><string>$dir</string></dict>
  <key>StartInterval</key><integer>300</integer>
  <key>RunAtLoad</key><true/>
  <key>StandardErrorPath</key><string>$dir/errors.log</string>
</dict></plist>
PLIST
  chmod 644 $plist
  launchctl bootstrap system $plist || fail "launchd did not load $plist, so no backups will run."
}

remove_schedule() {
  [ $os = macos ] && [ -e $plist ] || return 0
  launchctl bootout system $plist || echo "warning: the launchd job was not loaded." >&2
  rm $plist
}

sha256() {
  if [ $os = macos ]; then shasum -a 256; else sha256sum; fi <"$1" | cut -d' ' -f1
}

# values KEY FILE, value KEY FILE
values() { LC_ALL=C tr -d '\r' <"$2" | LC_ALL=C sed -n "s/^$1 //p"; }
value() { values "$1" "$2" | sed -n 1p; }
setting() { value "$1" "$dir/config"; }
allows() { values allow "$dir/config" | grep -q "^ *$1 *\$"; }

# replace FROM TO: a power cut leaves the old file or the new one.
replace() { sync && mv "$dir/$1" "$dir/$2" && sync; }

load() {
  [ -r "$dir/config" ] || fail "cannot read $dir/config. Run this as root, after 'install'."
  [ "$(setting format)" = 1 ] || fail "$dir/config does not have the line 'format 1'."
  url=$(setting url) machine=$(setting machine) credential=$(cat "$dir/credential")
}

# The link names its process and that process's start, so that neither a crash nor a reboot leaves it locked.
identity() { echo "$1 $(LC_ALL=C TZ=UTC ps -o lstart= -p "$1" 2>/dev/null)"; }
lock() {
  if holder=$(readlink "$dir/lock"); then
    if kill -0 "${holder%% *}" 2>/dev/null && [ "$holder" = "$(identity "${holder%% *}")" ]; then return 1; fi
    rm -f "$dir/lock"
  fi
  ln -s "$(identity $$)" "$dir/lock" || return 1
  trap '[ -z "$child" ] || { kill "$child"; wait "$child" || true; }; rm -f "$dir/lock"' EXIT
  trap 'exit 130' HUP INT TERM
}

# request PATH [BODY_FILE]: sets status, and leaves the body in the file "response".
request() {
  : >"$dir/response"
  status=$(
    { [ -z "$machine" ] || printf 'user = "%s:%s"\n' "$machine" "$credential"; } |
      curl -q --config - --silent --show-error --proto =https --max-time 120 \
        --cacert "$dir/ca.pem" --capath "$dir/cache" --header 'Content-Type: text/plain' \
        ${2:+--data-binary "@$2"} --output "$dir/response" --write-out '%{http_code}' --url "$url$1"
  ) || status=000
  case $status in 2??) ;; *) return 1 ;; esac
}

refusal() {
  if [ "$status" = 000 ]; then
    echo "no trusted connection to $url."
  else
    echo "$url answered $status: $(value message "$dir/response" | LC_ALL=C tr -d '\000-\037')"
  fi
}

describe() {
  printf 'hostname %s\nos %s\nclient restic\nversion %s\n' "$(uname -n)" $os "$(restic_version)"
}

restic_version() { "$dir/restic" version | cut -d' ' -f2; }

install_restic() {
  case $restic_source in
    https://* | http://*) curl -q --fail --silent --show-error --location --output "$dir/download" "$restic_source" ;;
    *) cat <"$restic_source" >"$dir/download" ;;
  esac || fail "cannot get restic from $restic_source."
  found=$(sha256 "$dir/download")
  [ "$found" = "$restic_sha256" ] || fail "$restic_source has the SHA-256 hash $found, not $restic_sha256."
  case $restic_source in
    *.bz2) bzip2 -dc <"$dir/download" >"$dir/restic" ;;
    *) mv "$dir/download" "$dir/restic" ;;
  esac
  rm -f "$dir/download"
  chmod 700 "$dir/restic"
  case $(restic_version) in
    0.1[7-9].* | 0.[2-9][0-9].* | [1-9]*) ;;
    *) fail "$restic_source is not restic 0.17 or later for this system." ;;
  esac
}

enroll() {
  for option; do
    case $option in --allow-commands | --allow-restores) ;; *) fail "unknown option '$option'." ;; esac
  done
  [ ! -e "$dir/config" ] || fail "this machine is already enrolled. Run 'uninstall' first."
  mkdir -p "$dir" || fail "cannot create $dir. Run this as root."
  # The credential outlasts a failed attempt, so that a lost response does not waste the token.
  if [ ! -s "$dir/credential" ]; then
    [ -z "$(ls -A "$dir")" ] || fail "$dir is not empty."
    chmod 700 "$dir"
    od -An -v -N32 -tx1 /dev/urandom | tr -d ' \n' >"$dir/credential"
  fi
  mkdir -p "$dir/cache"
  install_restic
  cp "$0" "$dir/download"
  mv "$dir/download" "$dir/holdfast-fleet.sh"
  printf '%s\n' "$authority" >"$dir/ca.pem"
  url=$(echo "$token" | cut -d, -f2) machine=
  allowed=$(for option; do echo "allow ${option#--allow-}"; done)
  printf 'secret %s\ncredential %s\n%s\n' "${token##*,}" "$(cat "$dir/credential")" "$(describe; echo "$allowed")" \
    >"$dir/request"
  request /v1/enroll "$dir/request" || fail "$(refusal)"
  {
    printf 'format 1\nurl %s\n' "$url"
    for key in machine vault password; do printf '%s %s\n' $key "$(value $key "$dir/response")"; done
    echo "$allowed"
  } >"$dir/config.new"
  replace config.new config
  rm "$dir/request" "$dir/response"
  echo "Enrolled as $(setting machine)."
  add_schedule
}

# Replaces the calling process.
exec_restic() {
  unset RESTIC_REPOSITORY_FILE RESTIC_PASSWORD_FILE RESTIC_PASSWORD_COMMAND
  RESTIC_REPOSITORY="rest:$url$(setting vault)" RESTIC_PASSWORD=$(setting password)
  export RESTIC_REPOSITORY RESTIC_PASSWORD RESTIC_REST_USERNAME="$machine" RESTIC_REST_PASSWORD="$credential"
  export RESTIC_PROGRESS_FPS=0.2
  exec "$dir/restic" --cacert="$dir/ca.pem" --cache-dir="$dir/cache" --retry-lock=30m "$@"
}

exec_shell() {
  umask 022
  exec /bin/sh -c -- "$1"
}

# restic takes patterns, and a path must match only itself.
literal() { printf '%s\n' "$1" | LC_ALL=C sed 's/\\/\\\\/g; s/[[*?]/[&]/g'; }

note() { printf '%s\n' "$*" >>"$dir/output"; }

# Runs a step of a job, reports its progress, and stops it when the server says so. Sets code.
supervise() {
  "$@" </dev/null >>"$dir/output" 2>&1 &
  child=$!
  ticks=0 cancelled=
  while kill -0 "$child" 2>/dev/null; do
    sleep 0.2
    ticks=$((ticks + 1))
    if [ $((ticks % 50)) != 10 ] || [ "$cancelled" ]; then continue; fi
    tail -c 65536 "$dir/output" | grep -a '^{"message_type":"status"' | tail -n 1 >"$dir/request"
    if request "/v1/runs/$run/progress" "$dir/request" && [ "$(value cancel "$dir/response")" = yes ]; then
      cancelled=yes
      note "The server cancelled the job."
      kill "$child" 2>/dev/null || true
    fi
  done
  code=0
  wait "$child" || code=$?
  child=
  [ -z "$cancelled" ] || code=130
}

job() { value "$1" "$dir/job"; }

# Every value from the server follows "=" or "--", so that restic cannot take it for an option.
back_up() {
  set -- backup --json
  while IFS= read -r line; do
    case $line in
      'host '* | 'tag '* | 'exclude '*) set -- "$@" "--${line%% *}=${line#* }" ;;
      'bandwidth-kib '*) set -- "$@" "--limit-upload=${line#* }" ;;
    esac
  done <"$dir/job"
  missing=
  if [ "$kind" = command ]; then
    set -- "$@" "--stdin-filename=$(job name)" --stdin-from-command -- /bin/sh -c -- "$(job command)"
  else
    set -- "$@" --
    while IFS= read -r line; do
      case $line in 'path '*) path=${line#* } ;; *) continue ;; esac
      set -- "$@" "$path"
      [ -e "$path" ] || { missing=yes && note "$path does not exist."; }
    done <"$dir/job"
  fi
  supervise exec_restic "$@"
  # restic exits with 0 although it skipped a missing path.
  if [ $code = 0 ] && [ "$missing" ]; then code=3; fi
}

back_up_with_hooks() {
  code=0
  if [ "$(job pre-command)" ]; then supervise exec_shell "$(job pre-command)"; fi
  case $code in
    0) back_up ;;
    130) return 0 ;;
    *) note "The pre-command failed with exit code $code." && code=1 && return ;;
  esac
  [ "$(job post-command)" ] || return 0
  hook=0 result=failed
  [ $code != 0 ] || result=ok
  # It undoes the pre-command, so it is never cancelled.
  (export HOLDFAST_RESULT=$result && exec_shell "$(job post-command)") </dev/null >>"$dir/output" 2>&1 || hook=$?
  [ $hook != 0 ] || return 0
  note "The post-command failed with exit code $hook."
  [ $code != 0 ] || code=1
}

restore_for_server() {
  set -- restore --json "--target=$(job target)"
  while IFS= read -r line; do
    case $line in 'path '*) set -- "$@" "--include=$(literal "${line#* }")" ;; esac
  done <"$dir/job"
  supervise exec_restic "$@" -- "$(job snapshot)"
  if [ $code = 0 ] && ! grep -aq '"message_type":"summary".*"total_files"' "$dir/output"; then
    note "Nothing in the snapshot matches the paths."
    code=1
  fi
}

run_job() {
  : >"$dir/output"
  kind=$(job kind) needs=
  if [ "$kind" = command ] || [ "$(job pre-command)$(job post-command)" ]; then needs=commands; fi
  if [ "$kind" = restore ]; then needs=restores; fi
  if [ "$needs" ] && ! allows $needs; then
    note "This machine does not allow $needs. To allow them, add the line 'allow $needs' to $dir/config."
    code=77
  else
    case $kind in
      files | command) back_up_with_hooks ;;
      restore) restore_for_server ;;
      *) note "restic cannot run a job of kind '$kind'." && code=1 ;;
    esac
  fi
  {
    printf 'run %s\nexit %s\n' "$run" "$code"
    grep -Eav '^[{]"message_type":"(status|summary)"' "$dir/output" | tail -c 200000
    grep -a '^{"message_type":"summary"' "$dir/output" | tail -n 1
  } >"$dir/result.new"
  mv "$dir/result.new" "$dir/result"
  echo "Run $run ($kind) ended with exit code $code."
  [ "$code" = 0 ] || failed=yes
}

# A poll would end the run as interrupted, so nothing else happens until the server has the result.
report() {
  [ -e "$dir/result" ] || return 0
  tail -n +3 "$dir/result" >"$dir/request"
  if ! request "/v1/runs/$(value run "$dir/result")/result?exit=$(value exit "$dir/result")" "$dir/request"; then
    case $status in
      400 | 404 | 409 | 413) echo "warning: a result was rejected. $(refusal)" >&2 ;;
      *) fail "$(refusal) The result is kept for the next run." ;;
    esac
  fi
  rm "$dir/result"
}

poll() {
  {
    describe
    echo "ca-sha256 $(sha256 "$dir/ca.pem")"
    for what in commands restores; do if allows $what; then echo "allow $what"; fi; done
  } >"$dir/request"
  request /v1/poll "$dir/request" || fail "$(refusal)"
  mv "$dir/response" "$dir/job"
  [ "$(job ca-sha256)" != "$(sha256 "$dir/ca.pem")" ] || return 0
  if request /v1/ca && [ "$(job ca-sha256)" = "$(sha256 "$dir/response")" ]; then
    replace response ca.pem
  else
    echo "warning: the server's new CA could not be fetched." >&2
  fi
}

run_due_jobs() {
  load
  lock || { echo "Another run is in progress." && return; }
  failed=
  while :; do
    report
    poll
    run=$(job run)
    case $run in
      '') break ;;
      *[!A-Za-z0-9_-]*) fail "the server sent an invalid run ID." ;;
    esac
    run_job
  done
  [ -z "$failed" ] || fail "a job did not complete. Its log is in the console."
}

restore() {
  if [ $# -lt 2 ] || [ -z "$2" ]; then fail "usage: restore SNAPSHOT TARGET [PATH...]"; fi
  load
  snapshot=$1 target=$2
  shift 2
  for path; do
    [ "$path" ] || fail "a path is empty."
    shift
    set -- "$@" "--include=$(literal "$path")"
  done
  exec_restic restore "--target=$target" "$@" -- "$snapshot"
}

uninstall() {
  [ -e "$dir/credential" ] || fail "nothing is installed in $dir, or you are not root."
  lock || fail "a job is running. Try again when it has ended."
  remove_schedule
  (cd "$dir" && rm -rf cache && rm -f config config.new credential ca.pem restic download holdfast-fleet.sh \
    request response job output result result.new errors.log lock)
  rmdir "$dir" || echo "warning: $dir has other files and was kept." >&2
  echo "Uninstalled. The backups stay on the server. Revoke this machine there: holdfast fleet revoke NAME"
}

action=${1:-}
[ $# = 0 ] || shift
case $action in
  install) enroll "$@" ;;
  run) run_due_jobs ;;
  snapshots) load && exec_restic snapshots ;;
  restore) restore "$@" ;;
  uninstall) uninstall ;;
  *) fail "give one of: install, run, snapshots, restore, uninstall." ;;
esac
