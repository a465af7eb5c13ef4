# An SMB file server on the cluster shared volume "data", with an hourly backup and a mirror on node c.
# The share is open to guests; replace "no-auth" with "users" to restrict it. Before you apply this, create the vault,
# its password file on every node, /srv/data/public (owned by nobody) and, on c, /srv/mirror.
# See docs/guides/shared-volumes.md.
roles:
  files:
    shared-volumes: [data]
    resources:
      address: { type: ip-address, address: 10.0.0.45/24 }
      public:
        type: file-share
        depends-on: [address]
        protocol: smb
        path: /srv/data/public
        state: /srv/data/.samba
        no-auth: yes
---
kind: Job
name: backup-files
run: backup
schedule: every 1h
user: root
placement: { with: data } # The node that has the disk attached.
vault: /mnt/backup/vault
password-file: /etc/holdfast/vault.key
paths: [/srv/data]
---
kind: Sync
name: copy-files
rule: mirror
source: server
user: root
endpoints:
  server: { role: files, path: /srv/data/public }
  mirror: { node: c, path: /srv/mirror }
