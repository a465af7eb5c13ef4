# shellcheck shell=bash
# A pair of syncthing instances, "near" and "far", that mirror syncthing.near to syncthing.far and talk to nobody else.

declare -A address_of=([near]=$NEAR [far]=$FAR) peer_of=([near]=far [far]=near) device_of=() pid_of=()
near() { "$@"; }

configure_syncthing() {
  local side peer header
  local -A type_of=([near]=sendonly [far]=receiveonly)
  for side in near far; do
    "$SYNCTHING" generate --home="home/$side" --no-port-probing &>>syncthing.log
    device_of[$side]=$("$SYNCTHING" device-id --home="home/$side")
  done
  for side in near far; do
    peer=${peer_of[$side]}
    mkdir -p "syncthing.$side/.stfolder"
    header=$(grep '^<configuration' "home/$side/config.xml")
    cat >"home/$side/config.xml" <<END
$header
  <folder id="tree" path="$WORK/syncthing.$side" type="${type_of[$side]}" fsWatcherEnabled="false">
    <device id="${device_of[near]}"/>
    <device id="${device_of[far]}"/>
  </folder>
  <device id="${device_of[$peer]}" compression="metadata"><address>tcp://${address_of[$peer]}:22000</address></device>
  <gui enabled="true"><address>127.0.0.1:8384</address><apikey>bench</apikey></gui>
  <options>
    <listenAddress>tcp://${address_of[$side]}:22000</listenAddress>
    <globalAnnounceEnabled>false</globalAnnounceEnabled>
    <localAnnounceEnabled>false</localAnnounceEnabled>
    <relaysEnabled>false</relaysEnabled>
    <natEnabled>false</natEnabled>
    <stunKeepaliveStartS>0</stunKeepaliveStartS>
    <autoUpgradeIntervalH>0</autoUpgradeIntervalH>
    <urAccepted>-1</urAccepted>
    <crashReportingEnabled>false</crashReportingEnabled>
  </options>
</configuration>
END
  done
}

start_syncthing() {
  "$1" "$SYNCTHING" serve --home="home/$1" --no-browser --no-restart --no-upgrade &>>syncthing.log &
  pid_of[$1]=$!
}

# ask_syncthing SIDE METHOD PATH
ask_syncthing() {
  "$1" curl --silent --fail --noproxy '*' -X "$2" -H 'X-API-Key: bench' "http://127.0.0.1:8384/rest/$3"
}

stop_syncthing() {
  ask_syncthing "$1" POST system/shutdown >/dev/null
  wait "${pid_of[$1]}"
}

# syncthing_has_settled PATH succeeds once PATH has arrived and both sides are idle with the same files.
syncthing_has_settled() {
  [[ -e syncthing.far/$1 ]] || return
  { ask_syncthing near GET 'db/status?folder=tree' && ask_syncthing far GET 'db/status?folder=tree'; } |
    jq --slurp --exit-status 'length == 2 and all(.state == "idle" and .needTotalItems == 0)
      and (map([.localFiles, .localDirectories, .localBytes, .localDeleted]) | .[0] == .[1])' >/dev/null
}

# timed_syncthing FILE PATH starts the source, and writes the seconds and the MB on the wire until it has settled.
timed_syncthing() {
  local bytes start
  sync --file-system .
  bytes=$(wire_bytes) start=$EPOCHREALTIME
  start_syncthing near
  POLL=0.5 wait_until 600 syncthing_has_settled "$2"
  sync --file-system .
  awk -v start="$start" -v end="$EPOCHREALTIME" -v bytes=$(($(wire_bytes) - bytes)) \
    'BEGIN { printf "%.1f %.1f\n", end - start, bytes / 1e6 }' >"$1"
  stop_syncthing near
  verify syncthing.near syncthing.far
}
