# Alert rules for Prometheus. The nodes of one cluster are the targets of one job, whose name begins with "rustydb".
# tests/cluster/alerts_test.sh causes the condition of each rule on real nodes.
groups:
  - name: rustydb-availability
    rules:
      - alert: RustyDBNodeDown
        expr: up{job=~"rustydb.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          description: Start the node, or read logs/rustydb.log for why it has ended.
      - alert: RustyDBNodeRestarting
        expr: resets(rustydb_uptime_seconds[10m]) > 3
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in 10 minutes."
          description: logs/rustydb.log says why it ends. v$refused_statements lists statements that have crashed it.
      - alert: RustyDBNoPrimary
        expr: max by (job) (rustydb_cluster_has_primary) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no primary and takes no writes."
          description: Start a majority of the voters. rusty-db-cluster --status names those that are missing.
      - alert: RustyDBMemberUnhealthy
        expr: max by (job) (rustydb_cluster_unhealthy_members) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} members of {{ $labels.job }} are unreachable or damaged."
          description: rusty-db-cluster --status names the member and what to do.
      - alert: RustyDBTrouble
        expr: max by (job, member, trouble) (max_over_time(rustydb_member_trouble[1m]))
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} of {{ $labels.job }}: {{ $labels.trouble }}."
          description: rusty-db-cluster status says what to do.
      - alert: RustyDBReplicationLag
        expr: max by (job) (rustydb_replication_reached_lag_seconds) > 3
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A standby of {{ $labels.job }} is {{ $value | humanizeDuration }} behind."
          description: v$replication_status names it. Look at its disk and its network.
      - alert: RustyDBFrequentElections
        expr: sum by (job) (increase(rustydb_elections_won_total[15m])) > 3.5
        labels: {severity: warning}
        annotations:
          summary: "The primary of {{ $labels.job }} has changed more than three times in 15 minutes."
          description: v$cluster_history has the reason of each change.

  - name: rustydb-data
    rules:
      - alert: RustyDBStateHashDiffers
        expr: max by (job) (rustydb_state_hash_alarms) > 0
        labels: {severity: critical}
        annotations:
          summary: "Members of {{ $labels.job }} have different rows."
          description: v$cluster_nodes.alarm names the member. See docs/ops/damage.md.
      - alert: RustyDBLogLost
        expr: max by (job) (rustydb_lost_log_alarms) > 0
        labels: {severity: critical}
        annotations:
          summary: "A member of {{ $labels.job }} has lost log, and commits may be missing."
          description: v$cluster_nodes.alarm names the member. Replace no node before you have read docs/ops/damage.md.
      - alert: RustyDBDiskFilling
        expr: rustydb_disk_usage_percent > 80
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is {{ $value | humanize }} % full."
          description: v$tablespace_usage names the volume. For the data directory, v$capacity_forecast says how many days are left.
      - alert: RustyDBDiskFull
        expr: rustydb_disk_refuses_growth == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses new rows, because its disk is nearly full."
          description: Enlarge the disk, or drop or truncate tables.
      - alert: RustyDBCheckpointFailing
        expr: rustydb_checkpoint_failing == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write a checkpoint, so its log grows."
          description: logs/rustydb.log has the reason.
      - alert: RustyDBNoRecentBackup
        expr: count by (job) (rustydb_info) unless min by (job) (rustydb_last_backup_age_seconds) < 25 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has no backup of the last 25 hours."
          description: v$backup_history shows the attempts. Take one with rusty-db-backup.
      - alert: RustyDBArchiveFailing
        expr: rustydb_archive_failures > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The archive command of {{ $labels.instance }} fails, so its log grows."
          description: See v$archive_status and logs/rustydb.log.

  - name: rustydb-clients
    rules:
      - alert: RustyDBConnectionsNearLimit
        expr: rustydb_active_connections >= 0.9 * rustydb_max_connections
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} connections, which is close to its limit."
          description: Look for idle sessions in v$active_sessions, or raise [server] max_connections.
      - alert: RustyDBLongTransaction
        expr: rustydb_oldest_transaction_seconds > 3600
        labels: {severity: warning}
        annotations:
          summary: "A transaction on {{ $labels.instance }} has been open for {{ $value | humanizeDuration }}."
          description: It keeps its locks and may hold vacuum back. Find it in v$active_sessions.
      - alert: RustyDBBlockedSessions
        expr: rustydb_longest_lock_wait_seconds > 600
        labels: {severity: warning}
        annotations:
          summary: "A session on {{ $labels.instance }} has been waiting for a lock for {{ $value | humanizeDuration }}."
          description: v$lock_waits names who is in their way.
      - alert: RustyDBDeadlocks
        expr: increase(rustydb_deadlocks_total[15m]) > 0
        labels: {severity: info}
        annotations:
          summary: "Statements on {{ $labels.instance }} have failed with a deadlock."
          description: Let the application take its locks in one order.
      - alert: RustyDBSlowRequests
        expr: histogram_quantile(0.99, rate(rustydb_query_duration_seconds_bucket[15m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One request in a hundred on {{ $labels.instance }} takes more than a second."
          description: See logs/slow-query.log and v$lock_waits.
      - alert: RustyDBFailedLogins
        expr: increase(rustydb_failed_logins_total[15m]) > 10
        labels: {severity: warning}
        annotations:
          summary: "More than ten logins at {{ $labels.instance }} have failed in 15 minutes."
          description: v$failed_logins has the users and addresses.
      - alert: RustyDBCertificateExpires
        expr: rustydb_certificate_expiry_seconds < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: Renew it and send SIGHUP. See docs/ops/security.md.
