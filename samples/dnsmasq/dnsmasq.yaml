# DHCP and DNS on a virtual IP address. The leases are on the cluster shared volume "data", so that they and the
# clients' names survive a failover. Install Debian's dnsmasq-base, which starts no service, on every node.
# See docs/guides/shared-volumes.md.
roles:
  dhcp:
    shared-volumes: [data]
    resources:
      address: { type: ip-address, address: 10.0.0.53/24 }
      dnsmasq:
        type: process
        depends-on: [address]
        user: root # It binds its ports, and then continues as nobody.
        command:
          - /usr/sbin/dnsmasq
          - --keep-in-foreground
          - --conf-file=/dev/null
          - --pid-file=
          - --log-facility=-
          - --bind-interfaces
          - --listen-address=10.0.0.53
          - --domain=lan
          - --local=/lan/
          - --dhcp-authoritative
          - --dhcp-range=10.0.0.120,10.0.0.139,12h
          - --dhcp-option=option:router,10.0.0.1
          - --dhcp-leasefile=/srv/data/dnsmasq.leases
        probes:
          - { tcp: "10.0.0.53:53" }
