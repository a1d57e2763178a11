# Prometheus rules for HSMs, and for the servers of AWS's and Vault's clients. Scrape each HSM's address, port 9223, as job "strongroom", and each endpoint's
# address, port 9224, as job "strongroom-servers". Without an endpoint, port 9224 is on the first HSM's address. Then load this file with rule_files.
groups:
  # The names under which CloudWatch shows CloudHSM's metrics, with the cluster and the HSM as labels.
  - name: cloudhsm-names
    rules:
      - record: HsmUnhealthy
        expr: (1 - strongroom_up) * on (job, instance) group_left (cluster, hsm) strongroom_info
      - record: HsmSessionCount
        expr: strongroom_sessions * on (job, instance) group_left (cluster, hsm) strongroom_info
      - record: HsmKeysTokenOccupied
        expr: strongroom_keys * on (job, instance) group_left (cluster, hsm) strongroom_info
      - record: HsmKeysSessionOccupied
        expr: strongroom_session_objects * on (job, instance) group_left (cluster, hsm) strongroom_info
      - record: HsmUsersAvailable
        expr: (strongroom_users_max - strongroom_users) * on (job, instance) group_left (cluster, hsm) strongroom_info
      - record: HsmUsersMax
        expr: strongroom_users_max * on (job, instance) group_left (cluster, hsm) strongroom_info
      - record: HsmSslCtxsOccupied
        expr: strongroom_connections * on (job, instance) group_left (cluster, hsm) strongroom_info

  # The rules of this group and the next ones read single metrics, so most of them also work while a machine's servers are down.
  - name: strongroom-health
    rules:
      - alert: HsmNotReached
        expr: up{job="strongroom"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: The process is down or its host is. `strongroom status` on the host says which.
      - alert: HsmSealed
        expr: strongroom_sealed == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is sealed"
          description: It waits for its passphrase since its last start. `strongroom unseal` on its host asks for it.
      - alert: HsmFailed
        expr: strongroom_failed == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has stopped for good"
          description: Its log says why - a self-test, or a store that is not the one it left.
      - alert: HsmUnhealthy
        expr: strongroom_up == 0 and strongroom_sealed == 0 and strongroom_failed == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} serves no applications"
          description: It has no cluster yet, or its cluster was not initialised.
      - alert: HsmStoreAway
        expr: strongroom_store_away == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't read the cluster's store"
          description: Changes and logins are refused; an HSM that is not the only one of its cluster refuses everything. `strongroom status` on its host says why.
      - alert: EtcdMemberDown
        expr: max by (member) (strongroom_store_member_up) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} of etcd answers no HSM"
          description: Changes go on while most members answer. Start or replace it (docs/operate/etcd.md).
      - alert: HsmBehind
        expr: >
          strongroom_sequence * on (job, instance) group_left (cluster, hsm) strongroom_info
          < on (cluster) group_left () max by (cluster) (strongroom_sequence offset 2m * on (job, instance) group_left (cluster) strongroom_info)
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} lacks changes that other HSMs of {{ $labels.cluster }} had two minutes ago"
          description: Clients leave it for another HSM. `strongroom status` on its host says more.
      - alert: HsmDiskNearlyFull
        expr: strongroom_disk_free_bytes < 1073741824
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Less than 1 GiB is left for the {{ $labels.disk }} of {{ $labels.instance }}"
      - alert: HsmDiskFull
        expr: strongroom_disk_full == 1
        labels: { severity: critical }
        annotations:
          summary: "The disk for the {{ $labels.disk }} of {{ $labels.instance }} is full"
          description: Keys are used and users log in, but new keys and other changes are refused until there is room, and the audit log has only what was set aside.
      - alert: HsmUsersNearlyFull
        expr: strongroom_users_max - strongroom_users < 20
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: room for fewer than 20 more users"
      - alert: HsmSlow
        expr: histogram_quantile(0.99, sum by (le, job, instance) (rate(strongroom_operation_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: one operation in a hundred takes more than 100 ms"

  # HSMs and servers report their limits on connections, handshakes and instances under the same names.
  - name: strongroom-limits
    rules:
      - alert: LimitNearlyReached
        expr: strongroom_limit_used / strongroom_limit_max >= 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of its {{ $labels.limit }} are in use"
          description: At the limit, new ones replace idle ones (docs/operate/monitoring.md).
      - alert: LimitRefusesClients
        expr: increase(strongroom_limit_refusals_total[5m]) > 0
        for: 6m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses clients, because it has too many {{ $labels.limit }}"
          description: None of them is idle (docs/operate/monitoring.md).

  - name: strongroom-logins
    rules:
      - alert: HsmLoginsRefused
        expr: increase(strongroom_logins_total{result="refused"}[10m]) > 20
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: more than 20 refused logins in ten minutes"
          description: "`cloudhsm-cli audit list --operation login --failures --since 15m` says from where."

  - name: strongroom-certificates
    rules:
      - alert: HsmCertificateEnds
        expr: strongroom_certificate_expiry_timestamp_seconds - time() < 90 * 86400
        labels: { severity: info }
        annotations: &ends
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
      - alert: HsmCertificateEndsSoon
        expr: strongroom_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        labels: { severity: warning }
        annotations: *ends
      - alert: HsmCertificateEndsNow
        expr: strongroom_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        labels: { severity: critical }
        annotations: *ends

  - name: strongroom-kms
    rules:
      - alert: KmsServerLagging
        expr: max by (server) (strongroom_kms_server_lag_seconds) > 3600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The KMS server {{ $labels.server }} keeps the HSMs from destroying old keys"
          description: "Start it. If it is lost, run `strongroom kms server delete {{ $labels.server }}`."

  - name: strongroom-backups
    rules:
      - alert: HsmBackupMissed
        expr: time() - max by (cluster) (strongroom_last_backup_timestamp_seconds * on (job, instance) group_left (cluster) strongroom_info) > 30 * 3600
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }} has had no backup for {{ $value | humanizeDuration }}"
      - alert: BackupFailing
        expr: strongroom_backup_failing == 1
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: backups of {{ $labels.cluster }} are overdue, do not reach their store, or lack the KMS"
          description: "`strongroom status` on the host says why, and what to do."

  - name: strongroom-audit
    rules:
      - alert: AuditLogFilling
        expr: strongroom_audit_used_bytes / strongroom_audit_capacity_bytes > 0.8
        labels: { severity: warning }
        annotations: &room
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the audit log's room is taken"
          description: Export it and set audit.keepDays, or give it more room, before keys can't be used any more (docs/operate/audit.md).
      - alert: AuditLogNearlyFull
        expr: strongroom_audit_used_bytes / strongroom_audit_capacity_bytes > 0.95
        labels: { severity: critical }
        annotations: *room
      - alert: AuditLogStopped
        expr: strongroom_audit_full == 1 or strongroom_audit_failing == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't write its audit log"
          description: By default no key is used until it can.
      - alert: AuditUnlogged
        expr: increase(strongroom_audit_unlogged_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: keys were used without a record"
      - alert: AuditHeadNotKept
        # A busy HSM always has events after the last head. So the rule asks whether that head covers the events of five minutes ago.
        expr: strongroom_audit_events_total - strongroom_audit_unkept_events < strongroom_audit_events_total offset 5m
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: the cluster's store does not keep the audit log's heads"
      - alert: AuditForwardingBehind
        expr: min_over_time(strongroom_audit_forward_lag_events[10m]) > 1000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} events were not forwarded to {{ $labels.receiver }} yet"

  - name: strongroom-servers
    rules:
      - alert: ServersNotReached
        expr: up{job="strongroom-servers"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The servers at {{ $labels.instance }} do not answer"
          description: AWS, Vault and KMIP clients can't use their keys. `strongroom status` on the host says why.
      - alert: ServerNotWorking
        expr: strongroom_server_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: the server {{ $labels.server }} can't do its work"
          description: "`strongroom status` on the host says why."
      - alert: KeyStoreNotWorking
        expr: strongroom_key_stores_failing > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: keys of {{ $value }} custom key stores can't be used"
          description: "`strongroom status` on the host names them, with the reason."
      - alert: CallsFail
        expr: >
          sum by (job, instance, api) (rate(strongroom_calls_total{result="failed"}[5m]))
          / sum by (job, instance, api) (rate(strongroom_calls_total[5m])) > 0.01
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the calls to {{ $labels.api }} fail by the server's fault"
          description: strongroom_call_errors_total has the codes, and `strongroom logs --hsm servers` the causes.
      - alert: CallsSlow
        expr: histogram_quantile(0.99, sum by (le, job, instance, api) (rate(strongroom_call_seconds_bucket[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: one call to {{ $labels.api }} in a hundred takes more than a second"
      - alert: KeyStoreProxySlow
        expr: histogram_quantile(0.99, sum by (le, job, instance) (rate(strongroom_call_seconds_bucket{api="xks"}[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: AWS KMS gives up one in a hundred requests to the external key store proxy"
          description: It waits 250 ms for each answer.

  # Each fault and warning of `strongroom status` raises an alert. Its label `alert` names the rule above that usually does. If that rule is neither pending
  # nor firing for that machine, one of these two fires. Several machines can report one finding, so the label `of` names the machine that has it.
  - name: strongroom-findings
    rules:
      - record: strongroom:other_alerts
        expr: >
          label_replace(label_replace(
            count by (alertname, machine, instance) (ALERTS{alertname!~"Strongroom(Fault|Warning)"}),
          "alert", "$1", "alertname", "(.*)"), "of", "$1", "machine", "(.*)")
      - alert: StrongroomFault
        expr: >
          max without (instance, machine, alert) (
            strongroom_findings{severity="fault"}
            unless on (alert, of) strongroom:other_alerts
            unless on (alert, instance) strongroom:other_alerts
          )
        for: 5m
        labels: { severity: critical }
        annotations: &finding
          summary: "{{ $labels.code }}{{ with $labels.of }} on {{ . }}{{ end }}"
          description: "`strongroom status` prints the cause and the next step (docs/reference/findings.md)."
      - alert: StrongroomWarning
        expr: >
          max without (instance, machine, alert) (
            strongroom_findings{severity="warning"}
            unless on (alert, of) strongroom:other_alerts
            unless on (alert, instance) strongroom:other_alerts
          )
        for: 15m
        labels: { severity: warning }
        annotations: *finding
