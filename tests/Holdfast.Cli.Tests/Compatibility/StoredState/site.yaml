roles:
  data:
    preferred-owners: [a]
    resources:
      disk: { type: disk, device: /run/site/disks/data.img, fence: lease }
      volume: { type: shared-volume, path: /srv/data, owner-timeout: 3m }
  reader:
    shared-volumes: [data]
    quarantine: until-started
    resources:
      main: { type: process, command: [/bin/sleep, infinity], user: root }
  orders:
    possible-owners: [a, b]
    resources:
      db:
        type: postgresql
        on-standby-loss: block
        max-lag: 32MiB
        health-port: 8008
        parameters: { shared_buffers: 16MB, work_mem: 7MB }
        pg-hba: [hostssl all all 10.77.0.0/24 scram-sha-256]
      address: { type: ip-address, address: 10.77.0.101/24, depends-on: [db] }
  orders-read:
    standby-of: orders
    resources:
      address: { type: ip-address, address: 10.77.0.102/24 }
  documents:
    possible-owners: [a]
    resources:
      disk: { type: disk, device: /run/site/disks/documents.img, target: /srv/documents, fence: lease }
      gate:
        type: script
        depends-on: [disk]
        user: root
        online: [/bin/true]
        offline: [/bin/sh, -c, "while test -e /run/site/gate; do sleep 0.1; done"]
        stop-timeout: 5m
  guest:
    desired: offline
    possible-owners: [b]
    resources:
      vm: { type: virtual-machine, disks: /run/site/disks/guest.img, memory: 64M, accel: tcg, migration: restart }
  browser:
    desired: offline
    possible-owners: [b]
    resources:
      mount:
        type: snapshot-mount
        snapshot: latest
        target: /srv/snapshot
        state: /srv/snapshot-state
        vault: /run/site/vault
        password-file: /run/site/password
      restore:
        type: instant-restore
        snapshot: latest
        target: /srv/instant
        hydration-rate: 50M
        vault: /run/site/vault
        password-file: /run/site/password
---
kind: Sync
name: projects
rule: multi-way
user: root
endpoints:
  east: { node: a, path: /run/site/files/east }
  west: { node: b, path: /run/site/files/west }
exclude: ["*.tmp"]
keep-versions: 3650d
bandwidth: 10M
brake: { max-deletions: 500, max-percent: 75 }
---
kind: Job
name: documents-backup
run: backup
user: root
vault: /run/site/appliance/vaults/office
password-file: /run/site/password
paths: [/srv/documents]
allow-empty: "on"
placement: { with: documents }
---
kind: Job
name: data-backup
run: backup
user: root
vault: /run/site/appliance/vaults/office
password-file: /run/site/password
paths: [/srv/data]
placement: { with: data }
---
kind: Job
name: shop-image
run: image
user: root
vault: /run/site/appliance/vaults/office
password-file: /run/site/password
path: /run/site/disks/shop.img
schedule: on-demand
---
kind: Job
name: manifest
run: manifest
user: root
vault: /run/site/appliance/vaults/office
password-file: /run/site/password
---
kind: Job
name: orders-backup
desired: offline
run: database
user: root
role: orders
vault: /run/site/vault
password-file: /run/site/password
---
kind: Job
name: restore
desired: offline
run: restore
user: root
vault: /run/site/vault
password-file: /run/site/password
snapshot: latest
target: /srv/restored
overwrite: "on"
---
kind: Job
name: export
desired: offline
run: export
user: root
vault: /run/site/vault
password-file: /run/site/password
snapshot: latest
format: qcow2
target: /srv/exported.qcow2
