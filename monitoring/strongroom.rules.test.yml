# promtool test rules monitoring/strongroom.rules.test.yml
rule_files: [strongroom.rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'strongroom_info{job="strongroom",instance="a",cluster="cluster-x",hsm="hsm-a"}', values: "1x20" }
      - { series: 'strongroom_up{job="strongroom",instance="a"}', values: "0x20" }
      - { series: 'strongroom_sealed{job="strongroom",instance="a"}', values: "1x20" }
      - { series: 'strongroom_failed{job="strongroom",instance="a"}', values: "0x20" }
      - { series: 'strongroom_sessions{job="strongroom",instance="a"}', values: "7x20" }
      - { series: 'strongroom_logins_total{job="strongroom",instance="a",result="refused"}', values: "0+10x20" }
      - { series: 'strongroom_audit_used_bytes{job="strongroom",instance="a"}', values: "70 75 81x20" }
      - { series: 'strongroom_audit_capacity_bytes{job="strongroom",instance="a"}', values: "100x22" }
      - { series: 'strongroom_audit_full{job="strongroom",instance="a"}', values: "0x5 1x16" }
      - { series: 'strongroom_certificate_expiry_timestamp_seconds{job="strongroom",instance="a",certificate="cluster"}', values: "864000x20" }
      - { series: 'strongroom_disk_full{job="strongroom",instance="a",disk="store"}', values: "0x5 1x16" }
      - { series: 'strongroom_disk_full{job="strongroom",instance="a",disk="state"}', values: "0x22" }
      - { series: 'strongroom_store_away{job="strongroom",instance="a"}', values: "0x5 1x16" }
      - { series: 'strongroom_kms_server_lag_seconds{job="strongroom",instance="a",server="kms-dead"}', values: "3600+60x20" }
      - { series: 'strongroom_kms_server_lag_seconds{job="strongroom",instance="a",server="kms-new"}', values: "90000 0x19" }
      - { series: 'strongroom_store_member_up{job="strongroom",instance="a",member="etcd-a",address="10.0.0.1:2379"}', values: "1x5 0x16" }
      - { series: 'strongroom_store_member_up{job="strongroom",instance="b",member="etcd-a",address="10.0.0.1:2379"}', values: "1x22" }
      - { series: 'strongroom_store_member_up{job="strongroom",instance="a",member="etcd-c",address="10.0.0.3:2379"}', values: "1x5 0x16" }
      - { series: 'strongroom_last_backup_timestamp_seconds{job="strongroom",instance="a"}', values: "-180000x20" }
      - { series: 'strongroom_last_backup_timestamp_seconds{job="strongroom",instance="b"}', values: "-180000x9 0x11" }
      - { series: 'strongroom_info{job="strongroom",instance="b",cluster="cluster-x",hsm="hsm-b"}', values: "1x20" }
      - { series: 'strongroom_sequence{job="strongroom",instance="a"}', values: "100+10x5 150x16" }
      - { series: 'strongroom_sequence{job="strongroom",instance="b"}', values: "95+10x20" }
    promql_expr_test:
      - expr: HsmSessionCount
        eval_time: 5m
        exp_samples: [ { labels: 'HsmSessionCount{job="strongroom",instance="a",cluster="cluster-x",hsm="hsm-a"}', value: 7 } ]
      - expr: HsmUnhealthy
        eval_time: 5m
        exp_samples: [ { labels: 'HsmUnhealthy{job="strongroom",instance="a",cluster="cluster-x",hsm="hsm-a"}', value: 1 } ]
    alert_rule_test:
      - alertname: HsmSealed
        eval_time: 3m
      - alertname: HsmSealed
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: strongroom, instance: a, severity: critical }
            exp_annotations:
              summary: a is sealed
              description: It waits for its passphrase since its last start. `strongroom unseal` on its host asks for it.
      - alertname: KmsServerLagging
        eval_time: 15m
        exp_alerts:
          - exp_labels: { server: kms-dead, severity: warning }
            exp_annotations:
              summary: The KMS server kms-dead keeps the HSMs from destroying old keys
              description: Start it. If it is lost, run `strongroom kms server delete kms-dead`.
      - alertname: HsmStoreAway
        eval_time: 5m
      - alertname: HsmStoreAway
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: strongroom, instance: a, severity: critical }
            exp_annotations:
              summary: a can't read the cluster's store
              description: Changes and logins are refused; an HSM that is not the only one of its cluster refuses everything. `strongroom status` on its host says why.
      - alertname: EtcdMemberDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: { member: etcd-c, severity: warning }
            exp_annotations:
              summary: etcd-c of etcd answers no HSM
              description: Changes go on while most members answer. Start or replace it (docs/operate/etcd.md).
      - alertname: HsmBehind
        eval_time: 7m
      - alertname: HsmBehind
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: strongroom, instance: a, cluster: cluster-x, hsm: hsm-a, severity: warning }
            exp_annotations:
              summary: a lacks changes that other HSMs of cluster-x had two minutes ago
              description: Clients leave it for another HSM. `strongroom status` on its host says more.
      - alertname: HsmDiskFull
        eval_time: 5m
      - alertname: HsmDiskFull
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: strongroom, instance: a, disk: store, severity: critical }
            exp_annotations:
              summary: The disk for the store of a is full
              description: Keys are used and users log in, but new keys and other changes are refused until there is room, and the audit log has only what was set aside.
      - alertname: HsmUnhealthy
        eval_time: 15m
      - alertname: HsmLoginsRefused
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: strongroom, instance: a, result: refused, severity: warning }
            exp_annotations:
              summary: "a: more than 20 refused logins in ten minutes"
              description: "`cloudhsm-cli audit list --operation login --failures --since 15m` says from where."
      - alertname: AuditLogFilling
        eval_time: 1m
      - alertname: AuditLogFilling
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: strongroom, instance: a, severity: warning }
            exp_annotations:
              summary: "a: 81% of the audit log's room is taken"
              description: Export it and set audit.keepDays, or give it more room, before keys can't be used any more (docs/operate/audit.md).
      - alertname: AuditLogNearlyFull
        eval_time: 5m
      - alertname: AuditLogStopped
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: strongroom, instance: a, severity: critical }
            exp_annotations:
              summary: a can't write its audit log
              description: By default no key is used until it can.
      - alertname: HsmBackupMissed
        eval_time: 5m
        exp_alerts:
          - exp_labels: { cluster: cluster-x, severity: warning }
            exp_annotations:
              summary: cluster-x has had no backup for 2d 2h 5m 0s
      - alertname: HsmBackupMissed
        eval_time: 15m
      - alertname: HsmCertificateEndsSoon
        eval_time: 0m
        exp_alerts:
          - exp_labels: { job: strongroom, instance: a, certificate: cluster, severity: warning }
            exp_annotations:
              summary: The cluster certificate of a ends in 10d 0h 0m 0s
      - alertname: HsmCertificateEndsNow
        eval_time: 0m
  - interval: 1m
    input_series:
      - { series: 'up{job="strongroom-servers",instance="s"}', values: "1x9 0x11" }
      - { series: 'strongroom_server_up{job="strongroom-servers",instance="s",server="kms"}', values: "1x5 0x15" }
      - { series: 'strongroom_server_up{job="strongroom-servers",instance="s",server="xks"}', values: "1x20" }
      - { series: 'strongroom_backup_failing{job="strongroom-servers",instance="s",cluster="cluster-x"}', values: "0x2 1x18" }
      - { series: 'strongroom_backup_failing{job="strongroom-servers",instance="s",cluster="cluster-y"}', values: "0x10 1x2 0x8" }
      - { series: 'strongroom_key_stores_failing{job="strongroom-servers",instance="s"}', values: "0x5 2x15" }
      - { series: 'strongroom_calls_total{job="strongroom-servers",instance="s",api="kms",operation="Encrypt",result="ok"}', values: "0+95x20" }
      - { series: 'strongroom_calls_total{job="strongroom-servers",instance="s",api="kms",operation="Decrypt",result="failed"}', values: "0+5x20" }
      - { series: 'strongroom_calls_total{job="strongroom-servers",instance="s",api="sts",operation="unknown",result="refused"}', values: "0+5x20" }
      - { series: 'strongroom_call_seconds_bucket{job="strongroom-servers",instance="s",api="xks",operation="Decrypt",le="0.25"}', values: "0+90x20" }
      - { series: 'strongroom_call_seconds_bucket{job="strongroom-servers",instance="s",api="xks",operation="Decrypt",le="0.5"}', values: "0+100x20" }
      - { series: 'strongroom_call_seconds_bucket{job="strongroom-servers",instance="s",api="xks",operation="Decrypt",le="+Inf"}', values: "0+100x20" }
    alert_rule_test:
      - alertname: ServersNotReached
        eval_time: 9m
      - alertname: ServersNotReached
        eval_time: 12m
        exp_alerts:
          - exp_labels: { job: strongroom-servers, instance: s, severity: critical }
            exp_annotations:
              summary: The servers at s do not answer
              description: AWS, Vault and KMIP clients can't use their keys. `strongroom status` on the host says why.
      - alertname: ServerNotWorking
        eval_time: 5m
      - alertname: ServerNotWorking
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: strongroom-servers, instance: s, server: kms, severity: critical }
            exp_annotations:
              summary: "s: the server kms can't do its work"
              description: "`strongroom status` on the host says why."
      - alertname: KeyStoreNotWorking
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: strongroom-servers, instance: s, severity: warning }
            exp_annotations:
              summary: "s: keys of 2 custom key stores can't be used"
              description: "`strongroom status` on the host names them, with the reason."
      - alertname: BackupFailing
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: strongroom-servers, instance: s, cluster: cluster-x, severity: critical }
            exp_annotations:
              summary: "s: backups of cluster-x are overdue, do not reach their store, or lack the KMS"
              description: "`strongroom status` on the host says why, and what to do."
      - alertname: CallsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: strongroom-servers, instance: s, api: kms, severity: warning }
            exp_annotations:
              summary: "s: 5% of the calls to kms fail by the server's fault"
              description: strongroom_call_errors_total has the codes, and `strongroom logs --hsm servers` the causes.
      - alertname: CallsSlow
        eval_time: 15m
      - alertname: KeyStoreProxySlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: strongroom-servers, instance: s, severity: warning }
            exp_annotations:
              summary: "s: AWS KMS gives up one in a hundred requests to the external key store proxy"
              description: It waits 250 ms for each answer.

  - interval: 1m
    input_series:
      - { series: 'strongroom_limit_used{instance="a",limit="connections"}', values: "95x20" }
      - { series: 'strongroom_limit_max{instance="a",limit="connections"}', values: "100x20" }
      - { series: 'strongroom_limit_refusals_total{instance="a",limit="connections"}', values: "0+1x20" }
      - { series: 'strongroom_limit_used{instance="a",limit="handshakes"}', values: "0x3 100 0x16" }
      - { series: 'strongroom_limit_max{instance="a",limit="handshakes"}', values: "100x20" }
      - { series: 'strongroom_limit_refusals_total{instance="a",limit="handshakes"}', values: "0x3 500x17" }
    alert_rule_test:
      - alertname: LimitNearlyReached
        eval_time: 8m
        exp_alerts:
          - exp_labels: { instance: a, limit: connections, severity: warning }
            exp_annotations:
              summary: "a: 95% of its connections are in use"
              description: At the limit, new ones replace idle ones (docs/operate/monitoring.md).
      - alertname: LimitRefusesClients
        eval_time: 8m
        exp_alerts:
          - exp_labels: { instance: a, limit: connections, severity: critical }
            exp_annotations:
              summary: a refuses clients, because it has too many connections
              description: None of them is idle (docs/operate/monitoring.md).

  - name: a busy HSM raises no alert about its heads, but one whose head stands still does
    interval: 1m
    input_series:
      - { series: 'strongroom_audit_events_total{instance="busy"}', values: 100+3000x20 }
      - { series: 'strongroom_audit_unkept_events{instance="busy"}', values: 50x20 }
      - { series: 'strongroom_audit_events_total{instance="stuck"}', values: 100x20 }
      - { series: 'strongroom_audit_unkept_events{instance="stuck"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS)
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="AuditHeadNotKept", instance="stuck"}', value: 1 }]

  - name: each finding that needs a person raises one alert
    interval: 1m
    input_series:
      - { series: 'strongroom_findings{instance="a", machine="a", of="c", code="clock-wrong", severity="fault", alert="StrongroomFault"}', values: 1x20 }
      - { series: 'strongroom_findings{instance="c", machine="c", of="c", code="clock-wrong", severity="fault", alert="StrongroomFault"}', values: 1x20 }
      - { series: 'strongroom_findings{instance="a", of="a", code="receiver-failing", severity="warning", alert="StrongroomWarning"}', values: 1x20 }
      - { series: 'strongroom_findings{instance="a", of="a", code="root-in-file", severity="note"}', values: 1x20 }
      - { series: 'strongroom_findings{instance="a", of="b", code="disk-full", severity="fault", alert="HsmDiskFull"}', values: 1x20 }
      - { series: 'strongroom_findings{instance="a", of="a", code="hsm-sealed", severity="fault", alert="HsmSealed"}', values: 1x20 }
      - { series: 'strongroom_sealed{instance="a:9223", machine="a"}', values: 1x20 }
      - { series: 'strongroom_findings{instance="a", of="b", code="hsm-sealed", severity="fault", alert="HsmSealed"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname, code) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="StrongroomFault", code="clock-wrong"}', value: 1 }
          - { labels: '{alertname="StrongroomFault", code="disk-full"}', value: 1 }
          - { labels: '{alertname="StrongroomWarning", code="receiver-failing"}', value: 1 }
          - { labels: '{alertname="StrongroomFault", code="hsm-sealed"}', value: 1 }
          - { labels: '{alertname="HsmSealed"}', value: 1 }
