# An example configuration. Replace the targets, and put the three files that it names beside it.
rule_files: [prometheus-rules.yml]

scrape_configs:
  - job_name: holdfast
    scrape_interval: 30s
    scheme: https
    tls_config:
      ca_file: holdfast-ca.pem
    authorization:
      # A viewer token that is limited to the metrics area.
      credentials_file: holdfast.token
    static_configs:
      # The console's virtual address, or several nodes.
      - targets: [node-a.example.org:7400, node-b.example.org:7400]
