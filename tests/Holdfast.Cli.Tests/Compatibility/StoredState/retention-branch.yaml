kind: Policy
name: branch
user: root
items:
  - { shared-volume: invoices/disk }
  - { directory: /run/site/branch/letters, node: branch }
  - { cluster: "*" }
vaults: [branch]
schedule: on-demand
retention: { keep: { last: 2 }, when: on-demand }
verification: { check: off }
