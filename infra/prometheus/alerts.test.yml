# SPDX-License-Identifier: Apache-2.0
# promtool test rules alerts.test.yml: of each alert, when it stays silent and when it fires. Nothing else may fire with it.
rule_files:
  - alerts.yml
evaluation_interval: 15s
tests:
  - name: partitions without a leader, told by the active controller; those of others have no series
    interval: 15s
    input_series:
      - {series: 'myelin_controller_partitions_offline{cluster="a",instance="c1"}', values: '0x3 2x40'}
      - {series: 'myelin_partitions_offline{cluster="a",instance="b1"}', values: '0x3 1x40'}
      - {series: 'myelin_partitions_offline{cluster="single",instance="b9"}', values: '0x40'}
    promql_expr_test:
      - {eval_time: 1m45s, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 3m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinPartitionsOffline",alertstate="firing",cluster="a",severity="critical"}
            value: 1
    alert_rule_test:
      - eval_time: 3m
        alertname: MyelinPartitionsOffline
        exp_alerts:
          - exp_labels: {cluster: a, severity: critical}
            exp_annotations:
              runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinpartitionsoffline
              summary: >-
                2 partitions have no leader: nothing can be read or written there. Start the brokers that hold them;
                'myelin partition list --offline' names them.

  - name: a single node tells itself that a partition has no leader
    interval: 15s
    input_series:
      - {series: 'myelin_partitions_offline{instance="b1"}', values: '1x20'}
    promql_expr_test:
      - eval_time: 2m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinPartitionsOffline",alertstate="firing",severity="critical"}
            value: 1

  - name: an election that takes a few seconds wakes nobody, a partition that refuses writes does
    interval: 15s
    input_series:
      - {series: 'myelin_partitions_under_min_isr{cluster="a",instance="b1"}', values: '0 1 1 0x10 1x20'}
      - {series: 'myelin_partitions_under_min_isr{cluster="a",instance="b2"}', values: '0x40'}
    promql_expr_test:
      - {eval_time: 3m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 5m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinPartitionsBelowMinISR",alertstate="firing",cluster="a",severity="critical"}
            value: 1

  - name: no controller is active when none knows of one; one that still knows its leader is enough
    interval: 15s
    input_series:
      - {series: 'myelin_controller_leader_id{cluster="a",instance="c1"}', values: '2 -1x30'}
      - {series: 'myelin_controller_leader_id{cluster="a",instance="c3"}', values: '2x8 -1x30'}
    promql_expr_test:
      - {eval_time: 2m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 4m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinNoActiveController",alertstate="firing",cluster="a",severity="critical"}
            value: 1

  - name: a node that is down for minutes; a restart and other jobs are none of it
    interval: 15s
    input_series:
      - {series: 'up{cluster="a",instance="b1",job="myelin-broker"}', values: '1 0x30'}
      - {series: 'up{cluster="a",instance="c1",job="myelin-controller"}', values: '1 0x4 1x30'}
      - {series: 'up{instance="other",job="node"}', values: '0x40'}
    promql_expr_test:
      - {eval_time: 3m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 4m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: >-
              ALERTS{alertname="MyelinNodeDown",alertstate="firing",cluster="a",instance="b1",job="myelin-broker",
              severity="critical"}
            value: 1

  - name: three starts within half an hour; the one of an upgrade is none of it
    interval: 5m
    input_series:
      - {series: 'myelin_process_start_time_seconds{instance="b1"}', values: '100 400 700 1000 1000'}
      - {series: 'myelin_process_start_time_seconds{instance="b2"}', values: '100 100 700 700 700'}
    promql_expr_test:
      - {eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 15m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinNodeRestarts",alertstate="firing",instance="b1",severity="warning"}
            value: 1

  - name: descriptors that run out
    interval: 1m
    input_series:
      - {series: 'myelin_process_open_descriptors{instance="b1"}', values: '850x20'}
      - {series: 'myelin_process_max_descriptors{instance="b1"}', values: '1000x20'}
      - {series: 'myelin_process_open_descriptors{instance="b2"}', values: '790x20'}
      - {series: 'myelin_process_max_descriptors{instance="b2"}', values: '1000x20'}
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 11m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinDescriptorsRunOut",alertstate="firing",instance="b1",severity="warning"}
            value: 1

  - name: refused producers
    interval: 1m
    input_series:
      - {series: 'myelin_producer_refusals_total{instance="b1"}', values: '0x5 3x5'}
      - {series: 'myelin_producer_evictions_total{instance="b2",producer="idle"}', values: '0+9x11'}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 8m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinProducersRefused",alertstate="firing",instance="b1",severity="warning"}
            value: 1

  - name: a fenced broker
    interval: 1m
    input_series:
      - {series: 'myelin_controller_brokers{cluster="a",instance="c1",state="active"}', values: '3 2x30'}
      - {series: 'myelin_controller_brokers{cluster="a",instance="c1",state="fenced"}', values: '0 1x30'}
    promql_expr_test:
      - {eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 12m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinBrokerFenced",alertstate="firing",cluster="a",severity="warning"}
            value: 1

  - name: a broker that is unfit, and one that has recovered
    interval: 1m
    input_series:
      - {series: 'myelin_broker_unfit{cluster="a",broker="1",reason="disk_full",stage="demoted"}', values: '1x10'}
      - {series: 'myelin_broker_unfit{cluster="a",broker="2",reason="disk_slow",stage="recovering"}', values: '1x10'}
    promql_expr_test:
      - {eval_time: 1m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 3m
        expr: count by (alertname, broker, reason) (ALERTS{alertstate="firing"})
        exp_samples:
          - labels: '{alertname="MyelinBrokerUnfit",broker="1",reason="disk_full"}'
            value: 1

  - name: replicas that stay out of sync
    interval: 1m
    input_series:
      - {series: 'myelin_partitions_under_replicated{cluster="a",instance="b1"}', values: '0 4x30'}
    promql_expr_test:
      - {eval_time: 15m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 17m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinPartitionsUnderReplicated",alertstate="firing",cluster="a",severity="warning"}
            value: 1

  - name: a controller that is silent, and one that lacks metadata
    interval: 15s
    input_series:
      - {series: 'myelin_controller_voter_silence_seconds{instance="c1",voter="1"}', values: '0x40'}
      - {series: 'myelin_controller_voter_silence_seconds{instance="c1",voter="2"}', values: '0+15x40'}
      - {series: 'myelin_controller_voter_silence_seconds{instance="c1",voter="3"}', values: '0x40'}
      - {series: 'myelin_controller_voter_lag_records{instance="c1",voter="1"}', values: '0x40'}
      - {series: 'myelin_controller_voter_lag_records{instance="c1",voter="2"}', values: '40x40'}
      - {series: 'myelin_controller_voter_lag_records{instance="c1",voter="3"}', values: '20000x40'}
    promql_expr_test:
      - {eval_time: 1m45s, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 5m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinControllerBehind",alertstate="firing",instance="c1",severity="warning",voter="2"}
            value: 1
          - labels: ALERTS{alertname="MyelinControllerBehind",alertstate="firing",instance="c1",severity="warning",voter="3"}
            value: 1

  - name: controllers that are unfit, and one that has recovered
    interval: 15s
    input_series:
      - {series: 'myelin_controller_voter_unfit{voter="1",reason="disk_full",stage="demoted"}', values: '1x20'}
      - {series: 'myelin_controller_voter_unfit{voter="2",reason="disk_slow",stage="recovering"}', values: '1x20'}
      - {series: 'myelin_controller_voter_unfit{voter="3",reason="cut_off_from_brokers",stage="recovering"}', values: '1x20'}
    promql_expr_test:
      - {eval_time: 45s, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 3m
        expr: count by (voter, reason) (ALERTS{alertname="MyelinControllerUnfit",alertstate="firing"})
        exp_samples:
          - {labels: '{voter="1",reason="disk_full"}', value: 1}
          - {labels: '{voter="3",reason="cut_off_from_brokers"}', value: 1}

  - name: snapshots that cannot be written
    interval: 1m
    input_series:
      - {series: 'myelin_controller_snapshot_faults_total{instance="c1"}', values: '0x5 1x90'}
      - {series: 'myelin_controller_snapshot_faults_total{instance="c2"}', values: '7x90'}
    promql_expr_test:
      - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 7m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinSnapshotsFail",alertstate="firing",instance="c1",severity="warning"}
            value: 1
      - {eval_time: 80m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

  - name: a full disk and one that failed
    interval: 15s
    input_series:
      - {series: 'myelin_log_directory_state{directory="/d",instance="b1",state="online"}', values: '1 0x20'}
      - {series: 'myelin_log_directory_state{directory="/d",instance="b1",state="full"}', values: '0 1x20'}
      - {series: 'myelin_log_directory_state{directory="/d",instance="b2",state="offline"}', values: '0 1x20'}
    promql_expr_test:
      - {eval_time: 0s, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 1m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: >-
              ALERTS{alertname="MyelinDiskFull",alertstate="firing",directory="/d",instance="b1",severity="critical",
              state="full"}
            value: 1
          - labels: >-
              ALERTS{alertname="MyelinDiskOffline",alertstate="firing",directory="/d",instance="b2",severity="critical",
              state="offline"}
            value: 1

  - name: a disk below a quarter of its room, and one with little left though the logs are small
    interval: 1m
    input_series:
      - {series: 'myelin_log_directory_free_bytes{directory="/d",instance="three-quarters"}', values: '250e9x20'}
      - {series: 'myelin_log_size_bytes{instance="three-quarters",partition="0",topic="t"}', values: '750e9x20'}
      - {series: 'myelin_log_directory_free_bytes{directory="/d",instance="fuller"}', values: '240e9x20'}
      - {series: 'myelin_log_size_bytes{instance="fuller",partition="0",topic="t"}', values: '400e9x20'}
      - {series: 'myelin_log_size_bytes{instance="fuller",partition="1",topic="t"}', values: '360e9x20'}
      - {series: 'myelin_log_directory_free_bytes{directory="/d",instance="controller"}', values: '4e9x20'}
      - {series: 'myelin_log_directory_free_bytes{directory="/d",instance="portal"}', values: '1e8x20'}
      - {series: 'myelin_log_directory_free_bytes{directory="/d",instance="shared"}', values: '4e9x20'}
      - {series: 'myelin_log_size_bytes{instance="shared",partition="0",topic="t"}', values: '1e9x20'}
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 11m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinDiskFillsUp",alertstate="firing",instance="fuller",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinDiskFillsUp",alertstate="firing",instance="portal",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinDiskFillsUp",alertstate="firing",instance="shared",severity="warning"}
            value: 1

  - name: slow synchronizes and slow produce requests; long polls of fetches are none of it
    interval: 1m
    input_series:
      - {series: 'myelin_disk_sync_duration_seconds_bucket{instance="b1",le="0.1"}', values: '0+90x60'}
      - {series: 'myelin_disk_sync_duration_seconds_bucket{instance="b1",le="0.25"}', values: '0+100x60'}
      - {series: 'myelin_disk_sync_duration_seconds_bucket{instance="b1",le="+Inf"}', values: '0+100x60'}
      - {series: 'myelin_disk_sync_duration_seconds_bucket{instance="b2",le="0.1"}', values: '0+100x60'}
      - {series: 'myelin_disk_sync_duration_seconds_bucket{instance="b2",le="+Inf"}', values: '0+100x60'}
      - {series: 'myelin_request_duration_seconds_bucket{api="Produce",instance="b1",le="1"}', values: '0+90x60'}
      - {series: 'myelin_request_duration_seconds_bucket{api="Produce",instance="b1",le="2.5"}', values: '0+100x60'}
      - {series: 'myelin_request_duration_seconds_bucket{api="Produce",instance="b1",le="+Inf"}', values: '0+100x60'}
      - {series: 'myelin_request_duration_seconds_bucket{api="Fetch",instance="b2",le="1"}', values: '0+1x60'}
      - {series: 'myelin_request_duration_seconds_bucket{api="Fetch",instance="b2",le="2.5"}', values: '0+100x60'}
      - {series: 'myelin_request_duration_seconds_bucket{api="Fetch",instance="b2",le="+Inf"}', values: '0+100x60'}
    promql_expr_test:
      - {eval_time: 8m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 20m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinDiskSlow",alertstate="firing",instance="b1",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinProduceSlow",alertstate="firing",instance="b1",severity="warning"}
            value: 1

  - name: damage that is not repaired within minutes, and a partition that cannot be compacted
    interval: 1m
    input_series:
      - {series: 'myelin_log_damaged_ranges{instance="b1",kind="checksum"}', values: '0 1x90'}
      - {series: 'myelin_log_damaged_ranges{instance="b2",kind="checksum"}', values: '0 1x3 0x90'}
      - {series: 'myelin_cleaner_uncleanable{instance="b1",partition="7",topic="t"}', values: '0 1x90'}
      - {series: 'myelin_cleaner_tombstones_held{instance="b1",partition="7",topic="t"}', values: '0 1x370'}
    promql_expr_test:
      - {eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 12m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinRecordsDamaged",alertstate="firing",instance="b1",severity="critical"}
            value: 1
      - eval_time: 62m
        expr: ALERTS{alertname="MyelinCompactionStuck",alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinCompactionStuck",alertstate="firing",partition="7",severity="warning",topic="t"}
            value: 1
      - {eval_time: 5h, expr: 'ALERTS{alertname="MyelinTombstonesHeld",alertstate="firing"}', exp_samples: []}
      - eval_time: 362m
        expr: ALERTS{alertname="MyelinTombstonesHeld",alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinTombstonesHeld",alertstate="firing",partition="7",severity="warning",topic="t"}
            value: 1

  - name: reads that keep failing, and a few that failed once
    interval: 1m
    input_series:
      - {series: 'myelin_log_read_failures_total{instance="b1"}', values: '0+20x20'}
      - {series: 'myelin_log_read_failures_total{instance="b2"}', values: '0 3x20'}
    promql_expr_test:
      - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 7m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinReadsFailing",alertstate="firing",instance="b1",severity="critical"}
            value: 1

  - name: each live group has its alert, idle groups share one, and what is left out is told
    interval: 1m
    input_series:
      - {series: 'myelin_group_topic_lag_seconds{activity="live",group="g",instance="b1",topic="t"}', values: '900x30'}
      - {series: 'myelin_group_topic_lag_seconds{activity="idle",cluster="a",group="old",instance="b2",topic="t"}', values: '900x30'}
      - {series: 'myelin_group_lag_seconds{cluster="a",group="old",instance="b2",partition="0",topic="t"}', values: '900x30'}
      - {series: 'myelin_group_lag_unwatched{activity="live",cluster="a",instance="b2"}', values: '0x30'}
      - {series: 'myelin_group_lag_unwatched{activity="idle",cluster="b",instance="b3"}', values: '95000x30'}
      - {series: 'myelin_group_lag_unwatched{activity="idle",instance="b1"}', values: '0x30'}
      - {series: 'myelin_group_lag_unwatched{activity="live",instance="b1"}', values: '2x30'}
    promql_expr_test:
      - eval_time: 20m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinConsumersLag",alertstate="firing",group="g",severity="warning",topic="t"}
            value: 1
          - labels: ALERTS{alertname="MyelinLagUnwatched",activity="live",alertstate="firing",instance="b1",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinIdleGroups",alertstate="firing",cluster="a",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinIdleGroups",alertstate="firing",cluster="b",severity="warning"}
            value: 1

  - name: a group that falls behind, a transaction that stays open, connections that are refused
    interval: 1m
    input_series:
      - {series: 'myelin_group_lag_seconds{group="g",instance="b1",partition="0",topic="t"}', values: '0+60x60'}
      - {series: 'myelin_group_lag_seconds{group="quick",instance="b1",partition="0",topic="t"}', values: '500x60'}
      - {series: 'myelin_transaction_oldest_age_seconds{instance="b1"}', values: '0+60x60'}
      - {series: 'myelin_transaction_oldest_age_seconds{instance="b2"}', values: '900x60'}
      - {series: 'myelin_connections_rejected_total{instance="b1",reason="total"}', values: '0+5x60'}
      - {series: 'myelin_connections_rejected_total{instance="b1",reason="accept"}', values: '3x60'}
    promql_expr_test:
      - {eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 30m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinConsumersLag",alertstate="firing",group="g",severity="warning",topic="t"}
            value: 1
          - labels: ALERTS{alertname="MyelinTransactionHangs",alertstate="firing",instance="b1",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinConnectionsRefused",alertstate="firing",instance="b1",reason="total",severity="warning"}
            value: 1
    alert_rule_test:
      - eval_time: 30m
        alertname: MyelinConsumersLag
        exp_alerts:
          - exp_labels: {group: g, severity: warning, topic: t}
            exp_annotations:
              runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinconsumerslag
              summary: >-
                Group g is 30m 0s behind in t. Tell its owner; 'myelin group lag g' shows whether one partition stands still or
                all are slow.
  - name: certificates that end in a day or a month, on an older broker, a broker and a controller
    interval: 1m
    input_series:
      - {series: 'myelin_certificate_left_seconds{instance="b1",listener="SASL_SSL"}', values: '86400x20'}
      - {series: 'myelin_certificate_left_seconds{instance="b2",listener="SASL_SSL"}', values: '2592000x20'}
      - {series: 'myelin_certificate_left_seconds{instance="b3",listener="SASL_SSL"}', values: '86400x20'}
      - {series: 'myelin_tls_certificate_left_seconds{instance="b3",kind="certificate",file="b.pem"}', values: '86400x20'}
      - {series: 'myelin_tls_certificate_left_seconds{instance="c1",kind="authority",file="ca.pem"}', values: '86400x20'}
      - {series: 'myelin_tls_certificate_left_seconds{instance="c1",kind="certificate",file="c.pem"}', values: '2592000x20'}
      - {series: 'myelin_tls_certificate_left_seconds{instance="c1",kind="revocations",file="ca.crl"}', values: '86400x20'}
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 11m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MyelinCertificateEnds"}', value: 3}
    alert_rule_test:
      - eval_time: 11m
        alertname: MyelinCertificateEnds
        exp_alerts:
          - exp_labels: {instance: b1, listener: SASL_SSL, severity: warning}
            exp_annotations:
              runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelincertificateends
              summary: >-
                A certificate in SASL_SSL of b1 expires in 1d 0h 0m 0s, and connections then fail. 'myelin doctor certificates'
                names it. Replace the file: the node loads it without a restart.
          - exp_labels: {instance: b3, kind: certificate, file: b.pem, severity: warning}
            exp_annotations:
              runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelincertificateends
              summary: >-
                A certificate in b.pem of b3 expires in 1d 0h 0m 0s, and connections then fail. 'myelin doctor certificates'
                names it. Replace the file: the node loads it without a restart.
          - exp_labels: {instance: c1, kind: authority, file: ca.pem, severity: warning}
            exp_annotations:
              runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelincertificateends
              summary: >-
                A certificate in ca.pem of c1 expires in 1d 0h 0m 0s, and connections then fail. 'myelin doctor certificates'
                names it. Replace the file: the node loads it without a restart.
  - name: a late revocation list, refused files, and one of two portals that is not ready
    interval: 1m
    input_series:
      - {series: 'myelin_tls_certificate_left_seconds{instance="p1",kind="revocations",file="ca.crl"}', values: '-60x20'}
      - {series: 'myelin_tls_refused_files{instance="p1",file="p.pem"}', values: '1x20'}
      - {series: 'myelin_portal_ready{instance="p1"}', values: '1x20'}
      - {series: 'myelin_portal_ready{instance="p2"}', values: '0x20'}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 11m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinTLSFilesRefused",alertstate="firing",instance="p1",file="p.pem",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinRevocationListOld",alertstate="firing",instance="p1",file="ca.crl",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinPortalNotReady",alertstate="firing",instance="p2",severity="warning"}
            value: 1
  - name: a portal that an upgrade has left behind, beside a cluster with a build of its own
    interval: 4m
    input_series:
      - {series: 'myelin_build_info{cluster="a",instance="b1",version="2"}', values: '1x100'}
      - {series: 'myelin_build_info{cluster="a",instance="p1",version="1"}', values: '1x100'}
      - {series: 'myelin_build_info{cluster="b",instance="b2",version="3"}', values: '1x100'}
    promql_expr_test:
      - {eval_time: 5h, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 6h5m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - {labels: 'ALERTS{alertname="MyelinBuildsMixed",alertstate="firing",cluster="a",severity="warning"}', value: 1}
  - name: a full store that still answers reads, beside one that asks a few times to slow down
    interval: 1m
    input_series:
      - {series: 'myelin_store_requests_total{instance="b1",operation="put",outcome="done"}', values: '50x30'}
      - {series: 'myelin_store_requests_total{instance="b1",operation="put",outcome="full"}', values: '0+1x15 15x14'}
      - {series: 'myelin_store_requests_total{instance="b1",operation="get",outcome="done"}', values: '0+900x30'}
      - {series: 'myelin_store_requests_total{instance="b2",operation="put",outcome="done"}', values: '0+100x30'}
      - {series: 'myelin_store_requests_total{instance="b2",operation="put",outcome="slow"}', values: '0+5x30'}
      - {series: 'myelin_store_requests_total{instance="b3",operation="put",outcome="away"}', values: '0x30'}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 7m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinStoreFails",alertstate="firing",instance="b1",severity="critical"}
            value: 1
      - {eval_time: 20m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - name: replication that bypasses the store or often falls back, beside a short outage
    interval: 1m
    input_series:
      - {series: 'myelin_relay_bypassed{instance="b1"}', values: '1x20'}
      - {series: 'myelin_relay_bypassed{instance="b2"}', values: '1x5 0x14'}
      - {series: 'myelin_relay_fallback_bytes_total{instance="b2"}', values: '0+60000x20'}
      - {series: 'myelin_relay_referenced_bytes_total{instance="b2"}', values: '0+60000x20'}
      - {series: 'myelin_relay_fallback_bytes_total{instance="b3"}', values: '0+60000000x20'}
      - {series: 'myelin_relay_referenced_bytes_total{instance="b3"}', values: '0+180000000x20'}
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 18m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinStoreBypassed",alertstate="firing",instance="b1",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinStoreBypassed",alertstate="firing",instance="b3",severity="warning"}
            value: 1
  - name: a snapshot that ages, beside one that is renewed
    interval: 1m
    input_series:
      - {series: 'myelin_snapshot_age_seconds{instance="b1"}', values: '0+60x30'}
      - {series: 'myelin_snapshot_age_seconds{instance="b2"}', values: '0+60x17 30x12'}
    promql_expr_test:
      - {eval_time: 19m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 25m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinSnapshotOld",alertstate="firing",instance="b1",severity="warning"}
            value: 1
  - name: uploads that fall behind, beside some that catch up, and a damaged piece
    interval: 1m
    input_series:
      - {series: 'myelin_tier_upload_delay_seconds{instance="b1"}', values: '0+60x30'}
      - {series: 'myelin_tier_upload_delay_seconds{instance="b2"}', values: '0+60x17 0x12'}
      - {series: 'myelin_tier_damaged_reads_total{instance="b1"}', values: '0x30'}
      - {series: 'myelin_tier_damaged_reads_total{instance="b2"}', values: '0x20 1x9'}
    promql_expr_test:
      - {eval_time: 19m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 25m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinTierBehind",alertstate="firing",instance="b1",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinTierDamaged",alertstate="firing",instance="b2",severity="critical"}
            value: 1
  - name: a cluster that may only read its object store raises one alert, which a claim ends
    interval: 1m
    input_series:
      - {series: 'myelin_store_read_only{instance="b1"}', values: '0 1x5 0x3'}
      - {series: 'myelin_store_read_only{instance="b2"}', values: '0 1x5 0x3'}
    promql_expr_test:
      - {eval_time: 2m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 4m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinStoreReadOnly",alertstate="firing",severity="critical"}
            value: 1
      - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - name: a source that stays away for changing reasons raises one alert, and one that restarts raises none
    interval: 1m
    input_series:
      - {series: 'myelin_mirror_stopped_partitions{instance="b1",link="east",cause="unreachable"}', values: '4 4 0x28'}
      - {series: 'myelin_mirror_stopped_partitions{instance="b1",link="east",cause="login-refused"}', values: '0 0 4x28'}
      - {series: 'myelin_mirror_lag_seconds{instance="b1",link="east",topic="orders"}', values: '0+60x30'}
      - {series: 'myelin_link_duty_failing{instance="b2",link="east",duty="groups"}', values: '1x30'}
      - {series: 'myelin_link_lacks{instance="b2",link="east",duty="groups"}', values: '0x30'}
      - {series: 'myelin_mirror_stopped_partitions{instance="b1",link="west",cause="unreachable"}', values: '0 4 4 0x27'}
    promql_expr_test:
      - {eval_time: 2m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 4m
        expr: ALERTS{alertstate="firing"}
        exp_samples: &stopped
          - labels: ALERTS{alertname="MyelinMirrorStopped",alertstate="firing",link="east",severity="critical"}
            value: 1
      - {eval_time: 30m, expr: 'ALERTS{alertstate="firing"}', exp_samples: *stopped}
  - name: a link that is behind, skips records, lacks schemas and fails its drill, beside one that catches up
    interval: 1m
    input_series:
      - {series: 'myelin_mirror_lag_seconds{instance="b1",link="east",topic="orders"}', values: '0+60x30'}
      - {series: 'myelin_mirror_skipped_offsets_total{instance="b1",link="east"}', values: '0x20 70x9'}
      - {series: 'myelin_link_duty_failing{instance="b2",link="east",duty="schemas"}', values: '0x30'}
      - {series: 'myelin_link_lacks{instance="b2",link="east",duty="schemas"}', values: '2x30'}
      - {series: 'myelin_link_drill_passed{instance="b2",link="east"}', values: '1x20 0x9'}
      - {series: 'myelin_mirror_lag_seconds{instance="b1",link="west",topic="orders"}', values: '0+60x12 0x17'}
      - {series: 'myelin_link_drill_passed{instance="b2",link="west"}', values: '1x30'}
    promql_expr_test:
      - {eval_time: 14m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 25m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinMirrorBehind",alertstate="firing",link="east",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinMirrorSkipped",alertstate="firing",link="east",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinStandbyIncomplete",alertstate="firing",link="east",duty="schemas",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinDrillFailed",alertstate="firing",link="east",severity="warning"}
            value: 1
  - name: derived topics; one that only waits for a lookup raises no alert
    interval: 1m
    input_series:
      - {series: 'myelin_derived_state{instance="w1",environment="prod",topic="a",state="held"}', values: '1x30'}
      - {series: 'myelin_derived_failed_rounds_total{instance="w1",environment="prod",topic="a"}', values: '0+6x30'}
      - {series: 'myelin_derived_state{instance="w1",environment="prod",topic="b",state="held"}', values: '1x30'}
      - {series: 'myelin_derived_failed_rounds_total{instance="w1",environment="prod",topic="b"}', values: '3x30'}
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 15m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinDerivedTopicFailing",alertstate="firing",environment="prod",topic="a",severity="warning"}
            value: 1
  - name: tables; one that is stopped raises no other alert, and one with a long lag is not behind
    interval: 1m
    input_series:
      - {series: 'myelin_lake_table_state{instance="w1",environment="prod",topic="a",state="stopped"}', values: '1x30'}
      - {series: 'myelin_lake_table_trouble{instance="w1",environment="prod",topic="a",cause="store"}', values: '1x30'}
      - {series: 'myelin_lake_table_lag_seconds{instance="w1",environment="prod",topic="a"}', values: '900x30'}
      - {series: 'myelin_lake_table_lag_target_seconds{instance="w1",environment="prod",topic="a"}', values: '60x30'}
      - {series: 'myelin_lake_table_lag_seconds{instance="w1",environment="prod",topic="b"}', values: '900x30'}
      - {series: 'myelin_lake_table_lag_target_seconds{instance="w1",environment="prod",topic="b"}', values: '60x30'}
      - {series: 'myelin_lake_table_lag_seconds{instance="w1",environment="prod",topic="c"}', values: '900x30'}
      - {series: 'myelin_lake_table_lag_target_seconds{instance="w1",environment="prod",topic="c"}', values: '3600x30'}
      - {series: 'myelin_lake_table_trouble{instance="w1",environment="prod",topic="c",cause="schema"}', values: '1x30'}
      - {series: 'myelin_lake_table_missing_records{instance="w1",environment="prod",topic="d"}', values: '0x10 7x20'}
      - {series: 'myelin_lake_table_trouble{instance="w1",environment="prod",topic="m",cause="loss"}', values: '1x30'}
      - {series: 'myelin_portal_unattended_tables{instance="p1",environment="prod"}', values: '3x30'}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 15m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinTablesUnattended",alertstate="firing",environment="prod",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinTableStopped",alertstate="firing",environment="prod",topic="a",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinTableBehind",alertstate="firing",environment="prod",topic="b",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinTableAwaitsDecision",alertstate="firing",environment="prod",topic="m",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinTableTroubled",alertstate="firing",environment="prod",topic="c",cause="schema",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinTableGap",alertstate="firing",environment="prod",topic="d",severity="warning"}
            value: 1
  - name: an erasure that waits for a broker, and grows old meanwhile
    interval: 1m
    input_series:
      - {series: 'myelin_erasure_held_up_orders{instance="b1"}', values: '1x90'}
      - {series: 'myelin_erasure_oldest_order_age_seconds{instance="b1"}', values: '169200+60x90'}
    promql_expr_test:
      - {eval_time: 50m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 70m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinErasureHeldUp",alertstate="firing",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinErasureOverdue",alertstate="firing",severity="warning"}
            value: 1
  - name: withheld records, also at the first masked read of a topic
    interval: 1m
    input_series:
      - {series: 'myelin_masked_withheld_records_total{instance="b1",topic="sales"}', values: '0x20 3x40'}
      - {series: 'myelin_masked_withheld_records_total{instance="b1",topic="cards"}', values: '_x20 2x40'}
      - {series: 'myelin_masked_withheld_records_total{instance="b1",topic="orders"}', values: '0x60'}
    promql_expr_test:
      - eval_time: 25m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="MyelinRecordsWithheld",alertstate="firing",topic="sales",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="MyelinRecordsWithheld",alertstate="firing",topic="cards",severity="warning"}
            value: 1
      - {eval_time: 50m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
