# The roles of ./demo. Clients reach each one at its virtual IP address.
roles:
  # A small service that responds with its node and epoch. It listens on all addresses, so it does not depend on
  # the virtual IP.
  echo:
    preferred-owners: [a, b, c]
    failback: never
    restarts: 100 in 1h
    resources:
      address: { type: ip-address, address: 10.77.0.101/24 }
      service:
        type: process
        command: [perl, /opt/samples/echo/echo.pl, "7000"]
        user: nobody

  # A database on a shared disk.
  orders:
    preferred-owners: [a, b, c]
    failback: never
    restarts: 100 in 1h
    resources:
      # The lab's disks have no reservations, so the demo relies on self-fencing. See docs/guides/timing-and-fencing.md.
      data: { type: disk, device: /dev/shared/orders, target: /srv/orders, fence: lease }
      address: { type: ip-address, address: 10.77.0.102/24 }
      database:
        type: process
        depends-on: [data, address]
        command: [/usr/lib/postgresql/15/bin/postgres, -D, /srv/orders/postgres, -c, "listen_addresses=*"]
        user: postgres
        stop-signal: INT
        probes:
          - { tcp: "10.77.0.102:5432", interval: 1s }
