// SPDX-License-Identifier: Apache-2.0

/// Settings of the controllers, of what keeps a broker in the cluster, and of replication between brokers.
let clusterSettings: [BrokerSetting] =
    roleSettings + quorumSettings + membershipSettings + replicationSettings + balanceSettings

private let quorumSettings: [BrokerSetting] = [
    .quorumBootstrapServers, .quorumVoters, .quorumElectionTimeoutMilliseconds, .quorumHeartbeatIntervalMilliseconds,
]

extension BrokerSetting {
    /// nil: the node is a cluster of its own.
    public static let quorumBootstrapServers = BrokerKey<Endpoints?>(
        "controller.quorum.bootstrap.servers", .list, default: nil, .endpoints,
        meaning: "RPC addresses of controllers; at least one must answer. Not set: the node runs standalone.")
    public static let quorumVoters = BrokerKey<QuorumVoters?>(
        "controller.quorum.voters", .list, default: nil, .voters,
        meaning: "Initial voters of a new cluster, as ID@HOST:PORT. A controller reads this only if its folder is new.")
    public static let quorumElectionTimeoutMilliseconds = BrokerKey<Int>(
        "controller.quorum.election.timeout.ms", .int, default: "1000", .between(50, 600_000), .milliseconds,
        meaning: "Time without a message from the active controller after which a controller starts an election.")
    public static let quorumHeartbeatIntervalMilliseconds = BrokerKey<Int>(
        "myelin.quorum.heartbeat.interval.ms", .int, default: "150", .between(5, 60_000), .milliseconds,
        meaning: "Interval of the active controller's heartbeats. Several must fit into the election timeout.")
}

private let membershipSettings: [BrokerSetting] = [
    .rpcAdvertisedHost, .rpcHost, .brokerHeartbeatIntervalMilliseconds, .brokerSessionTimeoutMilliseconds,
    .controlledShutdownTimeoutMilliseconds, .clockSkewMillisecondsMax, .clockSleepMillisecondsMax,
]

extension BrokerSetting {
    /// nil: the name of the machine.
    public static let rpcAdvertisedHost = BrokerKey<String?>(
        "myelin.rpc.advertised.host", .string, default: nil, .nonEmpty,
        meaning:
            "Host at which other nodes and the myelin tool reach this node by RPC, and by which a portal is listed. Not set: the machine's host name."
    )
    public static let rpcHost = BrokerKey<String?>(
        "myelin.rpc.host", .string, default: nil, .nonEmpty,
        meaning:
            "Address of the RPC and admin ports; :: means all addresses. Not set: a controller's advertised host, or "
            + "that of a broker's first listener.")
    public static let brokerHeartbeatIntervalMilliseconds = BrokerKey<Int>(
        "broker.heartbeat.interval.ms", .int, default: "500", .between(10, 60_000), .milliseconds,
        meaning: "Interval of a broker's heartbeats to the active controller. Set the same value on controllers, which "
            + "probe a broker whose heartbeat is late.")
    public static let brokerSessionTimeoutMilliseconds = BrokerKey<Int>(
        "broker.session.timeout.ms", .int, default: "2000", .between(50, 600_000), .milliseconds,
        agreement: .controllersOnly,
        meaning: "Time without a heartbeat after which a broker is fenced and leads nothing until its heartbeats "
            + "resume. A broker whose process has ended is fenced at once. Set the same value on brokers: a "
            + "starting broker waits twice this long for its previous session to expire.")
    public static let controlledShutdownTimeoutMilliseconds = BrokerKey<Int>(
        "myelin.controlled.shutdown.timeout.ms", .int, default: "30000", .atLeast(0), .milliseconds,
        meaning: "Time that a stopping broker waits for others to take over its partitions before it stops anyway.")
    public static let clockSkewMillisecondsMax = BrokerKey<Int>(
        "myelin.clock.skew.max.ms", .long, default: "1800000", .atLeast(1000), .milliseconds,
        meaning: "How far a machine's clock may be from the cluster's time. Beyond that, a running process ignores "
            + "the clock, and a broker or controller that starts is refused.")
    public static let clockSleepMillisecondsMax = BrokerKey<Int>(
        "myelin.clock.sleep.max.ms", .long, default: "259200000", .atLeast(0), .milliseconds,
        meaning: "The largest jump of the clock that a standalone node follows, because its machine may have slept. "
            + "Retention counts neither the jump nor a stop that is longer than this.")
}

private let replicationSettings: [BrokerSetting] = [
    .replicaLagMillisecondsMax, .leaderThrottledRate, .followerThrottledRate, .fetchesFromNearestReplica, .rackSubnets,
    .uncleanElectionDefault,
]

extension BrokerSetting {
    public static let replicaLagMillisecondsMax = BrokerKey<Int>(
        "replica.lag.time.max.ms", .long, default: "5000", .between(50, 3_600_000), .milliseconds,
        meaning: "Time that a replica may be behind its leader before it counts as out of sync.")
    /// In bytes a second; the largest number means without limit.
    public static let leaderThrottledRate = BrokerKey<Int>(
        "leader.replication.throttled.rate", .long, default: "9223372036854775807", .atLeast(1), .bytes,
        scope: .clusterWide,
        meaning:
            "Bytes per second that a broker sends as leader to the replicas in leader.replication.throttled.replicas.")
    /// In bytes a second; the largest number means without limit.
    public static let followerThrottledRate = BrokerKey<Int>(
        "follower.replication.throttled.rate", .long, default: "9223372036854775807", .atLeast(1), .bytes,
        scope: .clusterWide,
        meaning: "Bytes per second that a broker receives as follower for the replicas in "
            + "follower.replication.throttled.replicas.")
    public static let fetchesFromNearestReplica = BrokerKey<Bool>(
        "myelin.fetch.nearest.replica", .boolean, default: "true",
        meaning: "Whether a consumer whose rack is known is sent to an in-sync replica of that rack (KIP-392).")
    public static let rackSubnets = BrokerKey<RackSubnets>(
        "myelin.rack.subnets", .list, default: "", .form("RACK=ADDRESS/BITS, separated by commas, each subnet once"),
        meaning: "The racks of clients that name none, by address, such as a=10.0.1.0/24,b=10.0.2.0/24. Their "
            + "consumers then read in their own rack, and usage shows which bytes cross racks.")
    public static let uncleanElectionDefault = BrokerKey<Bool>(
        "unclean.leader.election.enable", .boolean, default: "false", .oneOf(["false"]), scope: .clusterWide,
        meaning: uncleanElectionMeaning)
}

/// The description shared by the broker setting and the topic setting.
let uncleanElectionMeaning =
    "Whether a replica that may lack acknowledged records is elected automatically. "
    + "Always false: an operator must request it."

private let balanceSettings: [BrokerSetting] = [
    .autoLeaderRebalance, .leaderImbalanceCheckIntervalSeconds, .acknowledgedFindings, .fitnessEnabled,
    .slowDiskMilliseconds, .fitnessQuietMilliseconds, .balanceEnabled, .balanceIntervalMilliseconds, .balanceMovesMax,
    .moveRateMax, .moveRateMin,
]

extension BrokerSetting {
    public static let autoLeaderRebalance = BrokerKey<Bool>(
        "auto.leader.rebalance.enable", .boolean, default: "true", scope: .clusterWide, agreement: .controllersFirst,
        meaning: "Whether leadership returns to the preferred replicas automatically.")
    public static let leaderImbalanceCheckIntervalSeconds = BrokerKey<Int>(
        "leader.imbalance.check.interval.seconds", .int, default: "300", .atLeast(1), .seconds, scope: .clusterWide,
        agreement: .brokersFirst,
        meaning: "Seconds between checks for partitions that are not led by their preferred replica.")
    public static let acknowledgedFindings = BrokerKey<[String]>(
        "myelin.doctor.acknowledgements", .list, default: "", .acknowledgements, scope: .clusterWide,
        meaning: "The doctor's findings that operators have acknowledged. Only the value for all brokers counts.")
    public static let fitnessEnabled = BrokerKey<Bool>(
        "myelin.fitness.enable", .boolean, default: "true", scope: .clusterWide,
        meaning: "Whether nodes probe their disks and each other, so that an unfit broker or controller hands over.")
    public static let slowDiskMilliseconds = BrokerKey<Int>(
        "myelin.fitness.disk.slow.ms", .int, default: "100", .atLeast(1), .milliseconds, scope: .clusterWide,
        agreement: .controllersFirst,
        meaning: "A disk is slow if a durable write takes longer than this, and five times as long as on other nodes.")
    public static let fitnessQuietMilliseconds = BrokerKey<Int>(
        "myelin.fitness.quiet.ms", .int, default: "600000", .atLeast(0), .milliseconds, scope: .clusterWide,
        agreement: .controllersFirst,
        meaning: "Time without a fault after which an unfit broker or controller counts as fit again.")
    public static let balanceEnabled = BrokerKey<Bool>(
        "myelin.balance.enable", .boolean, default: "true", scope: .clusterWide, agreement: .controllersFirst,
        meaning: "Whether replicas are moved automatically to balance the brokers, including new ones.")
    public static let balanceIntervalMilliseconds = BrokerKey<Int>(
        "myelin.balance.interval.ms", .long, default: "30000", .atLeast(1000), .milliseconds, scope: .clusterWide,
        meaning: "Time between two steps of balancing and draining.")
    public static let balanceMovesMax = BrokerKey<Int>(
        "myelin.balance.moves.max", .int, default: "10", .between(1, 10_000), .count, scope: .clusterWide,
        agreement: .controllersFirst,
        meaning: "Maximum number of partitions that balancing and draining move at once.")
    /// In bytes a second.
    public static let moveRateMax = BrokerKey<Int>(
        "myelin.move.rate.max", .long, default: "104857600", .atLeast(1), .bytes, scope: .clusterWide,
        meaning: "Caps the rate of replica moves: a broker copies at the lower of this and myelin.move.rate.min.")
    /// In bytes a second.
    public static let moveRateMin = BrokerKey<Int>(
        "myelin.move.rate.min", .long, default: "16777216", .atLeast(1), .bytes, scope: .clusterWide,
        meaning: "Bytes per second that a broker copies for replica moves, unless myelin.move.rate.max is lower.")
}
