# Each series turns bad after 70 minutes. Its alert is silent until the delay has passed, and then fires.
rule_files: [../../../packaging/monitoring/prometheus-rules.yml]
tests:
  - interval: 1m
    input_series:
      - series: holdfast_store_ok{job="holdfast",instance="a"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastNoQuorum, eval_time: 70m, exp_alerts: [] }
      - alertname: HoldfastNoQuorum
        eval_time: 71m
        exp_alerts:
          - exp_labels: { job: holdfast, severity: critical }
            exp_annotations:
              summary: The cluster has no quorum.
              description: Run 'holdfast cluster status' on each node.

  - interval: 1m
    input_series:
      - series: holdfast_node_up{job="holdfast",node="b",instance="a"}
        values: 1x69 0x70
      # Two scraped nodes raise one alert.
      - series: holdfast_node_up{job="holdfast",node="b",instance="c"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastNodeDown, eval_time: 71m, exp_alerts: [] }
      - alertname: HoldfastNodeDown
        eval_time: 72m
        exp_alerts:
          - exp_labels: { job: holdfast, node: b, severity: warning }
            exp_annotations:
              summary: Node b is down.
              description: Run 'holdfast cluster status'.

  - interval: 1m
    input_series:
      - series: holdfast_role_failed{job="holdfast",role="web",instance="a"}
        values: 0x69 1x70
    alert_rule_test:
      - { alertname: HoldfastRoleFailed, eval_time: 71m, exp_alerts: [] }
      - alertname: HoldfastRoleFailed
        eval_time: 72m
        exp_alerts:
          - exp_labels: { job: holdfast, role: web, severity: critical }
            exp_annotations:
              summary: Role web has failed.
              description: Run 'holdfast role explain web'.

  - interval: 1m
    input_series:
      # A database that was stopped on purpose raises nothing.
      - series: holdfast_postgresql_health{job="holdfast",database="old",health="stopped"}
        values: 1x140
      - series: holdfast_postgresql_accepts_writes{job="holdfast",database="old"}
        values: 0x140
      - series: holdfast_postgresql_accepts_writes{job="holdfast",database="orders",instance="a"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastPostgresNotWritable, eval_time: 71m, exp_alerts: [] }
      - alertname: HoldfastPostgresNotWritable
        eval_time: 72m
        exp_alerts:
          - exp_labels: { job: holdfast, database: orders, severity: critical }
            exp_annotations:
              summary: Database orders accepts no writes.
              description: Run 'holdfast role explain orders'.

  - interval: 1m
    input_series:
      # A database that was stopped on purpose raises nothing.
      - series: holdfast_postgresql_health{job="holdfast",database="old",health="stopped"}
        values: 1x140
      - series: holdfast_postgresql_can_fail_over{job="holdfast",database="old"}
        values: 0x140
      - series: holdfast_postgresql_can_fail_over{job="holdfast",database="orders",instance="a"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastPostgresCannotFailOver, eval_time: 79m, exp_alerts: [] }
      - alertname: HoldfastPostgresCannotFailOver
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: holdfast, database: orders, severity: warning }
            exp_annotations:
              summary: Database orders cannot fail over.
              description: Run 'holdfast role explain orders'.

  - interval: 1m
    input_series:
      - series: holdfast_thing_rpo_met{job="holdfast",thing="role:web",policy="gold",instance="a"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastRpoMissed, eval_time: 74m, exp_alerts: [] }
      - alertname: HoldfastRpoMissed
        eval_time: 75m
        exp_alerts:
          - exp_labels: { job: holdfast, thing: "role:web", policy: gold, severity: critical }
            exp_annotations:
              summary: role:web misses the RPO of policy gold.
              description: Run 'holdfast policy status'.

  - interval: 1m
    input_series:
      - series: holdfast_job_last_run_success{job="holdfast",name="nightly",instance="a"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastJobFailed, eval_time: 70m, exp_alerts: [] }
      - alertname: HoldfastJobFailed
        eval_time: 71m
        exp_alerts:
          - exp_labels: { job: holdfast, name: nightly, severity: warning }
            exp_annotations:
              summary: The last run of job nightly failed, was incomplete or was missed.
              description: Run 'holdfast job show nightly'.

  - interval: 1m
    input_series:
      - series: holdfast_coverage_open_gaps{job="holdfast",instance="a"}
        values: 0x69 1x70
    alert_rule_test:
      - { alertname: HoldfastCoverageGap, eval_time: 99m, exp_alerts: [] }
      - alertname: HoldfastCoverageGap
        eval_time: 100m
        exp_alerts:
          - exp_labels: { job: holdfast, severity: warning }
            exp_annotations:
              summary: Backup coverage has open gaps.
              description: Run 'holdfast coverage', then close or accept each gap.

  - interval: 1m
    input_series:
      - series: holdfast_coverage_known{job="holdfast",instance="a"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastCoverageUnknown, eval_time: 84m, exp_alerts: [] }
      - alertname: HoldfastCoverageUnknown
        eval_time: 85m
        exp_alerts:
          - exp_labels: { job: holdfast, severity: warning }
            exp_annotations:
              summary: Backup coverage cannot be evaluated.
              description: Run 'holdfast coverage' to see why.

  - interval: 1m
    input_series:
      - series: holdfast_vault_reachable{job="holdfast",vault="office",instance="a"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastVaultUnreachable, eval_time: 74m, exp_alerts: [] }
      - alertname: HoldfastVaultUnreachable
        eval_time: 75m
        exp_alerts:
          - exp_labels: { job: holdfast, vault: office, severity: critical }
            exp_annotations:
              summary: Vault office is unreachable.
              description: Check its disk, mount or server.

  - interval: 1m
    input_series:
      - series: holdfast_vault_time_until_full_seconds{job="holdfast",vault="office",instance="a"}
        values: 2592000x69 2505600x70
    alert_rule_test:
      - { alertname: HoldfastVaultFillingUp, eval_time: 129m, exp_alerts: [] }
      - alertname: HoldfastVaultFillingUp
        eval_time: 130m
        exp_alerts:
          - exp_labels: { job: holdfast, vault: office, severity: warning }
            exp_annotations:
              summary: Vault office will be full within 30 days.
              description: Add space or shorten the retention.

  - interval: 1m
    input_series:
      - series: holdfast_vault_time_until_full_seconds{job="holdfast",vault="office",instance="a"}
        values: 259200x69 172800x70
    alert_rule_test:
      - { alertname: HoldfastVaultAlmostFull, eval_time: 74m, exp_alerts: [] }
      - alertname: HoldfastVaultAlmostFull
        eval_time: 75m
        exp_alerts:
          - exp_labels: { job: holdfast, vault: office, severity: critical }
            exp_annotations:
              summary: Vault office is full, or will be within 3 days.
              description: Add space or prune the vault.

  - interval: 1m
    input_series:
      - series: holdfast_fleet_server_up{job="holdfast",instance="a"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastFleetServerDown, eval_time: 74m, exp_alerts: [] }
      - alertname: HoldfastFleetServerDown
        eval_time: 75m
        exp_alerts:
          - exp_labels: { job: holdfast, severity: critical }
            exp_annotations:
              summary: The fleet server does not answer.
              description: Run 'holdfast cluster status'.

  - interval: 1m
    input_series:
      - series: holdfast_fleet_rpo_met{job="holdfast",machine="laptop",instance="a"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastFleetRpoMissed, eval_time: 99m, exp_alerts: [] }
      - alertname: HoldfastFleetRpoMissed
        eval_time: 100m
        exp_alerts:
          - exp_labels: { job: holdfast, machine: laptop, severity: warning }
            exp_annotations:
              summary: Fleet machine laptop misses its RPO.
              description: Run 'holdfast fleet show laptop'.

  - interval: 1m
    input_series:
      - series: holdfast_sync_held{job="holdfast",sync="projects",instance="a"}
        values: 0x69 1x70
    alert_rule_test:
      - { alertname: HoldfastSyncHeld, eval_time: 70m, exp_alerts: [] }
      - alertname: HoldfastSyncHeld
        eval_time: 71m
        exp_alerts:
          - exp_labels: { job: holdfast, sync: projects, severity: critical }
            exp_annotations:
              summary: Sync projects holds back a mass change.
              description: Review the held changes in the console.

  - interval: 1m
    input_series:
      - series: up{job="holdfast",instance="a"}
        values: 1x69 0x70
      # One unreachable node is no outage.
      - series: up{job="holdfast",instance="b"}
        values: 0x140
    alert_rule_test:
      - { alertname: HoldfastDown, eval_time: 71m, exp_alerts: [] }
      - alertname: HoldfastDown
        eval_time: 72m
        exp_alerts:
          - exp_labels: { job: holdfast, severity: critical }
            exp_annotations:
              summary: No node serves the metrics, so the other alerts cannot fire.
              description: Check the management role, and whether the scrape token has expired.

  - interval: 1m
    input_series:
      - series: holdfast_alerts{job="holdfast",severity="critical",state="open",instance="a"}
        values: 0x69 1x70
    alert_rule_test:
      - { alertname: HoldfastCriticalAlertOpen, eval_time: 84m, exp_alerts: [] }
      - alertname: HoldfastCriticalAlertOpen
        eval_time: 85m
        exp_alerts:
          - exp_labels: { job: holdfast, severity: critical }
            exp_annotations:
              summary: A critical alert in Holdfast has not been acknowledged.
              description: Run 'holdfast alert list'.

  - interval: 1m
    input_series:
      - series: holdfast_database_up{job="holdfast",instance="a"}
        values: 1x69 0x70
    alert_rule_test:
      - { alertname: HoldfastHistoryDown, eval_time: 74m, exp_alerts: [] }
      - alertname: HoldfastHistoryDown
        eval_time: 75m
        exp_alerts:
          - exp_labels: { job: holdfast, severity: warning }
            exp_annotations:
              summary: The history database is unavailable.
              description: Run 'holdfast history status'.

  - interval: 1m
    input_series:
      - series: holdfast_alert_rules_undeliverable{job="holdfast",instance="a"}
        values: 0x69 1x70
    alert_rule_test:
      - { alertname: HoldfastAlertsUndeliverable, eval_time: 84m, exp_alerts: [] }
      - alertname: HoldfastAlertsUndeliverable
        eval_time: 85m
        exp_alerts:
          - exp_labels: { job: holdfast, severity: warning }
            exp_annotations:
              summary: Alert rules in Holdfast have no working channel.
              description: Run 'holdfast alert channel list'.

  - interval: 1m
    input_series:
      - series: holdfast_report_failing{job="holdfast",report="morning",instance="a"}
        values: 0x69 1x70
    alert_rule_test:
      - { alertname: HoldfastReportFailing, eval_time: 84m, exp_alerts: [] }
      - alertname: HoldfastReportFailing
        eval_time: 85m
        exp_alerts:
          - exp_labels: { job: holdfast, report: morning, severity: warning }
            exp_annotations:
              summary: Report morning cannot be delivered.
              description: Run 'holdfast report list'.

  - interval: 1m
    input_series:
      - series: holdfast_alerts_dropped{job="holdfast",instance="a"}
        values: 3x69 4x70
    alert_rule_test:
      - { alertname: HoldfastAlertsDropped, eval_time: 69m, exp_alerts: [] }
      - alertname: HoldfastAlertsDropped
        eval_time: 70m
        exp_alerts:
          - exp_labels: { job: holdfast, severity: warning }
            exp_annotations:
              summary: Holdfast discarded an alert or a notification.
              description: Run 'holdfast alert list' and 'holdfast alert channel list'.
