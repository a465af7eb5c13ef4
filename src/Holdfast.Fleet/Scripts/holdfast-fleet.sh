#!/bin/sh
# Backs this machine up to a Holdfast fleet server with restic. Run it as root.
#
#   install [--allow-commands] [--allow-restores]   enroll, and on macOS add a launchd job
#   run                                             run the jobs that are due
#   snapshots                                       list this machine's backups
#   restore SNAPSHOT TARGET [PATH...]               restore into a directory
#   set-url URL                                     use a new URL of the fleet server
#   uninstall                                       remove the job, the credentials and restic
set -eu
umask 077

token='@TOKEN@'
authority='@AUTHORITY@'
restic_source='@RESTIC@'
restic_sha256='@RESTIC_SHA256@'

dir=${HOLDFAST_FLEET:-/opt/holdfast-fleet}
child='' signalled=''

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
  # Without AbandonProcessGroup, launchd kills a service that a post-command has started.
  cat >$plist <<PLIST
<?xml version="1.0" encoding="UTF-8"?>
<plist version="1.0"><dict>
  <key>Label</key><string>org.holdfast.fleet</string>
  <key>ProgramArguments</key>
  <array><string>/bin/sh</string><string>$dir/holdfast-fleet.sh</string><string>run</string></array>
  <key>EnvironmentVariables</key><dict><key>HOLDFAST_FLEET</key><string>$dir</string></dict>
  <key>StartInterval</key><integer>300</integer>
  <key>RunAtLoad</key><true/>
  <key>AbandonProcessGroup</key><true/>
  <key>StandardErrorPath</key><string>$dir/errors.log</string>
</dict></plist>
PLIST
  chmod 644 $plist
  launchctl bootstrap system $plist && return
  rm "$dir/config"
  fail "launchd did not load $plist, so no backups will run. Fix the cause and run 'install' again."
}

remove_schedule() {
  [ $os = macos ] && [ -e $plist ] || return 0
  launchctl bootout system $plist || echo "warning: the launchd job was not loaded." >&2
  rm $plist
}

digest() { if [ $os = macos ]; then shasum -a 256; else sha256sum; fi | cut -d' ' -f1; }
sha256() { digest <"$1"; }

# id_line KEY ID. It is hashed, because other programs derive keys from the machine ID.
id_line() { [ ${#2} -lt 32 ] || echo "$1 $(printf 'holdfast %s' "$2" | digest)"; }

# describe_system RESTIC_VERSION
describe_system() {
  if [ $os = macos ]; then
    id_line hardware-id "$(/usr/sbin/ioreg -rd1 -c IOPlatformExpertDevice | awk -F'"' '/IOPlatformUUID/ { print $4 }')"
    case $1 in 0.19.* | 0.[2-9][0-9].* | [1-9]*) echo 'feature exclude-cloud-files' ;; esac
  else
    id_line machine-id "$(cat /etc/machine-id 2>/dev/null)"
    id_line hardware-id "$(cat /sys/class/dmi/id/product_uuid 2>/dev/null)"
  fi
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
  trap '[ -z "$child" ] || stop_child TERM; rm -f "$dir/lock"' EXIT
  # A stopped job still runs its post-command and reports its result.
  trap 'signalled=yes' HUP INT TERM
}

response=$dir/response

# request PATH [BODY_FILE [SECONDS]]: sets status, and leaves the body in the file $response.
request() {
  : >"$response"
  curl_code=0
  status=$(
    { [ -z "$machine" ] || printf 'user = "%s:%s"\n' "$machine" "$credential"; } |
      curl -q --config - --silent --show-error --proto =https --max-time "${3:-120}" \
        --cacert "$dir/ca.pem" --capath "$dir/cache" --header 'Content-Type: text/plain' \
        ${2:+--data-binary "@$2"} --output "$response" --write-out '%{http_code}' --url "$url$1"
  ) || curl_code=$? status=000
  case $status in 2??) ;; *) return 1 ;; esac
}

refusal() {
  if [ "$curl_code" = 60 ] && [ "$machine" ]; then
    echo "no trusted connection to $url. Check the clock. If the server has a new URL, run 'set-url URL'." \
      "If this machine was rolled back to before the CA was replaced, run 'uninstall'," \
      "and install the script from 'holdfast fleet add $machine --replace'."
  elif [ "$status" = 000 ]; then
    echo "no trusted connection to $url."
  else
    echo "$url answered $status: $(value message "$response" | LC_ALL=C tr -d '\000-\037')"
  fi
}

describe() {
  version=$(restic_version)
  printf 'hostname %s\nos %s\nclient restic\nversion %s\n' "$(uname -n)" $os "$version"
  describe_system "$version"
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
  [ "$token" ] || fail "the installed script has no token. Run the one that you copied to this machine."
  mkdir -p "$dir" || fail "cannot create $dir. Run this as root."
  # The credential outlasts a failed attempt, so that a lost response does not waste the token.
  if [ ! -s "$dir/credential" ]; then
    [ -z "$(ls -A "$dir")" ] || fail "$dir is not empty."
    chmod 700 "$dir"
    od -An -v -N32 -tx1 /dev/urandom | tr -d ' \n' >"$dir/credential"
  fi
  mkdir -p "$dir/cache"
  install_restic
  # A multi-use token must not stay on every machine.
  LC_ALL=C sed "s/^token=.*/token=''/" <"$0" >"$dir/download"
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

# exec_hook KEY RESULT
exec_hook() {
  umask 022
  export HOLDFAST_RESULT="$2"
  exec /bin/sh -c -- "$(job "$1")"
}

# restic takes patterns, and a path must match only itself.
literal() { printf '%s\n' "$1" | LC_ALL=C sed 's/\\/\\\\/g; s/[[*?]/[&]/g'; }

note() { printf '%s\n' "$*" >>"$dir/output"; }

descendants() {
  for pid in $(ps -A -o pid= -o ppid= | awk -v parent="$1" '$2 == parent { print $1 }'); do
    echo "$pid"
    descendants "$pid"
  done
}

# stop_child SIGNAL. restic waits for every process of a dump. Parents go first, so that none can report success.
stop_child() {
  others=$(descendants "$child")
  kill -s "$1" "$child" 2>/dev/null || true
  for pid in $others; do kill -s KILL "$pid" 2>/dev/null || true; done
}

# Reports progress, and succeeds if the server cancels the job.
server_cancels() {
  tail -c 65536 "$dir/output" | grep -a '^{"message_type":"status"' | tail -n 1 >"$dir/request"
  request "/v1/runs/$run/progress" "$dir/request" 10 && [ "$(value cancel "$dir/response")" = yes ]
}

# supervise STEP COMMAND...: runs restic, the pre-command or the post-command. Sets code, and stopped if it ended it.
supervise() {
  step=$1 ticks=0 stopped='' signal=KILL started=$(date +%s) limit=$(job command-timeout-seconds)
  case $limit in '' | *[!0-9]*) limit=600 ;; esac
  [ "$step" != restic ] || signal=TERM
  shift
  "$@" </dev/null >>"$dir/output" 2>&1 &
  child=$!
  while [ -z "$stopped" ] && kill -0 "$child" 2>/dev/null; do
    if [ "$step" != restic ] && [ $(($(date +%s) - started)) -gt "$limit" ]; then
      stopped=1 reason="The $step timed out after $limit s and was killed."
    # The post-command undoes the pre-command, so it is never cancelled.
    elif [ $((ticks % 50)) = 10 ] && server_cancels && [ "$step" != post-command ]; then
      stopped=130 reason="The server cancelled the job."
    else
      sleep 0.2 || true
    fi
    if [ "$signalled" ] && [ "$step" != post-command ]; then stopped=130 reason="The script was stopped."; fi
    ticks=$((ticks + 1))
  done
  [ -z "$stopped" ] || stop_child $signal
  code=0
  wait "$child" || code=$?
  child=
  if [ "$stopped" ]; then
    note "$reason"
    code=$stopped
  elif [ "$step" != restic ] && [ $code != 0 ]; then
    note "The $step failed with exit code $code."
    code=1
  fi
}

job() { value "$1" "$dir/job"; }

# Every value from the server follows "=" or "--", so that restic cannot take it for an option.
back_up() {
  set -- backup --json
  while IFS= read -r line; do
    case $line in
      'host '* | 'tag '* | 'exclude '*) set -- "$@" "--${line%% *}=${line#* }" ;;
      'exclude-cloud-files yes') set -- "$@" --exclude-cloud-files ;;
      'bandwidth-kib '*) set -- "$@" "--limit-upload=${line#* }" ;;
    esac
  done <"$dir/job"
  missing=
  if [ "$kind" = command ]; then
    # Without pipefail, a failed "dump | gzip" would be a completed backup.
    set -- "$@" "--stdin-filename=$(job name)" --stdin-from-command -- /bin/bash -o pipefail -c -- "$(job command)"
  else
    # A restore must not bring back a revoked credential.
    set -- "$@" "--exclude=$(literal "$dir")" --
    while IFS= read -r line; do
      case $line in 'path '*) path=${line#* } ;; *) continue ;; esac
      set -- "$@" "$path"
      if [ ! -e "$path" ]; then
        missing=yes && note "$path does not exist."
      elif [ -L "${path%/}" ] && [ "$(job allow-empty)" != yes ]; then
        missing=yes && note "$path is a link, and only the link is saved. Name its target in the policy."
      fi
    done <"$dir/job"
  fi
  supervise restic exec_restic "$@"
  # restic exits with 0 although it saved no data of a path.
  if [ "$code" = 0 ] && [ "$missing" ]; then code=3; fi
}

back_up_with_hooks() {
  code=0
  if [ "$(job pre-command)" ]; then supervise pre-command exec_hook pre-command ''; fi
  # A pre-command that failed could clean up. One that was killed could not, so the post-command follows it.
  if [ "$code" = 0 ]; then back_up; elif [ -z "$stopped" ]; then return 0; fi
  [ "$(job post-command)" ] || return 0
  backup_code=$code result=failed
  [ "$code" != 0 ] || result=ok
  supervise post-command exec_hook post-command $result
  # An interrupted run raises no alert, so it must not hide a failed post-command.
  case $code:$backup_code in 1:0 | 1:130 | 1:143) ;; *) code=$backup_code ;; esac
}

# exec_restore OPTION SNAPSHOT TARGET [PATH...]. restic would skip a path that is not in the snapshot, and exit with 0.
exec_restore() {
  option=$1 snapshot=$2 target=$3
  shift 3
  for path; do
    case $path in /*) ;; *) fail "the path '$path' does not begin with /." ;; esac
    listing=$(exec_restic ls --json -- "$snapshot" "$path") || exit
    case $listing in
      *'"message_type":"node"'*) ;;
      *) fail "$path is not in snapshot $snapshot. Nothing was restored." ;;
    esac
    shift
    set -- "$@" "--include=$(literal "$path")"
  done
  exec_restic restore "$option" "--target=$target" "$@" -- "$snapshot"
}

restore_for_server() {
  set -- "$(job snapshot)" "$(job target)"
  while IFS= read -r line; do
    case $line in 'path '*) set -- "$@" "${line#* }" ;; esac
  done <"$dir/job"
  case $2 in
    /*) supervise restic exec_restore --json "$@" ;;
    *) note "The target must be an absolute path." && code=1 ;;
  esac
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

# The server notices clones by the token that each poll returns. Backups work without it.
poll_token=$dir/cache/poll-token-v1
save_poll_token() {
  [ "$(job poll-token)" ] || return 0
  mkdir -p "$dir/cache" && job poll-token >"$poll_token.new" && mv "$poll_token.new" "$poll_token"
}

poll() {
  saved=$(head -c 100 "$poll_token" 2>/dev/null | LC_ALL=C tr -cd 'A-Za-z0-9-')
  {
    describe
    echo "poll-token ${saved:-none}"
    echo "ca-sha256 $(sha256 "$dir/ca.pem")"
    for what in commands restores; do if allows $what; then echo "allow $what"; fi; done
  } >"$dir/request"
  request /v1/poll "$dir/request" || fail "$(refusal)"
  mv "$dir/response" "$dir/job"
  save_poll_token || echo "warning: the poll token could not be saved." >&2
  [ -z "$(job notice)" ] || printf 'warning: %s\n' "$(job notice | LC_ALL=C tr -d '\000-\037')" >&2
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
    [ -z "$signalled" ] || exit 130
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

# Only the server knows which backups completed. A running job may be using the file "response".
find_latest() {
  response=$dir/latest.$$
  trap 'rm -f "$response"' EXIT
  if request "/v1/latest?directory=$(printf %s "$1" | od -An -v -tx1 | tr -d '\n' | tr -s ' ' '%')"; then
    values warning "$response" | sed 's/^/warning: /' >&2
    value snapshot "$response" | grep . || fail "no matching backup has completed intact. Give a snapshot's ID."
  elif [ "$status" = 404 ]; then
    echo latest
  else
    fail "$(refusal)"
  fi
}

restore() {
  if [ $# -lt 2 ] || [ -z "$2" ]; then fail "usage: restore SNAPSHOT TARGET [PATH...]"; fi
  load
  snapshot=$1
  shift
  case $snapshot in
    latest) snapshot=$(find_latest '') || exit 1 ;;
    latest:*) snapshot=$(find_latest "${snapshot#latest:}")${snapshot#latest} || exit 1 ;;
  esac
  exec_restore --json=false "$snapshot" "$@"
}

set_url() {
  [ $# = 1 ] || fail "usage: set-url URL"
  load
  url=${1%/} response=$dir/set-url.$$
  case $url in
    https://*[!]A-Za-z0-9._:[-]*) false ;;
    https://?*) ;;
    *) false ;;
  esac || fail "'$1' is not a URL such as https://backup.example.com:7410."
  trap 'rm -f "$response"' EXIT
  request "$(setting vault)config" || fail "$(refusal) This machine still uses $(setting url)."
  LC_ALL=C sed "s|^url .*|url $url|" "$dir/config" >"$dir/config.new"
  replace config.new config
  echo "Machine $machine uses $url from its next poll."
}

uninstall() {
  [ -e "$dir/credential" ] || fail "nothing is installed in $dir, or you are not root."
  lock || fail "a job is running. Try again when it has ended."
  remove_schedule
  (cd "$dir" && rm -rf cache && rm -f config config.new credential ca.pem restic download holdfast-fleet.sh \
    request response job output result result.new errors.log lock)
  rmdir "$dir" || echo "warning: $dir has other files and was kept." >&2
  echo "Uninstalled. The backups stay on the server. Unless this is a clone, run there: holdfast fleet revoke NAME"
}

action=${1:-}
[ $# = 0 ] || shift
case $action in
  install) enroll "$@" ;;
  run) run_due_jobs ;;
  snapshots) load && exec_restic snapshots ;;
  restore) restore "$@" ;;
  set-url) set_url "$@" ;;
  uninstall) uninstall ;;
  *) fail "give one of: install, run, snapshots, restore, set-url, uninstall." ;;
esac
