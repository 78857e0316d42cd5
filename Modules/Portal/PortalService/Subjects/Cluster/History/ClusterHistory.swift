// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
package import Primitives

/// A time during which a broker was down or unfit, or replicas were moving.
package struct ClusterEvent: Equatable, Sendable {
    package let label: String
    package let isWarning: Bool
    package let since: Timestamp
    package var until: Timestamp

    package init(_ label: String, isWarning: Bool, at time: Timestamp) {
        self.label = label
        self.isWarning = isWarning
        since = time
        until = time
    }
}

/// The figures of a cluster over the last 30 days, in about half a megabyte.
///
/// - SeeAlso: docs/contributing/decisions/0075-cluster-history.md
package struct ClusterHistory: Sendable {
    /// Further brokers count in the cluster's figures, but get no history of their own.
    package static let brokerCountMax = 100
    private static let eventCountMax = 200
    /// An event that is seen again within this time has not ended.
    private static let eventGapMilliseconds: Int64 = 60_000

    /// For the last hour, the last day and the last 30 days. `HistoryPeriod.track` selects one.
    private var cluster = [
        FigureTrack(stepSeconds: 20, capacity: 180, width: ClusterReading.width),
        FigureTrack(stepSeconds: 60, capacity: 1_440, width: ClusterReading.width),
        FigureTrack(stepSeconds: 3_600, capacity: 720, width: ClusterReading.width),
    ]
    /// Each broker's bytes in and out together, only as finely as a sparkline shows them.
    private var brokers: [NodeID: [FigureTrack]] = [:]
    /// Ascending by their beginning.
    private var events: [ClusterEvent] = []

    private static let newBrokerTracks = [
        FigureTrack(stepSeconds: 60, capacity: 60, width: 1),
        FigureTrack(stepSeconds: 1_800, capacity: 48, width: 1),
        FigureTrack(stepSeconds: 21_600, capacity: 120, width: 1),
    ]

    package init() {}

    /// Adds a reading that stands for the last `seconds`.
    package mutating func add(_ reading: ClusterReading, lasting seconds: Double) {
        let (time, figures) = (reading.sample.time.timestamp, reading.figures)
        for index in cluster.indices { cluster[index].add(figures, lasting: seconds, at: time) }
        for (id, rates) in reading.brokers.sorted(by: { $0.key < $1.key }) {
            if brokers[id] == nil, brokers.count < Self.brokerCountMax { brokers[id] = Self.newBrokerTracks }
            let traffic = rates.bytesInPerSecond + rates.bytesOutPerSecond
            for index in Self.newBrokerTracks.indices { brokers[id]?[index].add([traffic], lasting: seconds, at: time) }
        }
    }

    /// Begins an event, or prolongs it.
    package mutating func add(_ event: ClusterEvent) {
        if let index = events.lastIndex(where: { $0.label == event.label }),
            (0...Self.eventGapMilliseconds).contains(event.since.rawValue - events[index].until.rawValue)
        {
            events[index].until = event.until
        } else {
            events = events.suffix(Self.eventCountMax - 1) + [event]
        }
    }

    /// Makes room for new brokers.
    package mutating func forgetBrokers(except registered: Set<NodeID>) {
        brokers = brokers.filter { registered.contains($0.key) }
    }

    /// A shorter period if that has all that was measured in `period`, so that a young history is more than a point.
    package func finestPeriod(showingAllOf period: HistoryPeriod, until now: Timestamp) -> HistoryPeriod {
        let shorter: HistoryPeriod = period == .day ? .hour : .day
        let (start, shorterStart) = (now.rawValue - period.milliseconds, now.rawValue - shorter.milliseconds)
        guard period != .hour else { return period }
        guard !cluster[period.track].hasStep(beginningIn: start..<shorterStart) else { return period }
        return finestPeriod(showingAllOf: shorter, until: now)
    }

    /// One sample for each step of the period.
    package func samples(over period: HistoryPeriod, until now: Timestamp) -> [ClusterSample] {
        ClusterReading.samples(of: cluster[period.track].rows(lasting: period.milliseconds, until: now))
    }

    /// Each broker's bytes in and out per second, for each step of the period.
    package func traffic(over period: HistoryPeriod, until now: Timestamp) -> [NodeID: [Double?]] {
        brokers.mapValues { $0[period.track].rows(lasting: period.milliseconds, until: now).map { $0.figures[0] } }
    }

    package func events(over period: HistoryPeriod, until now: Timestamp) -> [ClusterEvent] {
        events.filter { $0.until > now.advanced(byMilliseconds: -period.milliseconds) && $0.since <= now }
    }
}

extension HistoryPeriod {
    fileprivate var track: Int {
        switch self {
        case .hour: 0
        case .day: 1
        case .week, .month: 2
        }
    }
}

/// - SeeAlso: docs/contributing/formats/cluster-history.md
extension ClusterHistory {
    package enum Unreadable: Error, Equatable {
        case wrongChecksum
        case unknownVersion(Int16)
    }

    /// It rises with any change of the tracks' steps, capacities or columns.
    private static let version: Int16 = 1

    package init(decoding bytes: [UInt8]) throws {
        var reader = ByteReader(SharedBytes(bytes))
        guard try reader.readInteger() as UInt32 == CRC32C.checksum(of: Array(bytes.dropFirst(4))) else {
            throw Unreadable.wrongChecksum
        }
        let version = try reader.readInt16()
        guard version == Self.version else { throw Unreadable.unknownVersion(version) }
        for index in cluster.indices { try cluster[index].read(from: &reader) }
        for _ in 0..<(try reader.readCount(atMost: Self.brokerCountMax)) {
            let id = NodeID(try reader.readInt32())
            var tracks = Self.newBrokerTracks
            for index in tracks.indices { try tracks[index].read(from: &reader) }
            brokers[id] = tracks
        }
        for _ in 0..<(try reader.readCount(atMost: Self.eventCountMax)) {
            let label = try reader.readString(count: try reader.readCount(atMost: bytes.count))
            var event = ClusterEvent(label, isWarning: try reader.readBool(), at: Timestamp(try reader.readInt64()))
            event.until = Timestamp(try reader.readInt64())
            events.append(event)
        }
        try reader.finish()
    }

    package var encoded: [UInt8] {
        var writer = ByteWriter()
        writer.writeZeros(4)
        writer.writeInt16(Self.version)
        for track in cluster { track.write(to: &writer) }
        writer.writeInt32(Int32(brokers.count))
        for (id, tracks) in brokers.sorted(by: { $0.key < $1.key }) {
            writer.writeInt32(id.rawValue)
            for track in tracks { track.write(to: &writer) }
        }
        writer.writeInt32(Int32(events.count))
        for event in events {
            writer.writeInt32(Int32(event.label.utf8.count))
            writer.writeUTF8(event.label)
            writer.writeBool(event.isWarning)
            writer.writeInt64(event.since.rawValue)
            writer.writeInt64(event.until.rawValue)
        }
        writer.overwriteInteger(CRC32C.checksum(of: Array(writer.bytes.dropFirst(4))), at: 0)
        return writer.bytes
    }
}
