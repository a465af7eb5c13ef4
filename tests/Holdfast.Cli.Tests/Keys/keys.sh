# shellcheck shell=bash
# What the tests of this directory share. A script of ArchiveSandbox sources it.
# shellcheck disable=SC2034,SC2154 # The variables of site.sh.
host_numbers+=([c]=13 [d]=14 [e]=15)

# refused TEXT COMMAND...
refused() {
  local output
  if output=$(set +x; "${@:2}" 2>&1) || [[ $output != *"$1"* ]]; then
    echo "expected a refusal with '$1': $output"
    return 1
  fi
}

# says TEXT COMMAND...
says() { [[ $(set +x; "${@:2}" 2>&1) == *"$1"* ]]; }

absent() { if grep -aF "$@"; then return 90; fi; } # GREP-ARGUMENT...

join() { on "$1" holdfast node join --address "10.77.0.${host_numbers[$1]}" --token "$(on c holdfast cluster token --json | jq -r .token)"; }

cut_power() { # HOST
  local init
  init=$(init_of "$1")
  kill -KILL "$init"
  eventually test ! -e "/proc/$init/ns/net"
  ip link delete "to-$1"
  ip netns delete "$1"
  rm -r "/run/hosts/$1/holdfast"
}

# Prints a line of a PEM file that no other key has.
secret_line() { grep -A2 -F 'PRIVATE KEY-----' "$1" | sed -n 3p; }

# Prints every file of every snapshot, as restic reads it with the password alone, and each manifest's Base64 decoded.
read_vault() { # DIRECTORY
  local restic=(restic --no-cache --repo "$1" --password-file password) id path text
  "${restic[@]}" snapshots --json | jq -r '.[] | "\(.id) \(.paths[0])"' | while read -r id path; do
    "${restic[@]}" dump "$id" /
    [[ $path == */manifest.json ]] || continue
    "${restic[@]}" dump "$id" "$path" | jq -r '.. | strings | select(length > 40)' | while read -r text; do
      base64 --decode <<<"$text" 2>/dev/null || true
    done
  done
}

create_authority() {
  local new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 400)
  "${new[@]}" -subj /CN=root -keyout root.key -out root.crt
  "${new[@]}" -subj /CN=middle -keyout middle.key -out middle.crt -CA root.crt -CAkey root.key
}

issue() { # NAME
  openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj "/CN=$1" -keyout "$1.key" -out "$1.crt" -CA middle.crt \
    -CAkey middle.key -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:console.example.org
  cat middle.crt >>"$1.crt"
}

set_certificate() { on c holdfast cluster certificate set "/run/site/$1.crt" --key "/run/site/$1.key" "${@:2}"; } # NAME OPTION...

# serves HOST NAME: a client that trusts only the root gets that certificate, and its chain.
serves() {
  openssl s_client -connect "10.77.0.${host_numbers[$1]}:7400" -servername console.example.org -CAfile root.crt \
    -verify_hostname console.example.org -verify_return_error </dev/null 2>&1 | grep -E "^subject=CN ?= ?$2\$"
}

# Connects by address, and trusts only the cluster's CA.
pinned() { curl -sSf --noproxy '*' --cacert hosts/c/holdfast/trust/ca.crt "https://10.77.0.${host_numbers[$1]}:7400/health"; } # HOST
