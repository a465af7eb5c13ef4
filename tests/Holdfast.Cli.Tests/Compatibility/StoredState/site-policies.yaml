kind: Policy
name: disaster
suspended: true
user: root
items:
  - cluster: "*"
  - { machine: "*", exclude: [/srv/scratch] }
  - { shared-volume: data/disk }
  - { directory: /run/site/files/east, node: a, allow-empty: "on" }
  - { image: /run/site/disks/guest.img, node: b }
vaults: [office]
schedule: every 1h
verification: { verify: 0 5 * * 6, scratch: /srv/scratch, boot: "on", boot-expect: "login:", boot-memory: 512M }
