# shellcheck shell=bash
# What generate-site.sh and the tests share: the nodes a and b, an appliance, and the commands that use their state.
# A script of sandbox.sh sources it.
declare -A host_numbers=([a]=11 [b]=12 [appliance]=50)
office_vault=(--vault /run/site/appliance/vaults/office --password-file /run/site/password)
overlay_lun=iscsi://127.0.0.1/iqn.2026-01.com.example:overlay/0

# The build has the same path whenever the state is used, and accounts other than root can run it there.
install_build() { # DIST SCRIPTS
  mkdir /run/dist /run/input
  mount --bind -o ro "$1" /run/dist
  cp "$2"/{host.sh,site.yaml,site-policies.yaml} /run/input
  PATH=/run/dist:/usr/sbin:/usr/bin:/sbin:/bin
  ip link add br0 up type bridge
  ip address add 10.77.0.1/24 dev br0
}

# A sync recognizes a copied directory by its inode and starts afresh, so these files are kept in a file system image.
mount_files() {
  mkdir -p files
  mount -o loop,discard disks/files.img files
}

power_on() { # HOST...
  local host
  for host; do
    ip netns add "$host"
    ip link add "to-$host" master br0 up type veth peer name eth0 netns "$host"
    printf '%s\n' 'link set lo up' 'link set eth0 up' "address add 10.77.0.${host_numbers[$host]}/24 dev eth0" \
      "address add 10.78.0.${host_numbers[$host]}/24 dev eth0" | ip -netns "$host" -batch -
    env -i PATH="$PATH" DOTNET_EnableDiagnostics=0 DOTNET_EnableWriteXorExecute=0 nsenter --net="/run/netns/$host" \
      unshare --mount --uts --ipc --pid --fork --kill-child --mount-proc /run/input/host.sh "$host" \
      </dev/null >"/run/scratch/$host.log" 2>&1 &
    echo $! >"/run/scratch/$host.pid"
  done
  for host; do eventually test -S "/run/hosts/$host/holdfast/agent.sock"; done
}

init_of() { pgrep --parent "$(<"/run/scratch/$1.pid")"; } # HOST

on() { # HOST COMMAND...
  env -u HOLDFAST_RUN -u HOLDFAST_VAULT nsenter --target "$(init_of "$1")" --mount --net --uts --ipc --pid -- "${@:2}"
}

# Compares standard input with a file. The tests report exit code 90 as lost or different data.
same() { diff "$1" - || return 90; } # FILE

query() { # ADDRESS SQL
  PGPASSWORD=$(<database.password) psql -XqAt -v ON_ERROR_STOP=1 -c "$2" \
    "host=$1 dbname=postgres user=holdfast_admin sslmode=verify-ca sslrootcert=database.crt connect_timeout=10"
}

all_nodes_are_up() { [[ $(on a holdfast node list | grep -cE '^[ab] .*\bup\b') == 2 ]]; }

database_replicates() {
  on a holdfast database status orders --json | grep -F '"acceptsWrites":true' | grep -F '"isSynchronous":true'
}

describe_copies() { grep -h copyId hosts/{a,b}/postgresql/holdfast/orders/holdfast_member.json; }

describe_orders() { query "$1" 'select * from orders order by id'; } # ADDRESS

describe_tree_on() { on "$1" bash -c "export LC_ALL=C; $(declare -f describe_tree); describe_tree $2"; } # HOST DIRECTORY

restore_instantly() { # OPTION...
  holdfast restore latest:/run/site/original --tag tree --target /run/site/files/instant --instant --name instant "$@"
}

serve_overlay() {
  holdfast iscsi serve latest --tag image --state /run/site/overlay --name overlay --listen 127.0.0.1 \
    --iqn iqn.2026-01.com.example:overlay </dev/null >/run/scratch/overlay.log 2>&1 &
  eventually grep Serving /run/scratch/overlay.log
}

describe_overlay() {
  qemu-img convert -f raw -O raw "$overlay_lun" /run/scratch/overlay.raw
  sha256sum </run/scratch/overlay.raw
}

sync_folders() { holdfast sync run files/office files/laptop --two-way --keep-days 36500 "$@"; } # OPTION...

describe_endpoint() (cd "$1" && sha256sum ./*) # DIRECTORY

recover() { on "$1" holdfast recover "${@:2}" "${office_vault[@]}"; } # HOST SCENARIO OPTION...

describe_cluster() { # DIRECTORY
  mkdir -p "$1"
  on a holdfast database status orders --json >"$1/database.json"
  on a holdfast job history documents-backup --json >"$1/history.json"
  on a holdfast node show b --json >"$1/node.json"
  on a holdfast settings show --json >"$1/settings.json"
  on a holdfast sync conflicts projects --json >"$1/conflicts.json"
}

describe_plan() { # DIRECTORY
  mkdir -p "$1"
  recover appliance storage --volumes data/disk --dry-run --json >"$1/storage.json"
}

describe_manifest() { recover appliance runbook | grep -oE '10\.77\.0\.1[12]|UUID [0-9a-f-]{36}' | sort -u; }
