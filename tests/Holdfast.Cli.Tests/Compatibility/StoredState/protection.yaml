roles:
  fleet:
    possible-owners: [a]
    resources:
      server: { type: fleet-server, path: /run/site/fleet, address: 10.77.0.11, minimum-retention: 3650d }
  orders:
    possible-owners: [a, b]
    resources:
      db:
        type: postgresql
        on-standby-loss: block
        write-timeout: 2m
        parameters: { shared_buffers: 16MB }
      address: { type: ip-address, address: 10.77.0.101/24, depends-on: [db] }
  documents:
    desired: offline
    possible-owners: [a]
    resources:
      disk: { type: disk, device: /run/site/disks/documents.img, target: /srv/documents, fence: lease }
  guest:
    possible-owners: [a]
    resources:
      vm:
        type: virtual-machine
        disks: /run/site/guest/disk.qcow2
        disk-bus: virtio
        memory: 16M
        cpus: 1
        accel: tcg
        migration: restart
        stop-timeout: 1s
---
kind: Job
name: guest-backup
run: backup
user: root
vault: /run/site/vault
password-file: /run/site/password
paths: [/run/site/guest]
consistency: crash
placement: { with: guest }
---
kind: Job
name: orders-base
run: database
user: root
role: orders
vault: /run/site/vault
password-file: /run/site/password
---
kind: Job
name: orders-wal
run: database
type: log
user: root
role: orders
vault: /run/site/vault
password-file: /run/site/password
