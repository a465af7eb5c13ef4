# shellcheck shell=bash
# Shared by the parts. Each runs as process 1 of its own namespaces, in the empty directory WORK. That network
# namespace is the source. A veth pair joins it to the destination's, where sshd listens. Neither has another route.
# shellcheck source=bench/sync/table.sh
. "$(dirname "${BASH_SOURCE[0]}")/table.sh"
cd "$WORK" || exit
trap 'exit 1' INT TERM # Process 1 would ignore them.

NEAR=10.77.0.1 FAR=10.77.0.2
export HOME=$WORK/home XDG_CACHE_HOME=$WORK/cache
mkdir "$HOME"
mount -t tmpfs tmpfs /run
mkdir -m 755 /run/sshd

far() { nsenter --net=/run/netns/far "$@"; }
measure() { "$DOTNET" "$MEASURE_DLL" "$@"; }
scaled() { awk -v count="$1" -v scale="$SCALE" 'BEGIN { printf "%.0f\n", count * scale }'; }
wire_bytes() { awk '$1 == "veth0:" { printf "%.0f\n", $2 + $10 }' /proc/net/dev; }
listens() { [[ $(far ss -Hltn "sport = $1") ]]; }

# wait_until SECONDS COMMAND...
wait_until() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    ((SECONDS < deadline)) || fail "timed out waiting for: $*"$'\n'"$(tail -n 5 ./*.log)"
    sleep "${POLL:-0.1}"
  done
}

# generated KIND SIZE prints the directory of a data set, and creates it if DATA lacks it.
generated() {
  local directory=$DATA/$1-$2
  if [[ ! -d $directory ]]; then
    rm -rf "$directory.partial"
    measure "$1" "$directory.partial" "$2"
    mv "$directory.partial" "$directory"
  fi
  find "$directory" -maxdepth 2 -name .holdfast -prune -exec rm -rf {} +
  echo "$directory"
}

# verify SOURCE COPY compares names, contents, owners, modes and the times of files.
verify() {
  local differences
  differences=$(rsync --dry-run --archive --checksum --delete --omit-dir-times --itemize-changes \
    --exclude=.holdfast --exclude=/.stfolder "$1/" "$2/")
  [[ ! $differences ]] || fail "$2 differs from $1:"$'\n'"$(head <<<"$differences")"
}

# Both take SOURCE DESTINATION, and leave each side's processor time and peak memory in /run/near and /run/far.
SSH="ssh -F /run/ssh_config"
usage_of() { echo "/usr/bin/time -o /run/$1 -f %U,%S,%M"; }
with_rsync() {
  $(usage_of near) rsync --archive --delete --exclude=.holdfast --rsh "$SSH" --rsync-path "$(usage_of far) rsync" \
    "$1/" "$FAR:$2/"
}
with_holdfast() {
  $(usage_of near) "$HOLDFAST_PROGRAM" sync run --delete --rsh "$SSH" \
    --remote-program "$(usage_of far) $HOLDFAST_PROGRAM" "$1" "$FAR:$2" "${@:3}"
}
durably() { "$@" && sync --file-system "$3"; }

# timed FILE COMMAND... appends a line to FILE: seconds, MB on the wire, processor seconds, MB of the largest process.
timed() {
  local file=$1 bytes start end
  shift
  sync --file-system .
  rm -f /run/far
  bytes=$(wire_bytes) start=$EPOCHREALTIME
  "$@" &>"$file.log" || fail "$* failed:"$'\n'"$(tail "$file.log")"
  end=$EPOCHREALTIME
  wait_until 10 test -s /run/far
  awk -F, -v start="$start" -v end="$end" -v bytes=$(($(wire_bytes) - bytes)) '
    { cpu += $1 + $2; if ($3 > kib) kib = $3 }
    END { printf "%.2f %.1f %.1f %.0f\n", end - start, bytes / 1e6, cpu, kib * 1024 / 1e6 }
  ' /run/near /run/far >>"$file"
}

mkdir /run/netns
ip netns add far
ip link add veth0 type veth peer name veth0 netns far
ip address add $NEAR/24 dev veth0
far ip address add $FAR/24 dev veth0
for device in lo veth0; do
  ip link set $device up
  far ip link set $device up
done

ssh-keygen -q -t ed25519 -N '' -f /run/host_key
ssh-keygen -q -t ed25519 -N '' -f /run/user_key
echo "$FAR $(</run/host_key.pub)" >/run/known_hosts
cat >/run/ssh_config <<END
IdentityFile /run/user_key
IdentitiesOnly yes
UserKnownHostsFile /run/known_hosts
BatchMode yes
END
# An empty home keeps root's shell profile out of the measurement.
cat >/run/sshd_config <<END
ListenAddress $FAR
HostKey /run/host_key
AuthorizedKeysFile /run/user_key.pub
AuthenticationMethods publickey
StrictModes no
PermitUserRC no
SetEnv "HOME=$HOME"
END
far /usr/sbin/sshd -f /run/sshd_config -E "$WORK/sshd.log"
wait_until 10 listens 22
