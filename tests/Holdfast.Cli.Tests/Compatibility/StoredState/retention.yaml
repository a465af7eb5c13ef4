roles:
  fleet:
    possible-owners: [a]
    resources:
      server: { type: fleet-server, path: /run/site/fleet, address: 10.77.0.11, minimum-retention: 1h }
  orders:
    possible-owners: [a, b]
    resources:
      db: { type: postgresql, on-standby-loss: block, parameters: { shared_buffers: 16MB } }
      address: { type: ip-address, address: 10.77.0.101/24, depends-on: [db] }
  servers:
    possible-owners: [a]
    resources:
      billing:
        type: process
        user: postgres
        command: [/usr/lib/postgresql/15/bin/postgres, -D, /run/site/servers/billing, -k, /tmp, -p, "5433"]
        stop-signal: INT
      ledger:
        type: process
        user: postgres
        command: [/usr/lib/postgresql/15/bin/postgres, -D, /run/site/servers/ledger, -k, /tmp, -p, "5434"]
        stop-signal: INT
      shop:
        type: process
        command:
          - /usr/sbin/mariadbd
          - --no-defaults
          - --datadir=/run/site/servers/shop
          - --socket=/tmp/shop.sock
          - --skip-networking
          - --innodb-log-file-size=4M
          - --innodb-buffer-pool-size=16M
          - --log-bin=binlog
          - --sync-binlog=1
  files:
    possible-owners: [b]
    resources:
      disk: { type: disk, device: /run/site/disks/files-role.img, target: /srv/files, fence: lease }
  records:
    possible-owners: [b]
    resources:
      disk: { type: disk, device: /run/site/disks/records.img, target: /srv/records, fence: lease }
---
kind: Job
name: usb
run: backup
user: root
vault: /run/site/usb
password-file: /run/site/password
paths: [/run/site/documents]
placement: { required: [b] }
