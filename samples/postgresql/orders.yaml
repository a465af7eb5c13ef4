# A PostgreSQL database on three nodes, with an address for writes and one for reads.
# See docs/guides/replicated-postgresql.md.
roles:
  orders:
    possible-owners: [a, b, c]
    resources:
      db:
        type: postgresql
        health-port: 8008
        max-lag: 16MiB
        parameters:
          shared_buffers: 1GB
          max_connections: 200
        pg-hba:
          - hostssl all all 10.0.0.0/24 scram-sha-256
      address:
        type: ip-address
        address: 10.0.0.101/24
        depends-on: [db]

  orders-read:
    standby-of: orders
    resources:
      address:
        type: ip-address
        address: 10.0.0.102/24
