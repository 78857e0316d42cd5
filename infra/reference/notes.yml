# SPDX-License-Identifier: Apache-2.0
# When each alert fires, and what each check of the processes finds. Links are relative to docs/reference/generated.
alerts:
  MyelinPartitionsOffline: a partition has had [no leader](../../guides/troubleshooting.md#partitions-are-under-replicated-or-offline) for a minute
  MyelinPartitionsBelowMinISR: a partition has refused `acks=all` for a minute, because [too few replicas are in sync](../../guides/troubleshooting.md#partitions-are-under-replicated-or-offline)
  MyelinNoActiveController: there has been [no active controller](../../guides/troubleshooting.md#no-controller-is-active) for a minute
  MyelinNodeDown: a node has [not answered](../../guides/troubleshooting.md#a-broker-is-down-or-fenced) for 3 minutes
  MyelinDiskFull: producers have been refused for 30 s, because [a disk is full](../../guides/troubleshooting.md#a-disk-is-full)
  MyelinDiskOffline: '[a write or fsync failed](../../guides/troubleshooting.md#a-disk-fails-or-data-is-corrupt), and the disk is out of service'
  MyelinRecordsDamaged: '[damaged records](../../guides/backup.md#data-corruption) are still not repaired after 10 minutes'
  MyelinReadsFailing: reads from a broker's disk have kept failing for 5 minutes
  MyelinStoreFails: most of a broker's requests of one kind to the [object store](../../guides/tiered-storage.md#outages-of-the-object-store) have failed for 5 minutes
  MyelinStoreReadOnly: another cluster has [owned the object store](../../guides/tiered-storage.md#claim-a-read-only-object-store) for 2 minutes
  MyelinTierDamaged: an object in [tiered storage](../../guides/tiered-storage.md#an-object-is-missing-or-damaged) was missing or damaged when it was read within the last hour
  MyelinMirrorStopped: a partition of a [mirror](../../guides/cluster-linking.md#when-a-mirror-stops) has copied nothing for 3 minutes because of a fault
  MyelinDiskFillsUp: less than a quarter of a disk is free, or less than 5 GiB, for 10 minutes; on a controller, portal or lake worker, less than 250 MiB
  MyelinDiskSlow: the 99th percentile of [fsync time](../../guides/troubleshooting.md#producers-are-slow-or-latency-is-high) is above 100 ms for 15 minutes
  MyelinNodeRestarts: a node was started three times in half an hour
  MyelinPortalNotReady: a portal has been unable to read its rows or store changes for 5 minutes
  MyelinBuildsMixed: the brokers, controllers and portals of a cluster have run different builds for 6 hours
  MyelinDescriptorsRunOut: more than 80 % of a node's [file descriptors](../../guides/troubleshooting.md#too-many-open-files-or-connections) have been open for 10 minutes
  MyelinProducersRefused: a broker has [refused new producers](../nodes.md#producer-states) for lack of room, within the last hour
  MyelinBrokerUnfit: a broker has been [unfit](../nodes.md#unfit-brokers-and-controllers) for 2 minutes; the labels name it and the reason
  MyelinBrokerFenced: a registered broker has been [out of service](../../guides/troubleshooting.md#a-broker-is-down-or-fenced) for 10 minutes
  MyelinPartitionsUnderReplicated: replicas have [not been in sync](../../guides/troubleshooting.md#partitions-are-under-replicated-or-offline) for 15 minutes
  MyelinControllerUnfit: a controller has been [unfit](../nodes.md#unfit-brokers-and-controllers) for a minute, or was recently cut off from the brokers
  MyelinControllerBehind: a controller has been silent for a minute, or lacks 10,000 records of the metadata, for 2 minutes
  MyelinSnapshotsFail: a controller could not write a snapshot within the last hour
  MyelinCompactionStuck: a partition could not be compacted for an hour
  MyelinTombstonesHeld: a leader has kept expired tombstones for six hours, because a follower is still catching up
  MyelinSnapshotOld: the cluster's [snapshot](../../guides/backup.md#before-the-loss) in the object store is 20 minutes old
  MyelinStoreBypassed: a broker has sent records over the network for 10 minutes that should [replicate through the object store](../../guides/cross-zone-traffic.md#when-the-store-is-slow-or-down)
  MyelinTierBehind: a partition has been behind with its uploads for 20 minutes
  MyelinMirrorBehind: a mirror has been more than 5 minutes behind its source for 10 minutes, also while its link is paused
  MyelinMirrorSkipped: within the last hour a mirror has skipped records that its source had deleted
  MyelinStandbyIncomplete: for 15 minutes a link has lacked, or failed to copy, some of its source's topics, groups, ACLs or schemas
  MyelinDrillFailed: the last drill of a link has failed
  MyelinErasureHeldUp: an [erasure](../../guides/erasure.md#when-an-order-is-stuck) has waited an hour for a broker that is unavailable or stuck, or a broker has not finished its [check for forgotten orders](../../guides/erasure.md#after-a-restore) an hour after its start
  MyelinErasureOverdue: an erasure has no certificate after two days, for example because of a paused link
  MyelinTablesUnattended: for 5 minutes there have been [Iceberg tables](../../guides/lake-workers.md#doctor-and-alerts), and no live lake worker
  MyelinTableStopped: a table has been [stopped](../../guides/lake-workers.md#doctor-and-alerts) for 5 minutes
  MyelinTableAwaitsDecision: a table has been withheld for 5 minutes, because a [mask would delete values](../tables.md#masks) that only the table has
  MyelinTableTroubled: a table continues, but for 5 minutes a schema could not be mapped, or its maintenance or the outside catalog has failed
  MyelinTableBehind: a table has been 5 minutes [later than its lag allows](../../guides/lake-workers.md#a-table-is-behind-or-not-updating) for 10 minutes
  MyelinTableGap: a table lacks offsets that its topic has lost
  MyelinDerivedTopicFailing: faults have held a derived topic back for 10 minutes
  MyelinProduceSlow: the 99th percentile of [produce requests](../../guides/troubleshooting.md#producers-are-slow-or-latency-is-high) is above a second for 10 minutes
  MyelinConsumersLag: a [live group](../consumer-groups.md#live-and-idle-groups) has been more than 10 minutes behind for 10 minutes
  MyelinLagUnwatched: for 15 minutes a broker has not known the whole lag of some live groups
  MyelinIdleGroups: idle groups are more than 10 minutes behind, or beyond the [limits](../consumer-groups.md#limits); one alert for the cluster
  MyelinRecordsWithheld: readers with a masked grant have missed records of a topic that [cannot be masked](../../guides/masking.md#withheld-records)
  MyelinTransactionHangs: a [transaction has been open](../../guides/transactions.md#find-and-abort-a-hanging-transaction) for more than 20 minutes
  MyelinConnectionsRefused: connections have been refused for 10 minutes
  MyelinCertificateEnds: a certificate or an authority that [any node has loaded](../../guides/security.md#expiry) expires within a week
  MyelinTLSFilesRefused: a node [refuses its changed TLS files](../../guides/security.md#expiry), and keeps the previous ones
  MyelinRevocationListOld: a revocation list that a node has loaded is past its next update
checks:
  processes: a process that is not ready, a silent portal or lake worker, a job of a portal that keeps failing, and a cluster that has the topic `_portal` but no running portal
  disk-space: less than 10 % free (an error below 2 %). Also less than 5 GiB on a broker (1 GiB), or 250 MiB on another process (50 MiB). A full disk is critical.
  zones: a zone with several replicas of a partition whose loss leaves fewer than `min.insync.replicas`, or with several voters whose loss leaves no majority
  certificates: '[TLS material](../../guides/security.md#expiry) that expires within a week, or that a process refuses'
  builds: processes that run [different builds](../../guides/upgrade.md#what-the-nodes-run)
  lake-store: portals and lake workers that differ in `myelin.lake.url`. It sends no request to the lake; `tables` reports a worker's faults there.
  sql-sandbox: an incomplete [SQL sandbox](../../guides/sql.md#isolation). It is an error if the portal therefore refuses SQL.
