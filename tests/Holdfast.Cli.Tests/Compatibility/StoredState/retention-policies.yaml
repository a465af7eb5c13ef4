# Nothing but the log jobs has a schedule, so that only a test changes the vaults.
kind: Policy
name: directory
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main, offsite]
schedule: on-demand
retention: { keep: { last: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: volume
user: root
items:
  - { volume: /, node: b }
vaults: [main]
schedule: on-demand
retention: { keep: { daily: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: shared-volume
user: root
items:
  - { shared-volume: files/disk }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 2 }, delay: 7d, when: on-demand }
verification: { check: off }
---
kind: Policy
name: image
user: root
items:
  - { image: /run/site/disks/image.img, node: b }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 1, daily: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: node
user: root
items:
  - { node: b, file-systems: [ext3] }
vaults: [main]
schedule: on-demand
retention: { keep: { weekly: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: machine
user: root
items:
  - { machine: b, exclude: [/host] }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: cluster
user: root
items:
  - { cluster: "*" }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: sql-server
user: root
items:
  - { directory: /run/site/staging, node: a, sql-server: { database: erp } }
vaults: [main]
schedule: on-demand
retention: { keep: { within: 5d }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: replicated
user: root
items:
  - { database: orders }
vaults: [main]
schedule: on-demand
retention: { keep: { within: 2d }, when: on-demand }
verification: { check: off }
rpo: 3h
---
kind: Policy
name: postgresql
user: root
items:
  - { database: billing, node: a, server: { data: /run/site/servers/billing, spool: /run/site/servers/spool } }
vaults: [main]
schedule: on-demand
retention: { keep: { within: 2d }, when: on-demand }
verification: { check: off }
rpo: 3h
---
kind: Policy
name: mariadb
user: root
items:
  - { database: shop, node: a, server: { engine: mariadb, data: /run/site/servers/shop, binary-log: on } }
vaults: [main]
schedule: on-demand
retention: { keep: { within: 2d }, when: on-demand }
verification: { check: off }
rpo: 3h
---
kind: Policy
name: archive
user: root
items:
  - { database: ledger, node: a, server: { data: /run/site/servers/ledger } }
vaults: [main]
schedule: on-demand
retention: { keep: { within: 7y }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: daily
user: root
items:
  - { database: ledger, node: a, server: { data: /run/site/servers/ledger } }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: lengthened
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 1 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: stopped
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 1 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: laptops
fleet:
  - { name: documents, label: laptops, paths: [/run/site/documents] }
vaults: [offsite]
schedule: on-demand
retention: { keep: { daily: 2 }, when: on-demand }
verification: { check: off }
