# shellcheck shell=bash
# Samba and Ganesha on the test VM's loopback, and the kernel's clients. A share serves /srv/NAME, and is mounted at
# /mnt/NAME. Each test sources this file, and the first one starts the servers.
set -euxo pipefail
state=/run/shares

eventually() {
  local deadline=$((SECONDS + 240))
  until "$@" 2>/dev/null; do
    ((SECONDS < deadline)) || return 1
    sleep 2
  done
}
fails() { ! "$@"; }
listens() { [[ $(ss -Hltn "sport = $1") ]]; }

# sync_run EXIT-CODE ARGUMENT... leaves the output in the file 'said'.
sync_run() {
  local code=0
  "$HOLDFAST" sync run "${@:2}" &>said || code=$?
  cat said
  ((code == $1))
}
files() { (cd "$1" && find . -name .holdfast -prune -o -type f -print0 | sort -z | xargs -0 md5sum); }
same_files() { diff <(files "$1") <(files "$2"); }

# acl SHARE PATH [OPTION...] shows or changes an ACL through Samba's own client.
acl() { smbcacls --numeric --configfile $state/smb.conf --user root%secret "//127.0.0.1/$1" "${@:2}"; }
# only_for USER SHARE PATH blocks inheritance, and admits one user.
only_for() { acl "$2" "$3" --set "ACL:$(sid "$1"):ALLOWED/OI|CI/FULL" && acl "$2" "$3" --inherit copy; }
sid() { pdbedit --configfile $state/smb.conf --list --verbose --user "$1" | sed -n 's/^User SID: *//p'; }

serve() {
  setsid "${@:2}" </dev/null &>>"$state/$1.log" &
  echo $! >"$state/$1.group"
  disown
}
start_smb() {
  serve smb smbd --foreground --no-process-group --configfile $state/smb.conf
  eventually listens 445
}
start_nfs() {
  serve nfs ganesha.nfsd -F -f $state/ganesha.conf -p $state/ganesha.pid -L $state/ganesha.log
  eventually listens 2049
}
kill_server() { kill -KILL -- "-$(<"$state/$1.group")"; }

mount_smb() { # mount_smb SHARE MOUNT USER [OPTIONS]
  mkdir -p "/mnt/$2"
  mount -t cifs "//127.0.0.1/$1" "/mnt/$2" -o "ip=127.0.0.1,username=$3,password=secret,nosharesock${4:+,$4}"
}
mount_nfs() {
  mkdir -p "/mnt/$1"
  mount -t nfs4 127.0.0.1:/nfs "/mnt/$1" -o "addr=127.0.0.1,clientaddr=127.0.0.1,vers=4.1,nosharecache${2:+,$2}"
}

if [[ ! -d $state ]]; then
  mkdir -p $state /srv /run/samba /run/ganesha
  ln -sfn /proc/self/fd /dev/fd
  ip address add 127.0.0.2/8 dev lo # Without a second address, getaddrinfo refuses Ganesha the first.
  modprobe -a loop ext4 cifs nfsv4 nls_utf8
  truncate -s 500M $state/disk
  mkfs.ext4 -q $state/disk
  mount -o loop $state/disk /srv
  mkdir -m 777 /srv/{one,two,coarse,nfs,local}
  cat >$state/smb.conf <<END
[global]
server role = standalone server
interfaces = 127.0.0.1
bind interfaces only = yes
smb ports = 445
load printers = no
read only = no
vfs objects = acl_xattr
acl_xattr:ignore system acls = yes
[one]
path = /srv/one
[two]
path = /srv/two
[change-only]
path = /srv/two
[coarse]
path = /srv/coarse
dos filetime resolution = yes
END
  cat >$state/ganesha.conf <<END
NFS_CORE_PARAM { Protocols = 4; Bind_addr = 127.0.0.1; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; }
NFSV4 { Grace_Period = 10; Lease_Lifetime = 10; Only_Numeric_Owners = true; RecoveryRoot = "$state"; }
MDCACHE { Dir_Chunk = 0; }
EXPORT {
  Export_Id = 1; Path = /srv/nfs; Pseudo = /nfs; Protocols = 4; Transports = TCP; SecType = sys;
  Access_Type = RW; Squash = None; Attr_Expiration_Time = 0;
  FSAL { Name = VFS; }
}
END
  useradd --no-create-home ann
  useradd --no-create-home bob
  for user in root ann bob; do
    printf 'secret\nsecret\n' | smbpasswd -c $state/smb.conf -s -a $user
  done
  sharesec --configfile $state/smb.conf change-only --replace S-1-1-0:ALLOWED/0/CHANGE
  start_nfs
  start_smb
  for share in one two coarse; do
    acl $share / --set 'ACL:S-1-1-0:ALLOWED/OI|CI/FULL'
    mount_smb $share $share root
  done
  mount_smb two two-as-ann ann
  mount_smb two two-as-bob bob actimeo=0,cache=none
  mount_smb change-only change-only ann
  mount_smb one one-plain root nouser_xattr
  mount_nfs nfs
  mount_nfs nfs-cached actimeo=3600
fi
cd "$(mktemp -d /srv/local/XXXXXX)"
