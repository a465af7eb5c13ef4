roles:
  web:
    resources:
      address: { type: ip-address, address: 10.0.0.100/24 }
      service:
        type: service
        service: nginx.service
        depends-on: [address]
        probes:
          - tcp: "127.0.0.1:80"
