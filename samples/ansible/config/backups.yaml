# Both vaults are directories on node a, so that the sample needs no other server. For real data, use a location that
# all nodes reach, and keep the copy at another site.
kind: Vault
name: office
location: /srv/vault
node: a
password: { file: office.password }
---
kind: Vault
name: second
location: /srv/second
node: a
password: { file: second.password }
---
kind: Policy
name: site
user: root
items:
  - { directory: /var/www/html, node: a }
vaults: [office]
schedule: every 1h
retention: { keep: { hourly: 24, daily: 7 } }
copies:
  - { vault: second, retention: { keep: { daily: 7, monthly: 12 } } }
