// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// What a cloud charges for moving records: bytes between racks, and requests to the object store.
public struct Transfers: Hashable, Sendable {
    package static let valueCount = 8

    /// From producers, and to readers, in another rack than the broker's.
    public var crossRackInByteCount: Int64 = 0, crossRackOutByteCount: Int64 = 0
    /// From producers, and to readers, whose rack is not known.
    public var unknownRackInByteCount: Int64 = 0, unknownRackOutByteCount: Int64 = 0
    /// Sent to followers in other racks over the network, although the topic replicates through the store.
    public var fallbackByteCount: Int64 = 0
    /// What followers in other racks got through the store.
    public var storeReplicatedByteCount: Int64 = 0
    /// PUT and LIST requests, which stores price alike.
    public var storeWriteCount: Int64 = 0
    /// GET requests.
    public var storeReadCount: Int64 = 0

    public init() {}

    /// - Parameter value: Gives the count at an index of `values`.
    package init(_ value: (Int) -> Int64) {
        crossRackInByteCount = value(0)
        crossRackOutByteCount = value(1)
        unknownRackInByteCount = value(2)
        unknownRackOutByteCount = value(3)
        fallbackByteCount = value(4)
        storeReplicatedByteCount = value(5)
        storeWriteCount = value(6)
        storeReadCount = value(7)
    }

    /// The counts in the order in which they are stored.
    package var values: [Int64] {
        [
            crossRackInByteCount, crossRackOutByteCount, unknownRackInByteCount, unknownRackOutByteCount,
            fallbackByteCount, storeReplicatedByteCount, storeWriteCount, storeReadCount,
        ]
    }

    public var isEmpty: Bool { self == Transfers() }
    public var unknownRackByteCount: Int64 { unknownRackInByteCount.clampedPlus(unknownRackOutByteCount) }
    public var crossRackByteCount: Int64 {
        crossRackInByteCount.clampedPlus(crossRackOutByteCount).clampedPlus(fallbackByteCount)
    }

    public static func += (total: inout Transfers, more: Transfers) {
        total.crossRackInByteCount.addClamping(more.crossRackInByteCount)
        total.crossRackOutByteCount.addClamping(more.crossRackOutByteCount)
        total.unknownRackInByteCount.addClamping(more.unknownRackInByteCount)
        total.unknownRackOutByteCount.addClamping(more.unknownRackOutByteCount)
        total.fallbackByteCount.addClamping(more.fallbackByteCount)
        total.storeReplicatedByteCount.addClamping(more.storeReplicatedByteCount)
        total.storeWriteCount.addClamping(more.storeWriteCount)
        total.storeReadCount.addClamping(more.storeReadCount)
    }
}

/// The transfers that one user has caused with one topic.
public struct TransferFact: Hashable, Sendable {
    public var topic: MeteredTopic
    /// Empty for what the topic's owner pays: replication, the store, and the platform's own readers.
    public var principal: String
    public var transfers: Transfers

    public init(_ topic: MeteredTopic, principal: String, _ transfers: Transfers = Transfers()) {
        self.topic = topic
        self.principal = principal
        self.transfers = transfers
    }
}
