// SPDX-License-Identifier: Apache-2.0

/// How the records of a topic reach the followers in other racks.
public enum ReplicationPath: String, SettingChoice {
    case network, store
}

/// Broker settings of replication through the object store.
let relaySettings: [BrokerSetting] = [.relayLingerMilliseconds, .relayTimeoutMilliseconds, .relayBufferBytes]

extension BrokerSetting {
    public static let relayLingerMilliseconds = BrokerKey<Int>(
        "myelin.replication.store.linger.ms", .int, default: "250", .between(0, 5_000), .milliseconds,
        meaning: "How long a broker collects batches for one object, in topics that replicate through the store. At "
            + "most half of myelin.replication.store.timeout.ms applies.")
    public static let relayTimeoutMilliseconds = BrokerKey<Int>(
        "myelin.replication.store.timeout.ms", .int, default: "1500", .between(10, 10_000), .milliseconds,
        meaning: "Time after which a batch that has not reached a follower through the store is sent over the "
            + "network. At most a third of replica.lag.time.max.ms applies.")
    public static let relayBufferBytes = BrokerKey<Int>(
        "myelin.replication.store.buffer.bytes", .long, default: "268435456", .atLeast(1_048_576), .bytes,
        meaning: "Memory for the objects that a broker has downloaded for replication. Uploads and waiting produce "
            + "requests may each take half as much. \(smallMemoryNote)")
}

let topicRelaySettings: [TopicSetting] = [.replicationPath]

extension TopicSetting {
    public static let replicationPath = TopicKey<ReplicationPath>(
        "myelin.replication.via", .string, default: "network", ReplicationPath.allowedValues, link: .local,
        meaning: "How records reach the followers in other racks. store avoids cross-zone traffic, but every "
            + "acknowledgement, also with acks=1, waits for the object store.")
}
