# shellcheck shell=bash
# What generate-protection.sh and its tests share: the nodes a and b, and the fleet machine laptop. It follows site.sh.
# shellcheck disable=SC2034,SC2154 # The variables of site.sh, and those for the callers.
host_numbers+=([laptop]=60)
site_vault=(--vault /run/site/vault --password-file /run/site/password)

install_declarations() { cp "$1"/protection*.yaml /run/input; } # SCRIPTS

console() { # METHOD PATH JSON
  on a curl -sS --fail-with-body -k -X "$1" "https://10.77.0.11:7400/api/v1/$2" \
    -H 'Content-Type: application/json' -d "$3"
}

sign_in_anna() { # [JSON-FIELDS]
  console POST session "{\"name\": \"anna\", \"password\": \"password of anna\"${1:+, $1}}"
}

# RFC 6238, for the next period, which the service accepts too. It accepts each code only once.
next_code() {
  local counter hash
  printf -v counter %016X $((EPOCHSECONDS / 30 + 1))
  hash=$(basenc -d --base16 <<<"$counter" |
    openssl mac -digest SHA1 -macopt "hexkey:$(base32 -d anna.totp | basenc -w0 --base16)" HMAC)
  printf %06d $(((16#${hash:16#${hash: -1} * 2:8} & 0x7fffffff) % 1000000))
}

checksums() { grep -E '^[0-9a-f]{64} '; } # Of the lines of describe_tree.

describe_disk() { # FILE
  local raw
  raw=$(mktemp -p /run/scratch)
  qemu-img convert -U -f qcow2 -O raw "$1" "$raw"
  sha256sum <"$raw"
}

# Closes the current segment, and stores it in the vault.
store_wal() {
  local segment
  segment=$(query 10.77.0.101 'select pg_walfile_name(pg_switch_wal())')
  eventually has_archived "$segment"
  on a holdfast job run orders-wal --wait
}

# Prints the orders of a copy that is restored from the vault.
recover_orders() { # OPTION...
  local copy
  copy=$(mktemp -u /run/site/orders-XXXXXX)
  {
    holdfast database restore orders --target "$copy" "$@"
    start_postgres "$copy"
  } >&2
  describe_database
  as_postgres pg_ctl stop -D "$copy" >&2
}

has_archived() { [[ $(query 10.77.0.101 "select last_archived_wal >= '$1' from pg_stat_archiver") == t ]]; } # SEGMENT

copied_snapshots() { holdfast snapshots --vault offsite/fleet/laptop --json | grep -oE '"id":"[0-9a-f]{64}'; }

has_copies() { [[ $(copied_snapshots | wc -l) == "$1" ]]; } # COUNT

back_up_laptop() {
  eventually on a holdfast fleet backup laptop
  on laptop holdfast fleet run
}

describe_protection() { # DIRECTORY
  mkdir -p "$1"
  on a holdfast fleet show laptop --json >"$1/laptop.json"
  on a holdfast fleet snapshots laptop --json >"$1/laptop-snapshots.json"
  on a holdfast fleet authority show --json >"$1/authority.json"
  on a holdfast console second-factor show --json >"$1/second-factor.json"
  on a holdfast recover key show --json >"$1/recovery-key.json"
  on a holdfast database status orders --json >"$1/database.json"
}
