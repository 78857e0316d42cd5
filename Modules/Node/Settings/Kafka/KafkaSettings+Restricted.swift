// SPDX-License-Identifier: Apache-2.0

extension KafkaSettings {
    /// Safeguards and features that are accepted only with the values that Myelin satisfies anyway.
    ///
    /// Released versions took any value for those that also have a row. There, another value causes only a warning.
    package static let restricted: [KafkaSettingGroup] = [
        KafkaSettingGroup(
            "log.flush.interval.ms log.flush.scheduler.interval.ms", only: .numbers(20...Int64.max),
            because: "Unless a topic has write.caching, acks=all waits for the disk, and other records are flushed "
                + "after 20 ms.",
            advice: "Remove the setting, and produce with acks=all."),
        KafkaSettingGroup(
            "log.flush.interval.messages", only: .numbers(10_000...Int64.max),
            because: "Unless a topic has write.caching, acks=all waits for the disk, and other records are flushed "
                + "after 20 ms.",
            advice: "Remove the setting, and produce with acks=all."),
        KafkaSettingGroup(
            "offsets.commit.required.acks", only: .numbers(-1...1),
            because: "A commit waits for all in-sync replicas.",
            advice: "Set min.insync.replicas on __consumer_offsets."),
        KafkaSettingGroup(
            "share.coordinator.state.topic.replication.factor share.coordinator.state.topic.min.isr",
            only: .numbers(1...1),
            because: "Share groups keep their state in __consumer_offsets.",
            advice: "Set offsets.topic.replication.factor and min.insync.replicas."),
        KafkaSettingGroup(
            "transaction.partition.verification.enable", only: .words(["true", "false"]),
            because: "A leader always verifies that its partition belongs to the transaction.",
            advice: "Remove the setting."),
        KafkaSettingGroup(
            "transaction.two.phase.commit.enable", only: .words(["false"]),
            because: "Myelin has no two-phase commit with other systems (KIP-939).",
            advice: "Use the portal's outbox pattern."),
        KafkaSettingGroup(
            "log.message.timestamp.difference.max.ms", only: .unlimited,
            because: "Kafka 4 has replaced this limit with two.",
            advice: "Set log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms."),
        KafkaSettingGroup(
            "cordoned.log.dirs", only: .empty,
            because: "A node has one data folder.",
            advice: "To keep replicas off a broker, run 'myelin cluster drain'."),
        KafkaSettingGroup(
            "controller.quorum.auto.join.enable", only: .words(["false"]),
            because: "Only an operator adds a voter.",
            advice: "Use 'myelin cluster controllers'."),
        KafkaSettingGroup(
            "zookeeper.metadata.migration.enable", only: .words(["false"]),
            because: "Myelin cannot join a Kafka cluster.",
            advice: "Copy that cluster with 'myelin link create'."),
        KafkaSettingGroup(
            "group.coordinator.rebalance.protocols", only: .including(["classic", "consumer"]),
            because: "Brokers always serve classic, consumer and share groups.",
            advice: "Choose the protocol with group.protocol in the clients."),
        KafkaSettingGroup(
            "replica.selector.class", only: .words(["", "org.apache.kafka.common.replica.RackAwareReplicaSelector"]),
            because: "By default, a consumer with client.rack reads from a replica in its rack.",
            advice: "To serve all consumers from leaders, set myelin.fetch.nearest.replica=false."),
        KafkaSettingGroup(
            "create.topic.policy.class.name alter.config.policy.class.name", only: .empty,
            because: "Myelin loads no plug-ins.",
            advice: "Declare the rules with 'myelin policy set'."),
        KafkaSettingGroup(
            "client.quota.callback.class client.quota.callback.static.*", only: .empty,
            because: "Myelin loads no plug-ins.",
            advice: "Set quotas with 'myelin quota set'."),
        KafkaSettingGroup(
            "quota.producer.default quota.consumer.default remote.log.manager.fetch.max.bytes.per.second",
            only: .unlimited,
            because: "Only quotas limit the rate of clients.",
            advice: "Set them with 'myelin quota set'."),
        KafkaSettingGroup(
            "config.providers config.providers.*", only: .empty,
            because: "Myelin does not replace placeholders in values.",
            advice: "Pass each secret in the MYELIN_ variable of its setting."),
        KafkaSettingGroup(
            "max.decompressed.message.bytes", only: .words(["2147483639"]),
            because: "Myelin limits the size of a batch, and not that of each record in it.",
            advice: "Set message.max.bytes."),
        KafkaSettingGroup(
            "remote.log.storage.system.enable", only: .words(["true"]),
            because: "Topics can be tiered whenever there is an object store.",
            advice: "To rule that out, leave myelin.store.url unset."),
        KafkaSettingGroup(
            "remote.log.storage.manager.class.name rsm.config.* confluent.tier.*", only: .words(["", "false"]),
            because: "Tiered storage on S3 is built in.",
            advice: "Name the bucket in myelin.store.url, and its encryption in myelin.store.encryption."),
        KafkaSettingGroup(
            "ssl.keystore.key ssl.keystore.certificate.chain ssl.truststore.certificates", only: .empty,
            because: "Myelin reads keys and certificates from PEM files.",
            advice: "Name them in ssl.keystore.location and ssl.truststore.location."),
        KafkaSettingGroup(
            "ssl.protocol", only: .words(["TLS", "TLSv1.2", "TLSv1.3"]),
            because: "Myelin serves the versions in ssl.enabled.protocols.",
            advice: "Choose TLSv1.2, TLSv1.3 or both there."),
        KafkaSettingGroup(
            "ssl.endpoint.identification.algorithm", only: .words(["", "https", "none"]),
            because: "A node always verifies the certificate of a node that it calls with TLS.",
            advice: "Remove the setting."),
        KafkaSettingGroup(
            "ssl.keymanager.algorithm ssl.trustmanager.algorithm ssl.secure.random.implementation",
            only: .words(["", "SunX509", "PKIX", "SHA1PRNG", "NativePRNG"]),
            because: "OpenSSL verifies certificates and supplies random numbers.",
            advice: "Remove the setting."),
        KafkaSettingGroup(
            "ssl.provider security.providers ssl.engine.factory.class", only: .empty,
            because: "Myelin uses OpenSSL, and loads no Java providers.",
            advice: "Restrict TLS with ssl.enabled.protocols and ssl.cipher.suites."),
        KafkaSettingGroup(
            "principal.builder.class",
            only: .words(["", "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder"]),
            because: "A client's principal is its SASL user, or the name in its certificate.",
            advice: "Map names with ssl.principal.mapping.rules or sasl.oauthbearer.sub.claim.name."),
        KafkaSettingGroup(
            "sasl.server.callback.handler.class sasl.oauthbearer.jwt.validator.class",
            only: .words([
                "", "org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler",
                "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerValidatorCallbackHandler",
                "org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator",
                "org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator",
            ]),
            because: "Myelin checks passwords and tokens itself.",
            advice: "Create users with 'myelin user create', or set sasl.oauthbearer.jwks.endpoint.url."),
        KafkaSettingGroup(
            "sasl.server.max.receive.size", only: .numbers(65_536...Int64.max),
            because: "Before its login, a client may send requests of at most 64 KiB.",
            advice: "Remove the setting, and limit clients with max.connections.per.ip."),
        KafkaSettingGroup(
            "connection.failed.authentication.delay.ms", only: .numbers(0...100),
            because: "A failed login is answered after 100 ms.",
            advice: "To slow down guessing further, set the quota connection_creation_rate."),
        KafkaSettingGroup(
            "delegation.token.secret.key delegation.token.master.key", only: .empty,
            because: "Myelin has no delegation tokens.",
            advice: "Give each job a SCRAM user or an OAuth token."),
        KafkaSettingGroup(
            "confluent.cluster.link.enable", only: .words(["true"]),
            because: "Cluster linking is built in.",
            advice: "Restrict it with ACLs on the cluster."),
        KafkaSettingGroup(
            "confluent.security.event.logger.*", only: .words(["false"]),
            because: "The audit log is built in.",
            advice: "Switch it on with myelin.audit.enable."),
        KafkaSettingGroup(
            "confluent.* ldap.*", only: .empty,
            because: "Myelin does not have this feature of Confluent Platform, which may protect data or access.",
            advice: "Remove the setting. For RBAC see 'myelin role', and for rules on topics 'myelin policy'."),
    ]
}
