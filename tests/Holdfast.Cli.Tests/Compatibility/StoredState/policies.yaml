kind: Policy
name: gold
description: Documents, on demand
user: root
things: [{ tree: /run/site/documents, node: alpha, exclude: ["*.tmp"] }]
vaults: [office]
schedule: on-demand
rpo: 2h
rto: 4h
alert-channels: [hook]
---
kind: Policy
name: silver
suspended: true
user: root
things:
  - { shared-volume: "*" }
  - { image: /run/site/disk.img, node: alpha }
  - { database: orders, with: shop, server: { data: /run/site/pgdata, spool: /run/site/spool } }
vaults: [office, far]
schedule: { when: every 1h, window: ["22:00-06:00"], not-on: [calendar holidays], retries: { transient: "5" }, full-every: 30d }
retention: { keep: { within: 30d }, delay: 7d }
verification: { check: 0 4 * * 6, read: 10%, proof: 0 5 * * 6, scratch: /run/scratch, max-age: 14d }
