// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import Primitives
public import Usage

/// What a topic's users would save in a month if its records stayed out of the traffic between zones.
public struct ZoneSavings: Hashable, Sendable {
    public enum Change: String, Codable, CaseIterable, Sendable {
        /// Every reader has a rack, and reads from a replica there.
        case readerRacks
        /// The topic replicates through the object store.
        case storeReplication
        /// Every producer names its zone. This needs `storeReplication` too.
        case producerZones
    }

    /// Amounts are in minor units.
    public struct Item: Hashable, Sendable {
        public let change: Change
        /// The bytes that cross racks today, or whose rack is not known.
        public let byteCount: Int64
        public let saved: Int64
        /// The store's requests, as if no other topic shared them.
        public let added: Int64

        /// Negative if the change does not pay.
        public var net: Int64 { saved - added }
    }

    /// By default, a broker writes an object after this time, or once it has this many bytes.
    private static let objectMilliseconds: Int64 = 250
    private static let objectByteCount: Int64 = 8 << 20

    /// Only the changes that concern some bytes.
    public let items: [Item]

    /// Prices the topic as if its tenant had no other. Nil if `period` is too short to tell.
    ///
    /// - Parameters:
    ///   - use: The `savableUse` of the topic's flows in `period`.
    ///   - usesStore: Whether the topic replicates through the store already.
    ///   - leaderCount: How many brokers lead its partitions.
    public init?(
        _ use: Consumption, during period: ObservedPeriod, usesStore: Bool, leaderCount: Int, replicaCount: Int,
        on plan: Plan, in month: Month, _ currency: Currency
    ) {
        guard !period.isTooEarly, period.milliseconds > 0 else { return nil }
        let milliseconds = Int64(month.days.count) * Day.milliseconds
        let observed = use.values
        let monthly = Consumption { period.scale(observed[$0], toMilliseconds: milliseconds) ?? 0 }

        func amount(_ meter: Meter, _ quantity: Int64) -> Int64 {
            plan.rate(of: meter)?.amount(of: Int128(quantity), in: month, currency) ?? 0
        }
        func item(_ change: Change, added: Int64 = 0) -> Item {
            let counts = change.byteCounts(in: use)
            let crossing: Int64 = period.scale(counts.crossing, toMilliseconds: milliseconds) ?? 0
            let unknown: Int64 = period.scale(counts.unknown, toMilliseconds: milliseconds) ?? 0
            return Item(
                change: change, byteCount: crossing.clampedPlus(unknown),
                saved: amount(.crossRackBytes, crossing) + amount(.unknownRackBytes, unknown), added: added)
        }

        // A batch begins at most one object.
        let timedCount = min(monthly.written.requestCount, Int64(leaderCount) * milliseconds / Self.objectMilliseconds)
        let objectCount = max(timedCount, monthly.written.byteCount / Self.objectByteCount)
        let readCount = objectCount.clampedTimes(Int64(max(0, replicaCount - 1)))
        let requests = amount(.storeWriteRequests, objectCount) + amount(.storeReadRequests, readCount)
        let all = [item(.readerRacks), item(.storeReplication, added: requests), item(.producerZones)]
        items = all.filter { $0.byteCount > 0 && !(usesStore && $0.change == .storeReplication) }
    }

    /// The sum of `flows` without the reads of links, lake workers and portals, which have no user. No setting of a
    /// consumer changes those, and a link from another region has no replica in its zone.
    public static func savableUse(of flows: [Flow]) -> Consumption {
        var total = Consumption()
        for flow in flows {
            var use = flow.use
            if flow.principal.isEmpty {
                use.crossRackByteCount = use.crossRackByteCount.clampedMinus(use.transfers.crossRackOutByteCount)
                use.transfers.crossRackOutByteCount = 0
                use.transfers.unknownRackOutByteCount = 0
            }
            total += use
        }
        return total
    }
}

extension ZoneSavings.Change {
    /// The bytes that the change concerns.
    public func byteCount(in use: Consumption) -> Int64 {
        let counts = byteCounts(in: use)
        return counts.crossing.clampedPlus(counts.unknown)
    }

    fileprivate func byteCounts(in use: Consumption) -> (crossing: Int64, unknown: Int64) {
        let transfers = use.transfers
        switch self {
        case .readerRacks: return (transfers.crossRackOutByteCount, transfers.unknownRackOutByteCount)
        case .producerZones: return (transfers.crossRackInByteCount, transfers.unknownRackInByteCount)
        case .storeReplication:
            let ofFollowers = use.crossRackByteCount.clampedMinus(transfers.crossRackByteCount)
            return (min(ofFollowers, use.replicatedByteCount), 0)
        }
    }
}
