roles:
  ticker:
    preferred-owners: [alpha]
    failback: window 02:00-04:00
    restarts: 5 in 10m
    failovers: 2 in 2h
    quarantine: 20m
    priority: 7
    weight: 3
    resources:
      main:
        type: process
        command: [/bin/sleep, infinity]
        user: root
        directory: /run
        environment: { GREETING: "grüß dich" }
        stop-signal: INT
        start-timeout: 90s
        probes:
          - { command: [/bin/true], interval: 30s, timeout: 1m, threshold: 5 }
  everywhere:
    mode: everywhere
    desired: offline
    resources:
      setup: { type: script, online: [/bin/true], offline: [/bin/true], check: [/bin/true], user: root }
  shop:
    desired: offline
    possible-owners: [alpha]
    affinity: [prefer ticker]
    start-tier: 2
    resources:
      data: { type: disk, device: /run/site/shop.img, target: /run/site/shop, fence: lease }
      address: { type: ip-address, address: 192.0.2.10/24, interface: lo }
      name: { type: network-name, name: shop.example.org, depends-on: [address] }
      settings: { type: files, files: { /run/site/shop.conf: "port = 80\n" }, mode: "0640" }
      share: { type: file-share, protocol: nfs, path: /run/site/shop/share, clients: [192.0.2.0/24], depends-on: [data, address] }
      vaults: { type: vault-server, path: /run/site/shop/vaults, quota: 500G, append-only: "yes", critical: false, depends-on: [data, address] }
      web:
        type: process
        command: [/bin/sleep, infinity]
        user: root
        depends-on: [data, address, settings]
        probes:
          - { tcp: "127.0.0.1:8080", for: readiness }
          - { http: "http://127.0.0.1:8080/health", for: liveness, interval: 250ms }
---
kind: Calendar
name: holidays
days: [2026-12-24..2027-01-02, 05-01, last friday of month]
except: [2026-12-28]
---
kind: Job
name: files
run: backup
user: root
vault: /run/site/vault
password-file: /run/site/password
paths: [/run/site/documents]
exclude: ["*.tmp"]
tags: [by-job]
---
kind: Job
name: failing
run: command
user: root
command: [/bin/false]
---
kind: Job
name: nightly
run: command
user: root
command: [/bin/true]
schedule: "0 2 * * *"
zone: Europe/Berlin
days: [mon-fri]
not-on: [calendar holidays]
window: ["mon-fri 22:00-06:00", "sat,sun"]
blackout: ["last friday of month 18:00-24:00"]
jitter: 10m
missed: run-within 2h
retries: { transient: "4", permanent: "1", back-off: 2m }
caps: { office: 2, node: 1 }
bandwidth: 10MiB
placement: { required: [alpha] }
---
kind: Job
name: image
run: image
user: root
vault: /run/site/vault
password-file: /run/site/password
path: /run/site/disk.img
full-every: 30d
---
kind: Job
name: database
run: database
user: root
vault: /run/site/vault
password-file: /run/site/password
database: orders
data: /run/site/pgdata
type: differential
placement: { with: shop }
---
kind: Job
name: prune
run: prune
user: root
vault: /run/site/vault
password-file: /run/site/password
keep: { daily: "7", within: 1y6m }
delay: 7d
max-unused: 200M
---
kind: Job
name: check
run: check
user: root
vault: /run/site/vault
password-file: /run/site/password
read: 10%
---
kind: Job
name: proof
run: proof
user: root
vault: /run/site/vault
password-file: /run/site/password
host: files
scratch: /run/scratch
sample: 500M
