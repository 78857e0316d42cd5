// SPDX-License-Identifier: Apache-2.0

/// A capability that a cluster may use only when all its nodes understand it.
///
/// An operator raises the metadata level when every node runs the new release. Ask with `image.supports(.httpProduce)`.
/// Features of one release share a level, and a released level never changes.
/// - SeeAlso: docs/reference/upgrade.md
public struct MetadataFeature: Sendable {
    /// The name under which Kafka's API for features (KIP-584) has the metadata level.
    public static let levelName = "myelin.metadata"
    /// The highest level of this release.
    public static let levelMax: Int16 = 15

    /// The lowest metadata level that has the feature.
    public let level: Int16

    private init(level: Int16) {
        precondition(level <= Self.levelMax, "level \(level) is above the highest level, \(Self.levelMax)")
        self.level = level
    }

    /// Fenced registrations, eligible leaders, reassignments, draining and losses.
    public static let severalBrokers = Self(level: 2)

    /// Quotas of users, client ids and addresses.
    public static let clientQuotas = Self(level: 3)
    /// Subscriptions to the metrics of clients.
    public static let clientMetrics = Self(level: 3)

    /// Credentials, roles and ACLs.
    public static let accessControl = Self(level: 4)

    public static let topicPolicies = Self(level: 5)

    public static let schemaValidation = Self(level: 6)

    public static let tenantQuotas = Self(level: 7)

    /// ACLs that end with the topic that they were made for.
    public static let boundAccessEntries = Self(level: 8)
    /// A user's second password, during a rotation.
    public static let secondCredentials = Self(level: 8)

    /// Groups of the consumer protocol, share groups, and their settings.
    public static let groupProtocols = Self(level: 9)

    public static let tieredStorage = Self(level: 10)

    /// Links, mirrors, and the admin calls that a link carries over a Kafka connection.
    public static let clusterLinks = Self(level: 11)
    public static let residency = Self(level: 11)
    public static let erasure = Self(level: 11)

    /// The object store has an owner, which holds a lease.
    public static let storeOwnership = Self(level: 12)
    /// The name of a tier's manifest has a nonce.
    public static let manifestNonces = Self(level: 12)
    /// Snapshots of the cluster in the object store, and restores from them.
    public static let clusterSnapshots = Self(level: 12)
    /// The cluster remembers its security settings, and refuses a node that has weaker ones.
    public static let securityFloor = Self(level: 12)
    /// The metadata records where a mirror begins, and which offsets it has skipped or verified.
    public static let mirrorContinuity = Self(level: 12)
    /// A link's own settings for its mirrors, and the record of the settings that changed after a takeover.
    public static let mirrorSettings = Self(level: 12)
    /// A takeover records its time and its attempts.
    public static let takeoverHistory = Self(level: 12)
    /// A failback shortens a tier instead of replacing it, and saves the history of a compacted topic.
    public static let failbackCuts = Self(level: 12)
    /// A source knows the regions and the protection of its mirrors, and remembers former mirrors.
    public static let copyReports = Self(level: 12)
    /// Classifications, masks and masked grants, which copies inherit.
    public static let protection = Self(level: 12)
    /// A topic names the topics whose records it holds.
    public static let copyGraph = Self(level: 12)
    /// An erasure decodes records, so its subject can be a field.
    public static let decodedErasure = Self(level: 12)
    /// An erasure searches the object store, and keeps evidence and a verdict.
    public static let erasureEvidence = Self(level: 12)
    /// Erasures are archived, and are repeated after a takeover, a failback or a restore.
    public static let erasureHistory = Self(level: 12)
    /// A leader records that the outcomes of transactions are lost.
    public static let lostOutcomes = Self(level: 12)
    /// A share partition can ask for its state without creating it.
    public static let shareStateLookup = Self(level: 12)

    /// Nodes probe their disks and each other, and an unfit one hands over its work.
    public static let fitness = Self(level: 13)
    /// Brokers propose values for the settings that the cluster has once.
    public static let agreedSettings = Self(level: 13)
    /// A running broker follows changes of its log level, its connection limits and its cleaner's settings.
    public static let runTimeTuning = Self(level: 13)
    /// Brokers can decode the refusals `AlterConfigRefusal.otherWay` and `DeleteTopicRefusal.disabled`.
    public static let detailedRefusals = Self(level: 13)
    /// HTTP produce, with its senders and their webhook secrets.
    public static let httpProduce = Self(level: 13)
    /// Replication through the object store.
    public static let storeReplication = Self(level: 13)
    /// A token tells this cluster from an earlier one with the same id.
    public static let clusterLife = Self(level: 13)
    /// Usage reports count the bytes that cross racks.
    public static let rackTransfers = Self(level: 13)
    /// Masks notice the renamed columns of a change stream.
    public static let knownColumns = Self(level: 13)
    /// An erasure reads Protobuf keys without a schema id, and Kafka Connect's decimals.
    public static let untaggedErasure = Self(level: 13)
    /// Every erasure waits until a worker has searched the lake.
    public static let lakeErasure = Self(level: 13)
    /// Derived topics, which rely on `lakeErasure`.
    public static let derivedTopics = Self(level: 13)
    /// Workers of Kafka Connect that the portal manages.
    public static let connectWorkers = Self(level: 13)
    /// The sinks of connectors count as copies of their topics.
    public static let sinks = Self(level: 13)

    /// Portals give the ACLs that a team's applications share to one role.
    public static let teamRoles = Self(level: 14)
    /// ACLs and roles can name the groups of a token.
    public static let groupPrincipals = Self(level: 14)
    /// The key registry, whose topic every broker keeps secret and puts into snapshots.
    public static let keyRegistry = Self(level: 14)
    /// Kafka's admin API can weaken only the protection that was set through it.
    public static let heldSettings = Self(level: 14)
    /// Tokens, certificates and Kerberos principals that log in as users of the cluster.
    public static let identityBindings = Self(level: 14)

    /// An order keeps the keys that it has erased in compacted topics, and its subjects in lower case.
    public static let erasedKeys = Self(level: 15)
    /// A replica that does not lead can leave the in-sync set and the eligible replicas on its own request.
    public static let replicaWithdrawal = Self(level: 15)
    /// A broker that supports this level keeps a witness, whatever the cluster's level is.
    public static let witness = Self(level: 15)
    /// The headers of produced dead letters make their topic a copy.
    public static let headerOrigins = Self(level: 15)
    /// Derived topics name people by stamps, which erasures open with the cluster's secret.
    public static let subjectStamps = Self(level: 15)
    /// Derived topics write plain JSON, and the types of their inputs widen.
    public static let derivedJSON = Self(level: 15)
    /// Leaders and controllers take an unset `min.insync.replicas` from the number of a partition's replicas.
    public static let replicaDefaults = Self(level: 15)
    /// Masked readers get stand-ins for withheld records, which earlier lake workers would take for data.
    public static let standIns = Self(level: 15)
    /// ACLs that the controller removes at a given time, or masks with their topic's next mask.
    public static let accessExpiry = Self(level: 15)
    /// Mirrors stop at offsets that have expired at their source, until an operator accepts that.
    public static let acceptedSkips = Self(level: 15)
    /// Each active controller marks the metadata's history.
    public static let historyMarks = Self(level: 15)
}
