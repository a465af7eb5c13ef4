# shellcheck shell=bash
# Podman containers whose root file system has this machine's /usr. All of Podman's state is in the working directory.
mkdir -p root/{usr,etc,opt,tmp} volume/{data,spool}
chmod 1777 root/tmp
chmod 755 .
for name in bin sbin lib lib64; do ln -s "usr/$name" "root/$name"; done
printf '%s\n' root:x:0:0::/:/bin/sh postgres:x:4242:4242::/tmp:/bin/sh >root/etc/passwd
chown -R 4242:4242 volume
export HOLDFAST_VAULT=$PWD/vault HOLDFAST_PASSWORD=secret

pod() {
  podman --root "$PWD/pod/root" --runroot "$PWD/pod/run" --tmpdir "$PWD/pod/tmp" --storage-driver vfs \
    --network-config-dir "$PWD/pod/net" --runtime runc --cgroup-manager cgroupfs --events-backend none "$@"
}

# start COMMAND [PODMAN_OPTION...]
start() {
  pod run --detach --name shop --network none --user 4242:4242 --timeout 600 \
    --ulimit nofile=1024 --ulimit nproc=1024 --volume /usr:/usr:ro --volume "$PWD/volume:/volume" \
    "${@:2}" --rootfs "$PWD/root" sh -ec "$1"
}

stop() { pod rm --all --force --time 0; }
trap stop EXIT

eventually() {
  for _ in $(seq 120); do
    "$@" && return
    sleep 1
  done
  pod logs shop
  return 1
}

# The namespaces that the leash gives a job.
as_job() { unshare --mount --propagation slave --pid --fork --mount-proc -- "$@"; }
