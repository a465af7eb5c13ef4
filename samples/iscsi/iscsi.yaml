# A fault-tolerant iSCSI target. Initiators log in at the virtual IP address, and reconnect to it after a failover.
# The image, the CHAP secret and the persistent reservations are on the shared disk.
# See docs/guides/start-a-vm.md.
roles:
  san:
    resources:
      disk: { type: disk, device: /dev/disk/by-label/san, target: /srv/san }
      address: { type: ip-address, address: 10.0.0.110/24 }
      target:
        type: iscsi-target
        depends-on: [disk, address]
        iqn: iqn.2026-01.com.example:san
        images: [/srv/san/lun0.img]
        state: /srv/san/state
        chap-user: initiator
        chap-secret-file: /srv/san/chap.secret
        allow-initiators: [iqn.2026-01.com.example:db1, iqn.2026-01.com.example:db2]
