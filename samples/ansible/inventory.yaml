holdfast:
  hosts:
    a: { ansible_host: 10.0.0.11 }
    b: { ansible_host: 10.0.0.12 }
    c: { ansible_host: 10.0.0.13 }
  vars:
    ansible_user: root
    holdfast_cluster: office
