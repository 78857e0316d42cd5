// SPDX-License-Identifier: Apache-2.0

extension KafkaSettings {
    /// Settings that are accepted with any value. One that protects data or access belongs in `restricted`.
    package static let harmless: [KafkaSettingGroup] = [
        KafkaSettingGroup(
            """
            num.io.threads background.threads num.recovery.threads.per.data.dir log.cleaner.threads
            group.coordinator.threads group.coordinator.background.threads share.coordinator.threads
            group.consumer.assignor.offload.enable group.share.assignor.offload.enable
            """,
            because: "Myelin has no such pool of threads. num.network.threads sets the number of its shards."),
        KafkaSettingGroup(
            """
            socket.send.buffer.bytes socket.receive.buffer.bytes socket.listen.backlog.size
            replica.socket.receive.buffer.bytes
            """,
            because: "Myelin and the kernel size the buffers and queues of sockets."),
        KafkaSettingGroup(
            "queued.max.requests",
            because: "Waiting requests are limited by their size, with queued.max.request.bytes."),
        KafkaSettingGroup(
            """
            num.replica.fetchers replica.fetch.max.bytes replica.fetch.min.bytes replica.fetch.response.max.bytes
            replica.fetch.wait.max.ms replica.fetch.backoff.ms replica.socket.timeout.ms replica.lag.max.messages
            follower.fetch.last.tiered.offset.enable replication.quota.window.num replication.quota.window.size.seconds
            """,
            because: "Myelin replicates with its own protocol, which carries every batch that a topic accepts."),
        KafkaSettingGroup(
            """
            request.timeout.ms socket.connection.setup.timeout.ms socket.connection.setup.timeout.max.ms
            controller.socket.timeout.ms controller.message.queue.size initial.broker.registration.timeout.ms
            server.max.startup.time.ms early.start.listeners control.plane.listener.name
            add.partitions.to.txn.retry.backoff.ms add.partitions.to.txn.retry.backoff.max.ms
            """,
            because: "Nodes call each other at myelin.rpc.port, with deadlines and retries of their own."),
        KafkaSettingGroup(
            """
            controller.quorum.fetch.timeout.ms controller.quorum.fetch.max.bytes
            controller.quorum.fetch.snapshot.max.bytes controller.quorum.election.backoff.max.ms
            controller.quorum.append.linger.ms controller.quorum.request.timeout.ms controller.quorum.retry.backoff.ms
            metadata.max.idle.interval.ms
            """,
            because: "The controllers are timed by controller.quorum.election.timeout.ms and "
                + "myelin.quorum.heartbeat.interval.ms."),
        KafkaSettingGroup(
            """
            metadata.log.dir metadata.log.max.record.bytes.between.snapshots metadata.log.max.snapshot.interval.ms
            metadata.log.segment.bytes metadata.log.segment.ms metadata.max.retention.bytes metadata.max.retention.ms
            internal.metadata.*
            """,
            because: "The metadata log is in log.dirs, and myelin.metadata.snapshot.bytes limits its size."),
        KafkaSettingGroup(
            "controlled.shutdown.enable controlled.shutdown.max.retries controlled.shutdown.retry.backoff.ms",
            because: "A stopping broker hands over its partitions, for at most myelin.controlled.shutdown.timeout.ms."),
        KafkaSettingGroup(
            """
            log.preallocate log.roll.jitter.ms log.roll.jitter.hours log.cleaner.io.buffer.size
            log.initial.task.delay.ms log.flush.offset.checkpoint.interval.ms
            log.flush.start.offset.checkpoint.interval.ms replica.high.watermark.checkpoint.interval.ms
            """,
            because: "It tunes Kafka's storage engine, and Myelin has its own."),
        KafkaSettingGroup(
            """
            num.replica.alter.log.dirs.threads replica.alter.log.dirs.io.max.bytes.per.second
            alter.log.dirs.replication.quota.window.num alter.log.dirs.replication.quota.window.size.seconds
            log.dir.failure.timeout.ms
            """,
            because: "It concerns brokers with several data folders, and a node has one."),
        KafkaSettingGroup(
            """
            compression.gzip.level compression.lz4.level compression.zstd.level offsets.topic.compression.codec
            share.coordinator.state.topic.compression.codec
            """,
            because: "Myelin chooses the level of each codec, and the compression of its internal topics."),
        KafkaSettingGroup(
            """
            fetch.purgatory.purge.interval.requests producer.purgatory.purge.interval.requests
            delete.records.purgatory.purge.interval.requests share.fetch.purgatory.purge.interval.requests
            producer.id.expiration.check.interval.ms transaction.abort.timed.out.transaction.cleanup.interval.ms
            group.consumer.regex.refresh.interval.ms unclean.leader.election.interval.ms
            leader.imbalance.per.broker.percentage
            """,
            because: "It tunes a periodic task of Kafka, which Myelin does not need or schedules itself."),
        KafkaSettingGroup(
            """
            group.coordinator.append.linger.ms group.coordinator.cached.buffer.max.bytes group.coordinator.new.enable
            offsets.commit.timeout.ms offsets.load.buffer.size transaction.state.log.load.buffer.size
            """,
            because: "It tunes Kafka's group or transaction coordinator, and Myelin has its own."),
        KafkaSettingGroup(
            """
            share.coordinator.state.topic.num.partitions share.coordinator.state.topic.segment.bytes
            share.coordinator.state.topic.prune.interval.ms share.coordinator.snapshot.update.records.per.snapshot
            share.coordinator.cold.partition.snapshot.interval.ms share.coordinator.load.buffer.size
            share.coordinator.cached.buffer.max.bytes share.coordinator.append.linger.ms
            share.coordinator.write.timeout.ms group.share.initialize.retry.interval.ms group.share.persister.class.name
            group.share.enable
            """,
            because: "Share groups are always on, and keep their state in __consumer_offsets."),
        KafkaSettingGroup("group.share.assignors", because: "Share groups have one assignor."),
        KafkaSettingGroup(
            "group.streams.*",
            because: "Myelin has no Streams groups (KIP-1071). Kafka Streams uses classic groups by default."),
        KafkaSettingGroup(
            "max.request.partition.size.limit",
            because: "Myelin sizes the pages of DescribeTopicPartitions itself."),
        KafkaSettingGroup(
            """
            remote.log.storage.manager.impl.prefix remote.log.storage.manager.class.path remote.log.metadata.*
            remote.log.index.file.cache.total.size.bytes remote.log.index.file.cache.ttl.ms
            remote.log.manager.thread.pool.size remote.log.manager.copier.thread.pool.size
            remote.log.manager.expiration.thread.pool.size remote.log.manager.follower.thread.pool.size
            remote.log.manager.task.retry.* remote.log.manager.copy.quota.window.*
            remote.log.manager.fetch.quota.window.* remote.log.reader.threads remote.log.reader.max.pending.tasks
            remote.fetch.max.wait.ms remote.list.offsets.request.timeout.ms rlmm.config.*
            log.remote.copy.lag.ms log.remote.copy.lag.bytes
            """,
            because: "Tiered storage is built in, and is tuned by the settings that begin with myelin.tier."),
        KafkaSettingGroup(
            """
            metric.reporters metrics.num.samples metrics.sample.window.ms metrics.recording.level
            kafka.metrics.reporters kafka.metrics.polling.interval.secs kafka.csv.metrics.* auto.include.jmx.reporter
            metrics.jmx.* controller.performance.* cruise.control.metrics.* confluent.metrics.* confluent.reporters.*
            confluent.telemetry.* confluent.consumer.lag.emitter.*
            """,
            because: "Myelin has no JMX and loads no reporters. Prometheus reads /metrics at myelin.admin.port."),
        KafkaSettingGroup(
            """
            sasl.mechanism.inter.broker.protocol sasl.mechanism.controller.protocol sasl.client.callback.handler.class
            sasl.kerberos.* sasl.login.* sasl.oauthbearer.assertion.* sasl.oauthbearer.client.credentials.*
            sasl.oauthbearer.jwt.retriever.class sasl.oauthbearer.scope sasl.oauthbearer.token.endpoint.url
            """,
            because: "It says how a Kafka broker logs in to other nodes. Myelin's nodes use certificates, with "
                + "myelin.rpc.tls."),
        KafkaSettingGroup(
            """
            delegation.token.max.lifetime.ms delegation.token.expiry.time.ms delegation.token.expiry.check.interval.ms
            """,
            because: "No client can log in with a delegation token."),
        KafkaSettingGroup(
            "sasl.oauthbearer.jwks.endpoint.retry.* sasl.oauthbearer.scope.claim.name",
            because: "Myelin times its requests for an issuer's keys itself, and its ACLs do not look at scopes."),
        KafkaSettingGroup(
            "ssl.allow.dn.changes ssl.allow.san.changes",
            because: "It concerns key stores that are replaced with AlterConfigs. Myelin reloads a certificate when "
                + "its file changes."),
        KafkaSettingGroup(
            """
            inter.broker.protocol.version log.message.format.version log.message.downconversion.enable
            unstable.api.versions.enable unstable.feature.versions.enable
            """,
            because: "Myelin has one record format, and 'myelin cluster upgrade' switches new features on."),
        KafkaSettingGroup(
            "zookeeper.* broker.id.generation.enable reserved.broker.max.id password.encoder.*",
            because: "Myelin does not use ZooKeeper."),
        KafkaSettingGroup(
            """
            max.request.size max.partition.fetch.bytes fetch.message.max.bytes auto.offset.reset bootstrap.servers
            schema.registry.url
            """,
            because: "It is a setting of clients, which Kafka's brokers ignore too."),
        KafkaSettingGroup(
            """
            confluent.license confluent.license.* confluent.support.* confluent.command.topic.*
            confluent.http.server.listeners confluent.cluster.link.metadata.topic.* confluent.metadata.topic.*
            confluent.durability.topic.* confluent.tier.metadata.*
            confluent.security.event.logger.exporter.kafka.topic.replicas
            """,
            because: "It belongs to a service or an internal topic that only Confluent Platform has."),
        KafkaSettingGroup(
            "confluent.balancer.*",
            because: "Balancing is built in, and myelin.balance.enable switches it."),
        KafkaSettingGroup(
            "confluent.schema.registry.url",
            because: "Brokers validate records against the built-in schema registry."),
    ]

    /// The harmless settings that Kafka changes at run time for a whole cluster.
    static let dynamicKinds: [String: SettingKind] = {
        var kinds: [String: SettingKind] = [
            "log.preallocate": .boolean, "follower.fetch.last.tiered.offset.enable": .boolean,
            "metric.reporters": .list,
        ]
        let numbers =
            """
            num.io.threads background.threads num.recovery.threads.per.data.dir log.cleaner.threads num.replica.fetchers
            log.roll.jitter.ms log.cleaner.io.buffer.size compression.gzip.level compression.lz4.level
            compression.zstd.level group.coordinator.cached.buffer.max.bytes share.coordinator.cached.buffer.max.bytes
            remote.log.index.file.cache.total.size.bytes remote.log.manager.copier.thread.pool.size
            remote.log.manager.expiration.thread.pool.size remote.log.manager.follower.thread.pool.size
            remote.log.reader.threads remote.fetch.max.wait.ms remote.list.offsets.request.timeout.ms
            replica.alter.log.dirs.io.max.bytes.per.second group.streams.assignment.interval.ms
            """
        for name in words(numbers) { kinds[name] = .long }
        return kinds
    }()
}
