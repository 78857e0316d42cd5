# SPDX-License-Identifier: Apache-2.0
# Alerts of a Myelin cluster. critical: wake somebody. warning: look at it today. docs/reference/generated/alerts.md has them in a table.
# The label cluster keeps clusters apart that share a Prometheus; with one cluster it may be missing.
# Each runbook_url names the installed manual. To open it in your portal, replace its folder with https://PORTAL/docs.
groups:
  - name: myelin-cluster
    rules:
      - alert: MyelinPartitionsOffline
        # Where a single node is the cluster, it tells itself.
        expr: sum by (cluster) (myelin_controller_partitions_offline) > 0 or max by (cluster) (myelin_partitions_offline) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinpartitionsoffline
          summary: >-
            {{ $value }} partitions have no leader: nothing can be read or written there. Start the brokers that hold them;
            'myelin partition list --offline' names them.
      - alert: MyelinPartitionsBelowMinISR
        expr: sum by (cluster) (myelin_partitions_under_min_isr) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinpartitionsbelowminisr
          summary: >-
            {{ $value }} partitions have fewer replicas in sync than min.insync.replicas and refuse producers with acks=all.
            Start the brokers that are down; 'myelin doctor' names them.
      - alert: MyelinNoActiveController
        # Controllers that run agree that they know of none; one that Prometheus alone does not reach does not count.
        expr: max by (cluster) (myelin_controller_leader_id) < 0
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinnoactivecontroller
          summary: >-
            No controller is active: topics, settings and leaders cannot change. Start the controllers that are down; more than
            half of the voters must run and reach each other.
      - alert: MyelinNodeDown
        expr: up{job=~"myelin-.+"} == 0
        for: 3m
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinnodedown
          summary: >-
            {{ $labels.instance }} ({{ $labels.job }}) does not answer. The cluster continues with one replica fewer.
            Look at its process and the end of its log, and start it; if it is lost, replace it.
      - alert: MyelinPortalNotReady
        expr: myelin_portal_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinportalnotready
          summary: >-
            The portal {{ $labels.instance }} cannot read its rows or store changes. Its /readyz says why; 'myelin doctor' examines
            its cluster.
      - alert: MyelinBuildsMixed
        expr: count by (cluster) (count by (cluster, version) (myelin_build_info)) > 1
        for: 6h
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinbuildsmixed
          summary: >-
            Brokers, controllers and portals run {{ $value }} different builds. 'myelin version' lists them: finish the upgrade.
      - alert: MyelinNodeRestarts
        expr: changes(myelin_process_start_time_seconds[30m]) > 2
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinnoderestarts
          summary: >-
            {{ $labels.instance }} was started {{ $value }} times within half an hour. Its log says before each start why it
            ended; without a word there, the system ended it: look for its memory limit.
      - alert: MyelinDescriptorsRunOut
        expr: myelin_process_open_descriptors / myelin_process_max_descriptors > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelindescriptorsrunout
          summary: >-
            {{ $labels.instance }} has {{ $value | humanizePercentage }} of its file descriptors open; without more it refuses
            connections. Raise LimitNOFILE of the service.
      - alert: MyelinProducersRefused
        expr: increase(myelin_producer_refusals_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinproducersrefused
          summary: >-
            {{ $labels.instance }} has too many active idempotent producers, so it refuses the batches of new ones.
            `myelin doctor` names the partition. Reuse producers, or raise myelin.producer.states.max.
      - alert: MyelinBrokerFenced
        expr: sum by (cluster) (myelin_controller_brokers{state="fenced"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinbrokerfenced
          summary: >-
            {{ $value }} registered brokers are out of service. 'myelin cluster brokers' names them. Start them, or, if they are
            permanently lost, 'myelin cluster drain ID' and 'myelin cluster brokers unregister ID'.
      - alert: MyelinBrokerUnfit
        expr: max by (cluster, broker, reason) (myelin_broker_unfit{stage!="recovering"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinbrokerunfit
          summary: >-
            Broker {{ $labels.broker }} is unfit: {{ $labels.reason }}. Another failure may stop writes.
            'myelin doctor broker-fitness' says what it still leads, and what to do.
      - alert: MyelinPartitionsUnderReplicated
        expr: sum by (cluster) (myelin_partitions_under_replicated) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinpartitionsunderreplicated
          summary: >-
            {{ $value }} partitions lack replicas in sync: another failure may stop them. Start the brokers that are down; if all
            run, see which follower lags with 'myelin partition list --under-replicated', and look at its disk.
      - alert: MyelinControllerBehind
        expr: myelin_controller_voter_silence_seconds > 60 or myelin_controller_voter_lag_records > 10000
        for: 2m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelincontrollerbehind
          summary: >-
            Controller {{ $labels.voter }} does not answer the active one, or lacks metadata: fewer controllers can be lost now.
            Start it, or look at its log and its disk; 'myelin cluster controllers' tells where it should answer.
      - alert: MyelinControllerUnfit
        # A standby cannot tell whether brokers reach it again, so that reason counts for the whole quiet period.
        expr: >-
          max without (stage) (myelin_controller_voter_unfit{stage!="recovering"}
          or myelin_controller_voter_unfit{reason="cut_off_from_brokers"})
        for: 1m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelincontrollerunfit
          summary: >-
            Controller {{ $labels.voter }} is unfit to be the active one: {{ $labels.reason }}. Run 'myelin doctor quorum'
            for the remedy.
      - alert: MyelinSnapshotsFail
        expr: increase(myelin_controller_snapshot_faults_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinsnapshotsfail
          summary: >-
            {{ $labels.instance }} cannot write snapshots of the metadata, so its log grows. Its log names the fault; mostly its
            disk is full.

  - name: myelin-disk
    rules:
      - alert: MyelinDiskFull
        expr: myelin_log_directory_state{state="full"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelindiskfull
          summary: >-
            The disk of {{ $labels.instance }} is full: producers are refused, consumers are served. Shorten retention.ms of the
            largest topics or delete what nobody needs; 'myelin topic list' tells sizes. Writes resume by themselves.
      - alert: MyelinDiskOffline
        expr: myelin_log_directory_state{state="offline"} == 1
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelindiskoffline
          summary: >-
            The disk of {{ $labels.instance }} failed to store what it was given, so nothing more is written there. Look at
            'dmesg' on its machine, replace the disk if need be, and restart the broker.
      - alert: MyelinDiskFillsUp
        # Below a quarter of what Myelin has and could have, or below five segments of the default size.
        # A process without partitions needs far less.
        expr: |-
          sum by (cluster, instance) (myelin_log_directory_free_bytes)
            / (sum by (cluster, instance) (myelin_log_directory_free_bytes) + sum by (cluster, instance) (myelin_log_size_bytes))
            < 0.25
          or sum by (cluster, instance) (myelin_log_directory_free_bytes) < 5 * 2 ^ 30
            and on (cluster, instance) myelin_log_size_bytes
          or sum by (cluster, instance) (myelin_log_directory_free_bytes) < 250 * 2 ^ 20
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelindiskfillsup
          summary: >-
            The disk of {{ $labels.instance }} fills up. Shorten retention of the largest topics ('myelin topic list'), add a
            broker, or give it a larger disk before producers are refused.
      - alert: MyelinDiskSlow
        expr: |-
          histogram_quantile(0.99, sum by (cluster, instance, le) (rate(myelin_disk_sync_duration_seconds_bucket[10m]))) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelindiskslow
          summary: >-
            One of 100 synchronizes of {{ $labels.instance }} takes longer than {{ $value | humanizeDuration }}, and producers
            with acks=all wait for it. On that machine, check what else uses the disk, and the volume's limits.
      - alert: MyelinRecordsDamaged
        expr: sum by (cluster, instance) (myelin_log_damaged_ranges) > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinrecordsdamaged
          summary: >-
            {{ $labels.instance }} has damaged records that no other replica could repair. 'myelin doctor' names them;
            docs/guides/backup.md tells how to get them back. Do not restart or replace other replicas before.
      - alert: MyelinReadsFailing
        expr: sum by (cluster, instance) (increase(myelin_log_read_failures_total[2m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinreadsfailing
          summary: >-
            Reads from the disk of {{ $labels.instance }} keep failing, and consumers or followers wait there.
            'myelin doctor failed-reads' names the partitions and the error.
      - alert: MyelinCompactionStuck
        expr: max by (cluster, topic, partition) (myelin_cleaner_uncleanable) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelincompactionstuck
          summary: >-
            {{ $labels.topic }}-{{ $labels.partition }} cannot be compacted and grows. 'myelin doctor' gives the reason.
      - alert: MyelinTombstonesHeld
        expr: max by (cluster, topic, partition) (myelin_cleaner_tombstones_held) == 1
        for: 6h
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintombstonesheld
          summary: >-
            {{ $labels.topic }}-{{ $labels.partition }} keeps expired tombstones for a follower that does not catch up.
            'myelin doctor' names the follower.

  - name: myelin-tier
    rules:
      - alert: MyelinStoreFails
        # For each kind of request, because a full store still answers reads. Some failures among many requests are normal.
        expr: >-
          max by (cluster, instance) (sum by (cluster, instance, operation)
          (increase(myelin_store_requests_total{outcome=~"away|slow|full|refused"}[3m]))
          / sum by (cluster, instance, operation) (increase(myelin_store_requests_total[3m])) > 0.5)
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinstorefails
          summary: >-
            The object store fails for {{ $labels.instance }}: old records cannot be read, or new ones stay on its disk.
            'myelin tier status' and the broker's log give the reason.
      - alert: MyelinStoreReadOnly
        expr: max by (cluster) (myelin_store_read_only) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinstorereadonly
          summary: >-
            Another cluster owns the object store, so this one uploads and deletes nothing, and its disks fill. That is right
            for a copy. Otherwise 'myelin doctor' says whether to restore the cluster or to claim the store.
      - alert: MyelinStoreBypassed
        # Late objects and full caches also send records over the network. Transaction markers always go there, but are small.
        expr: >-
          max by (cluster, instance) (avg_over_time(myelin_relay_bypassed[5m]) > 0.5
          or rate(myelin_relay_fallback_bytes_total[5m]) > 100000 + rate(myelin_relay_referenced_bytes_total[5m]) / 10)
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinstorebypassed
          summary: >-
            {{ $labels.instance }} replicates over the network instead of the object store. No record is at risk, but cross-zone
            traffic is billed. 'myelin doctor object-store' gives the reason. If it finds none, the store is slow, or the
            followers need a larger myelin.replication.store.buffer.bytes.
      - alert: MyelinSnapshotOld
        expr: max by (cluster, instance) (myelin_snapshot_age_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinsnapshotold
          summary: >-
            A restore would lack the schemas, ACLs and group offsets of the last {{ $value | humanizeDuration }}.
            'myelin doctor snapshots' tells why {{ $labels.instance }} has taken no snapshot.
      - alert: MyelinTierBehind
        expr: max by (cluster, instance) (myelin_tier_upload_delay_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintierbehind
          summary: >-
            {{ $labels.instance }} has been behind with uploads for {{ $value | humanizeDuration }}, and keeps the records on
            its disk. 'myelin tier status' names the topics. If the store works, raise remote.log.manager.copy.max.bytes.per.second.
      - alert: MyelinTierDamaged
        expr: sum by (cluster, instance) (increase(myelin_tier_damaged_reads_total[1h])) > 0
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintierdamaged
          summary: >-
            {{ $labels.instance }} has found a missing or damaged object in tiered storage, and its consumers may wait there. Its log
            names the object, and 'myelin tier verify' tells whether the damage is in the store.

  - name: myelin-links
    rules:
      - alert: MyelinMirrorStopped
        # Not by cause, because a source that comes and goes changes it, and the wait would restart each time.
        expr: sum by (cluster, link) (myelin_mirror_stopped_partitions) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinmirrorstopped
          summary: >-
            Link {{ $labels.link }} copies nothing for {{ $value }} partitions, so a failover would lose ever more.
            'myelin link status {{ $labels.link }}' gives the cause and the remedy.
      - alert: MyelinMirrorBehind
        expr: >-
          max by (cluster, link) (myelin_mirror_lag_seconds) > 300
          unless sum by (cluster, link) (myelin_mirror_stopped_partitions) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinmirrorbehind
          summary: >-
            A mirror of link {{ $labels.link }} is {{ $value | humanizeDuration }} behind its source, or the link is paused.
            'myelin link status {{ $labels.link }}' names it. Look at the network, and at the link's quota at the source.
      - alert: MyelinMirrorSkipped
        expr: sum by (cluster, link) (increase(myelin_mirror_skipped_offsets_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinmirrorskipped
          summary: >-
            The source of link {{ $labels.link }} deleted records before they were copied. The brokers' logs name the
            offsets. Raise the source's retention above the longest outage that the link must survive.
      - alert: MyelinStandbyIncomplete
        expr: >-
          max by (cluster, link, duty) (myelin_link_duty_failing + myelin_link_lacks) > 0
          unless on (cluster, link) sum by (cluster, link) (myelin_mirror_stopped_partitions) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinstandbyincomplete
          summary: >-
            Link {{ $labels.link }} has not copied all of its source's {{ $labels.duty }}, which a takeover would lack.
            'myelin link status {{ $labels.link }}' says what is missing, and why.
      - alert: MyelinDrillFailed
        expr: min by (cluster, link) (myelin_link_drill_passed) == 0
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelindrillfailed
          summary: >-
            The last drill of link {{ $labels.link }} has failed. Fix what 'myelin link status {{ $labels.link }}' shows,
            and run 'myelin link drill {{ $labels.link }}' again.

  - name: myelin-erasure
    rules:
      - alert: MyelinErasureHeldUp
        expr: max by (cluster) (myelin_erasure_held_up_orders) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinerasureheldup
          summary: >-
            {{ $value }} erasures wait for a broker that is unavailable or blocked. 'myelin erase status' or the brokers' logs say why.
      - alert: MyelinErasureOverdue
        expr: max by (cluster) (myelin_erasure_oldest_order_age_seconds) > 2 * 86400
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinerasureoverdue
          summary: >-
            An erasure has no certificate after {{ $value | humanizeDuration }}. 'myelin erase status' says what it waits for.

  - name: myelin-lake
    rules:
      - alert: MyelinTablesUnattended
        expr: max by (cluster, environment) (myelin_portal_unattended_tables) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintablesunattended
          summary: >-
            No lake worker is live, so {{ $value }} tables of {{ $labels.environment }} get no records, masks or erasures. Start
            myelin-lake, or read its log.
      - alert: MyelinTableStopped
        expr: max by (cluster, environment, topic) (myelin_lake_table_state{state="stopped"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintablestopped
          summary: >-
            The table of {{ $labels.topic }} is stopped. 'myelin doctor tables' gives the cause. Fix it before the topic's
            retention removes records that the table lacks.
      - alert: MyelinTableTroubled
        expr: >-
          max by (cluster, environment, topic, cause) (myelin_lake_table_trouble{cause!="loss"}) > 0
          unless on (cluster, environment, topic) myelin_lake_table_state{state="stopped"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintabletroubled
          summary: >-
            The table of {{ $labels.topic }} continues, but needs attention ({{ $labels.cause }}). Its page in the portal says why.
      - alert: MyelinTableAwaitsDecision
        expr: max by (cluster, environment, topic) (myelin_lake_table_trouble{cause="loss"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintableawaitsdecision
          summary: >-
            The table of {{ $labels.topic }} is withheld, because a mask would delete values that only the table has.
            'myelin table describe' shows them. Accept the loss, or withdraw the mask.
      - alert: MyelinTableBehind
        expr: >-
          max by (cluster, environment, topic) (myelin_lake_table_lag_seconds - myelin_lake_table_lag_target_seconds) > 300
          unless on (cluster, environment, topic) myelin_lake_table_state{state="stopped"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintablebehind
          summary: >-
            The table of {{ $labels.topic }} is {{ $value | humanizeDuration }} later than its lag allows. Unless it is new, add lake
            workers, or look for a transaction that stays open.
      - alert: MyelinDerivedTopicFailing
        expr: >-
          max by (cluster, environment, topic) (myelin_derived_state{state="held"}) > 0
          and on (cluster, environment, topic) rate(myelin_derived_failed_rounds_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinderivedtopicfailing
          summary: The derived topic {{ $labels.topic }} keeps failing. Its page and the lake worker's log say why.
      - alert: MyelinTableGap
        expr: max by (cluster, environment, topic) (myelin_lake_table_missing_records) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintablegap
          summary: >-
            The topic {{ $labels.topic }} has lost {{ $value }} offsets that its table lacks. The table's page names them. Raise the
            retention above the longest outage that the table must survive.

  - name: myelin-clients
    rules:
      - alert: MyelinProduceSlow
        expr: |-
          histogram_quantile(0.99,
            sum by (cluster, instance, le) (rate(myelin_request_duration_seconds_bucket{api="Produce"}[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinproduceslow
          summary: >-
            One of 100 produce requests to {{ $labels.instance }} takes longer than {{ $value | humanizeDuration }}. Compare the
            disk's sync latency, the lag of its followers and its processors on the dashboard.
      - alert: MyelinConsumersLag
        # The second part is for brokers of earlier builds, which export lag only by partition.
        expr: >-
          max by (cluster, group, topic) (
          myelin_group_topic_lag_seconds{activity="live"}
          or (myelin_group_lag_seconds unless on (cluster, instance) myelin_group_lag_unwatched)) > 600
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinconsumerslag
          summary: >-
            Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}. Tell its owner;
            'myelin group lag {{ $labels.group }}' shows whether one partition stands still or all are slow.
      - alert: MyelinLagUnwatched
        expr: myelin_group_lag_unwatched{activity="live"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinlagunwatched
          summary: >-
            {{ $labels.instance }} does not know the whole lag of {{ $value }} live groups, so MyelinConsumersLag can miss them.
            Run 'myelin doctor', and look for clients with random group ids in 'myelin group list'.
      - alert: MyelinIdleGroups
        expr: >-
          sum by (cluster) (
          group by (cluster, group) (myelin_group_topic_lag_seconds{activity="idle"} > 600)
          or myelin_group_lag_unwatched{activity="idle"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinidlegroups
          summary: >-
            {{ $value }} groups that nobody has used lately are behind, or their lag is not known. 'myelin group lag' shows
            them. Start their consumers, or delete the groups.
      - alert: MyelinRecordsWithheld
        # The second part sees a counter whose first sample is already above 0.
        expr: >-
          sum by (cluster, topic) (increase(myelin_masked_withheld_records_total[15m])) > 0
          or sum by (cluster, topic)
          (myelin_masked_withheld_records_total unless myelin_masked_withheld_records_total offset 15m) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinrecordswithheld
          summary: >-
            Readers with a masked grant miss records of {{ $labels.topic }} that cannot be masked. The brokers' logs have the offsets.
      - alert: MyelinTransactionHangs
        # Above transaction.max.timeout.ms, after which the coordinator aborts by itself.
        expr: max by (cluster, instance) (myelin_transaction_oldest_age_seconds) > 1200
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintransactionhangs
          summary: >-
            A transaction is open for {{ $value | humanizeDuration }}, and consumers with read_committed wait behind it.
            'myelin txn list' names it, 'myelin txn describe ID' its partitions: each needs a leader.
      - alert: MyelinConnectionsRefused
        expr: sum by (cluster, instance, reason) (rate(myelin_connections_rejected_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinconnectionsrefused
          summary: >-
            {{ $labels.instance }} refuses connections ({{ $labels.reason }}). Find the client that opens so many, or raise
            max.connections or max.connections.per.ip; with the reason accept, the process needs more file descriptors.
      - alert: MyelinCertificateEnds
        # Choose a shorter time if your certificates live for days only. A broker of an older version has only the second metric.
        expr: >-
          min by (cluster, instance, kind, file) (myelin_tls_certificate_left_seconds{kind!="revocations"}) < 7 * 86400
          or (min by (cluster, instance, listener) (myelin_certificate_left_seconds) < 7 * 86400
          unless on (cluster, instance) myelin_tls_certificate_left_seconds)
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelincertificateends
          summary: >-
            A certificate in {{ or $labels.file $labels.listener }} of {{ $labels.instance }} expires in
            {{ $value | humanizeDuration }}, and connections then fail. 'myelin doctor certificates' names it. Replace the file:
            the node loads it without a restart.
      - alert: MyelinTLSFilesRefused
        expr: max by (cluster, instance, file) (myelin_tls_refused_files) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelintlsfilesrefused
          summary: >-
            {{ $labels.instance }} refuses a change to {{ $labels.file }} or the files beside it, and gets no new revocation list
            meanwhile. 'myelin doctor certificates' tells why.
      - alert: MyelinRevocationListOld
        expr: min by (cluster, instance, file) (myelin_tls_certificate_left_seconds{kind="revocations"}) < 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: file:///usr/share/myelin/manual/reference/generated/alerts.html#myelinrevocationlistold
          summary: >-
            The revocation list {{ $labels.file }} of {{ $labels.instance }} is past its next update, and may lack revocations.
            Put the authority's current list in its place.
