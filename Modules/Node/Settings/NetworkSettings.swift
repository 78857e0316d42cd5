// SPDX-License-Identifier: Apache-2.0

/// Settings of connections and of what may be in flight on them.
let networkSettings: [BrokerSetting] = [
    .listeners, .listenerProtocols, .advertisedListeners, .numNetworkThreads, .socketRequestBytesMax,
    .queuedRequestBytesMax, .connectionsMax, .connectionsPerAddressMax, .connectionsPerAddressOverrides,
    .connectionRateMax, .firstRequestMilliseconds, .requestReceiveMilliseconds, .requestReceiveRateMin,
    .connectionRequestBytesMax, .quotaWindowCount, .quotaWindowSeconds, .controllerQuotaWindowCount,
    .controllerQuotaWindowSeconds, .telemetryBytesMax, .connectionsIdleMilliseconds, .fetchBytesMax, .fetchSessionSlots,
    .responseBufferBytes,
]

extension BrokerSetting {
    public static let listeners = BrokerKey<ListenerAddresses>(
        "listeners", .list, default: "PLAINTEXT://:9092", .listeners,
        meaning:
            "Addresses that Kafka clients connect to. No host means every address of the machine, IPv4 and IPv6; port 0 any free port."
    )
    public static let listenerProtocols = BrokerKey<ListenerProtocols>(
        "listener.security.protocol.map", .list,
        default: "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT", .listenerProtocols,
        meaning: "Security protocol of each listener, by listener name.")
    /// nil: the same as `listeners`.
    public static let advertisedListeners = BrokerKey<ListenerAddresses?>(
        "advertised.listeners", .list, default: nil, .listeners,
        meaning: "Addresses that clients are told to connect to, if they differ from listeners. Each client is given "
            + "the address of the listener that it connected to.")
    /// nil: one for each core.
    public static let numNetworkThreads = BrokerKey<Int?>(
        "num.network.threads", .int, default: nil, .between(1, 1024), .count,
        meaning: "Number of shards, the threads that own connections and partitions. Not set: one for each "
            + "processor that the process may use, and at most one for each 256 MiB of its memory.")
    public static let socketRequestBytesMax = BrokerKey<Int>(
        "socket.request.max.bytes", .int, default: "104857600", .atLeast(1), .bytes,
        meaning: "Largest request that is accepted. A connection that sends a larger one is closed.")
    public static let queuedRequestBytesMax = BrokerKey<Int>(
        "queued.max.request.bytes", .long, default: "134217728", .betweenOr(1_048_576, .max, special: -1), .bytes,
        meaning: "Bytes of requests held in memory at once, divided evenly among the shards. A user's large requests "
            + "are read one at a time while it exceeds its share. -1: no limit. \(smallMemoryNote)")
    public static let responseBufferBytes = BrokerKey<Int>(
        "myelin.response.buffer.bytes", .long, default: "268435456", .atLeast(1_048_576), .bytes,
        meaning: "Bytes of responses held in memory until clients read them. A user's fetches shrink as it fills its "
            + "share, and then wait. \(smallMemoryNote)")
    public static let connectionsMax = BrokerKey<Int>(
        "max.connections", .int, default: "2147483647", .atLeast(0), .count, scope: .clusterWide,
        meaning: "Maximum number of open Kafka connections. A further one is closed as soon as it is accepted.")
    public static let connectionsPerAddressMax = BrokerKey<Int>(
        "max.connections.per.ip", .int, default: "2147483647", .atLeast(0), .count, scope: .clusterWide,
        meaning: "Maximum number of open Kafka connections from one address. A further one is closed as soon as it is "
            + "accepted.")
    public static let connectionsPerAddressOverrides = BrokerKey<AddressCounts>(
        "max.connections.per.ip.overrides", .list, default: "", .addressCounts, scope: .clusterWide,
        meaning: "Connection limits for individual addresses, which override max.connections.per.ip.")
    public static let connectionRateMax = BrokerKey<Int>(
        "max.connection.creation.rate", .int, default: "2147483647", .atLeast(1), .count, scope: .clusterWide,
        meaning: "New connections per second that are served without delay. Further ones wait unread. To limit one "
            + "address, use the quota connection_creation_rate.")
    public static let firstRequestMilliseconds = BrokerKey<Int>(
        "myelin.connection.first.request.ms", .long, default: "30000", .atLeast(1), .milliseconds,
        meaning: "Time within which a new connection must send its first complete request, or it is closed.")
    public static let requestReceiveMilliseconds = BrokerKey<Int>(
        "myelin.request.receive.timeout.ms", .long, default: "60000", .atLeast(1), .milliseconds,
        meaning: "Time within which a partly received request must be complete, or its connection is closed.")
    public static let requestReceiveRateMin = BrokerKey<Int>(
        "myelin.request.receive.bytes.per.second.min", .int, default: "1024", .atLeast(0), .bytes,
        meaning: "Minimum rate at which a request must arrive, checked from its tenth second on. A slower connection "
            + "is closed.")
    public static let connectionRequestBytesMax = BrokerKey<Int>(
        "myelin.connection.request.bytes.max", .int, default: "16777216", .atLeast(1), .bytes,
        meaning: "Bytes of unanswered requests at which the broker stops reading from a connection. A single request "
            + "may be larger.")
    public static let quotaWindowCount = BrokerKey<Int>(
        "quota.window.num", .int, default: "11", .between(2, 1_000), .count,
        meaning: "Number of windows over which client quotas are averaged, including the current one. A client may "
            + "burst up to the allowance of (quota.window.num - 1) windows.")
    public static let quotaWindowSeconds = BrokerKey<Int>(
        "quota.window.size.seconds", .int, default: "1", .between(1, 3_600), .seconds,
        meaning: "Length of one window of client quotas, in seconds.")
    public static let controllerQuotaWindowCount = BrokerKey<Int>(
        "controller.quota.window.num", .int, default: "11", .between(2, 1_000), .count,
        meaning: "Like quota.window.num, but for controller_mutation_rate, for which the current window counts in full."
    )
    public static let controllerQuotaWindowSeconds = BrokerKey<Int>(
        "controller.quota.window.size.seconds", .int, default: "1", .between(1, 3_600), .seconds,
        meaning: "Length of one window of controller_mutation_rate, in seconds.")
    public static let telemetryBytesMax = BrokerKey<Int>(
        "telemetry.max.bytes", .int, default: "1048576", .between(1, 16_777_216), .bytes,
        meaning: "Largest metrics push that a client may send (KIP-714), measured after compression. It may decompress "
            + "to four times this size.")
    public static let connectionsIdleMilliseconds = BrokerKey<Int>(
        "connections.max.idle.ms", .long, default: "600000", .atLeast(1), .milliseconds,
        meaning: "Time without a request after which a connection is closed.")
    public static let fetchBytesMax = BrokerKey<Int>(
        "fetch.max.bytes", .int, default: "57671680", .atLeast(1024), .bytes,
        meaning:
            "Maximum size of one fetch response, whatever the client asks for. At least one batch is always returned.")
    public static let fetchSessionSlots = BrokerKey<Int>(
        "max.incremental.fetch.session.cache.slots", .int, default: "1000", .atLeast(0), .count,
        meaning: "Maximum number of fetch sessions (KIP-227). A client without a session sends all its partitions in "
            + "every fetch.")
}
