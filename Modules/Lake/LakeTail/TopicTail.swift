// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import MyelinClient
package import Primitives
internal import Tenancy

/// Which records after those of the table a caller needs.
package enum TailRange: Sendable {
    /// All of them, unless more than this many offsets have not been read yet.
    case whole(unreadCountMax: Int64 = .max)
    /// At least those with a timestamp from this one on, and those of the sample if the limits allow that.
    case since(Timestamp)
    /// A few of the latest, only for their columns.
    case sample
}

/// The tail of one topic. It decides whether the rows that it has are still those of a fresh reading.
///
/// It is `Sendable` because `Tails` uses it only within `turn`.
final class TopicTail: @unchecked Sendable {
    private static let sampleCount: Int64 = 1_000
    /// Readings of one call. A log that changes under each of them is not read.
    private static let attemptCountMax = 3

    let turn = Turn()
    private(set) var reader: TailReader?
    /// A reading from these offsets has exceeded a limit while the logs had this size.
    private var overflow: (topicID: TopicID, starts: [Offset], logByteCount: Int64)?

    func rows(_ range: TailRange, of source: TailSource, recordCountMax: Int) async throws -> TailRows {
        // The portal may be in another region than the topic has to stay in.
        let mayKeep = source.topic.residency == nil && !source.orders.isErasing
        defer { if !mayKeep { reader = nil } }
        for attempt in 1...Self.attemptCountMax {
            let look = try await TopicLook(at: source)
            let chosen = try await reader(for: range, look, source, recordCountMax: recordCountMax)
            do {
                var rows = try await chosen.rows(at: look, of: source, recordCountMax: recordCountMax)
                rows.isHeldBack = zip(look.partitions, rows.ends).contains { $0.highWatermark > $1 }
                return rows
            } catch is TailReader.Outdated {
                reader = nil
            } catch TailRefusal.tooLong {
                overflow = (look.topic.topicID, chosen.starts, look.byteCount)
                reader = nil
                // The reading may have begun earlier than this caller needs.
                guard case .since = range, attempt < Self.attemptCountMax else {
                    throw TailRefusal.tooLong(recordCount: nil)
                }
            } catch TailRefusal.tableLacksMask {
                reader = nil
                throw TailRefusal.tableLacksMask
            }
        }
        throw TailRefusal.unreadable("its log has changed each time that it was read")
    }

    private func reader(for range: TailRange, _ look: TopicLook, _ source: TailSource, recordCountMax: Int)
        async throws -> TailReader
    {
        var known = reader.take()
        let basis = try TailReader.Basis(source, look)
        guard let edition = try await source.edition(Set(known?.edition.letterMasks.keys ?? [:].keys)) else {
            throw TailRefusal.unreadable("the topic has been deleted")
        }
        if known?.basis != basis || known?.edition != edition || source.orders.isErasing { known = nil }
        reader = known
        /// Offsets say little about a compacted topic, whose records are counted while they are read.
        func excess(from starts: [Offset]) -> TailRefusal? {
            let count = look.distance(from: starts)
            if count > recordCountMax, !look.topic.isCompacted { return .tooLong(recordCount: count) }
            let isAll = starts == look.partitions.map(\.logStartOffset) && count > 0
            if isAll, look.byteCount > TailReader.byteCountMax { return .tooLong(recordCount: nil) }
            guard let overflow, overflow.topicID == basis.topicID, look.byteCount >= overflow.logByteCount else {
                return nil
            }
            return zip(starts, overflow.starts).allSatisfy(<=) ? .tooLong(recordCount: nil) : nil
        }
        var (starts, since) = (basis.positions.offsets, Timestamp?.none)
        let share = max(1, min(Self.sampleCount, Int64(recordCountMax / 2)) / Int64(max(1, starts.count)))
        let sample = zip(starts, look.ends).map { max($0, Offset(max(0, $1.rawValue - share))) }
        switch range {
        case .whole(let unreadCountMax):
            if known?.since != nil { known = nil }
            if let excess = excess(from: starts) { throw excess }
            if look.distance(from: known?.positions.map(\.offset) ?? starts) > unreadCountMax {
                throw TailRefusal.tooLong(recordCount: nil)
            }
            if let known { return known }
        case .since(let time):
            if let known, known.since ?? time <= time, excess(from: known.starts) == nil { return known }
            let found = try await source.brokers.offsets(of: starts.indices.map(look.partition), at: .at(time))
            let first = starts.indices.map {
                max(starts[$0], min(found[look.partition($0)] ?? Offset(.max), look.ends[$0]))
            }
            // A quiet period would otherwise have no columns.
            let wider = zip(first, sample).map { min($0, $1) }
            let chosen = excess(from: wider) == nil ? wider : first
            if chosen != starts { (starts, since) = (chosen, time) }
            if let excess = excess(from: starts) { throw excess }
        case .sample:
            if let known, zip(known.starts, sample).allSatisfy(<=), known.since != nil,
                excess(from: known.starts) == nil
            {
                return known
            }
            return TailReader(basis, from: sample, since: Timestamp(.max), edition: edition)
        }
        let new = TailReader(basis, from: starts, since: since, edition: edition)
        reader = new
        return new
    }
}
