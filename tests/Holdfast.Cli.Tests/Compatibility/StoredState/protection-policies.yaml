kind: Policy
name: branch
fleet:
  - { name: documents, label: laptops, paths: [/srv/documents], exclude: ["*.tmp"] }
vaults: [offsite]
schedule: on-demand
retention: { keep: { last: 10 } }
