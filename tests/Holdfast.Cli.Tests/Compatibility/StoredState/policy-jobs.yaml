roles:
  files:
    possible-owners: [b]
    resources:
      disk: { type: disk, device: /run/site/disks/files-role.img, target: /srv/files, fence: lease }
---
# Nothing has a schedule, so that only a test changes the vaults.
kind: Policy
name: plain
user: root
items:
  - { directory: /run/site/documents, node: a, iexclude: ["*.ISO"], exclude-caches: on }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: delayed
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 2 }, delay: 3d, when: on-demand }
verification: { check: off }
---
kind: Policy
name: copied
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
copies:
  - { vault: offsite, schedule: on-demand, retention: { keep: { last: 2 }, when: on-demand } }
schedule: on-demand
retention: { keep: { last: 3 }, delay: 3d, when: on-demand }
verification: { check: off }
---
kind: Policy
name: gap
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
schedule: on-demand
retention: { keep: { within: 3d }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: zoned
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
schedule: { when: on-demand, zone: Pacific/Auckland }
retention: { keep: { daily: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: edited
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 1 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: paused
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 1 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: first-name
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 4 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: misdirected
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [usb]
schedule: on-demand
retention: { keep: { last: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: following
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [usb]
schedule: on-demand
retention: { keep: { last: 2 }, when: on-demand }
verification: { check: off }
---
kind: Policy
name: forked
user: root
items:
  - { shared-volume: files/disk }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 3 }, when: on-demand }
verification: { check: off }
