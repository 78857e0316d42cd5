// SPDX-License-Identifier: Apache-2.0

/// Why a topic's settings for the object store are refused, although each value is valid by itself.
public enum TierProblem: Hashable, Sendable, Codable, CustomStringConvertible {
    case internalTopic
    /// The broker was started without `myelin.store.url`.
    case noStore(broker: Int32)
    case storesDiffer(broker: Int32, store: String, other: Int32, otherStore: String)
    /// The brokers would keep more than the topic does. `name` is `retention.ms` or `retention.bytes`.
    case localExceedsTotal(name: String, local: Int, total: Int)
    /// Without uploads, the local limit could never free anything.
    case localLimitWithoutCopy(name: String)
    /// Switching off deletes records, which needs consent.
    case disableWithoutDelete
    case relayOfInternalTopic
    /// The broker has no object store, or another one than the first broker.
    case relayWithoutSharedStore(broker: Int32)

    public var description: String {
        switch self {
        case .internalTopic: "remote.storage.enable: the platform's own topics cannot be tiered"
        case .noStore(let broker):
            "remote.storage.enable: broker \(broker) has no object store: set the same myelin.store.url on every "
                + "broker, and restart them"
        case .storesDiffer(let broker, let store, let other, let otherStore):
            "remote.storage.enable: broker \(broker) has the object store \(store), and broker \(other) has "
                + "\(otherStore): set the same myelin.store.url on every broker, and restart them"
        case .localExceedsTotal(let name, let local, let total):
            "local.\(name) is \(local == -1 ? "-1 (no limit)" : String(local)) and must not exceed \(name), which is "
                + "\(total)"
        case .localLimitWithoutCopy(let name):
            "remote.log.copy.disable=true stops uploads, so local.\(name) could not be kept: set it to -2, or to the "
                + "value of \(name)"
        case .disableWithoutDelete:
            "switching remote.storage.enable off deletes the records that only the object store has: to do so, also "
                + "set remote.log.delete.on.disable=true; to keep them and stop uploading, set "
                + "remote.log.copy.disable=true instead"
        case .relayOfInternalTopic: "myelin.replication.via: the platform's own topics replicate over the network"
        case .relayWithoutSharedStore(let broker):
            "myelin.replication.via: broker \(broker) shares no object store with the others: set the same "
                + "myelin.store.url on every broker, and restart them"
        }
    }
}
