# Prometheus alert rules for Holdfast. Use one scrape job per cluster, with a name that begins with "holdfast".
# Every node serves the same metrics, so the rules aggregate over instances and fire once per cluster.
groups:
  - name: holdfast-cluster
    rules:
      - alert: HoldfastNoQuorum
        expr: max by (job) (holdfast_store_ok) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The cluster has no quorum.
          description: Run 'holdfast cluster status' on each node.

      - alert: HoldfastNodeDown
        expr: max by (job, node) (holdfast_node_up) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} is down.
          description: Run 'holdfast cluster status'.

      - alert: HoldfastRoleFailed
        expr: max by (job, role) (holdfast_role_failed) == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Role {{ $labels.role }} has failed.
          description: Run 'holdfast role explain {{ $labels.role }}'.

      - alert: HoldfastPostgresNotWritable
        expr: >-
          max by (job, database) (holdfast_postgresql_accepts_writes) == 0
          unless max by (job, database) (holdfast_postgresql_health{health="stopped"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Database {{ $labels.database }} accepts no writes.
          description: Run 'holdfast role explain {{ $labels.database }}'.

      - alert: HoldfastPostgresCannotFailOver
        expr: >-
          max by (job, database) (holdfast_postgresql_can_fail_over) == 0
          unless max by (job, database) (holdfast_postgresql_health{health="stopped"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Database {{ $labels.database }} cannot fail over.
          description: Run 'holdfast role explain {{ $labels.database }}'.

  - name: holdfast-protection
    rules:
      - alert: HoldfastRpoMissed
        expr: max by (job, thing, policy) (holdfast_thing_rpo_met) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.thing }} misses the RPO of policy {{ $labels.policy }}."
          description: Run 'holdfast policy status'.

      - alert: HoldfastJobFailed
        expr: max by (job, name) (holdfast_job_last_run_success) == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The last run of job {{ $labels.name }} failed, was incomplete or was missed.
          description: Run 'holdfast job show {{ $labels.name }}'.

      - alert: HoldfastCoverageGap
        expr: max by (job) (holdfast_coverage_open_gaps) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: Backup coverage has open gaps.
          description: Run 'holdfast coverage', then close or accept each gap.

      - alert: HoldfastCoverageUnknown
        expr: max by (job) (holdfast_coverage_known) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Backup coverage cannot be evaluated.
          description: Run 'holdfast coverage' to see why.

      - alert: HoldfastVaultUnreachable
        expr: max by (job, vault) (holdfast_vault_reachable) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Vault {{ $labels.vault }} is unreachable.
          description: Check its disk, mount or server.

      - alert: HoldfastVaultFillingUp
        expr: min by (job, vault) (holdfast_vault_time_until_full_seconds) < 30 * 86400
        for: 60m
        labels: { severity: warning }
        annotations:
          summary: Vault {{ $labels.vault }} will be full within 30 days.
          description: Add space or shorten the retention.

      - alert: HoldfastVaultAlmostFull
        expr: min by (job, vault) (holdfast_vault_time_until_full_seconds) < 3 * 86400
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Vault {{ $labels.vault }} is full, or will be within 3 days.
          description: Add space or prune the vault.

      - alert: HoldfastFleetServerDown
        expr: max by (job) (holdfast_fleet_server_up) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The fleet server does not answer.
          description: Run 'holdfast cluster status'.

      - alert: HoldfastFleetRpoMissed
        expr: min by (job, machine) (holdfast_fleet_rpo_met) == 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: Fleet machine {{ $labels.machine }} misses its RPO.
          description: Run 'holdfast fleet show {{ $labels.machine }}'.

      - alert: HoldfastSyncHeld
        expr: max by (job, sync) (holdfast_sync_held) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Sync {{ $labels.sync }} holds back a mass change.
          description: Review the held changes in the console.

  - name: holdfast-management
    rules:
      - alert: HoldfastDown
        expr: max by (job) (up{job=~"holdfast.*"}) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No node serves the metrics, so the other alerts cannot fire.
          description: Check the management role, and whether the scrape token has expired.

      - alert: HoldfastCriticalAlertOpen
        expr: max by (job) (holdfast_alerts{severity="critical", state="open"}) > 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: A critical alert in Holdfast has not been acknowledged.
          description: Run 'holdfast alert list'.

      - alert: HoldfastHistoryDown
        expr: max by (job) (holdfast_database_up) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The history database is unavailable.
          description: Run 'holdfast history status'.

      - alert: HoldfastAlertsUndeliverable
        expr: max by (job) (holdfast_alert_rules_undeliverable) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Alert rules in Holdfast have no working channel.
          description: Run 'holdfast alert channel list'.

      - alert: HoldfastAlertsDropped
        expr: max by (job) (delta(holdfast_alerts_dropped[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: Holdfast discarded an alert or a notification.
          description: Run 'holdfast alert list' and 'holdfast alert channel list'.

      - alert: HoldfastReportFailing
        expr: max by (job, report) (holdfast_report_failing) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Report {{ $labels.report }} cannot be delivered.
          description: Run 'holdfast report list'.
