// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The latest batches of a leader's log that followers get through the object store.
///
/// It holds no records. Any entry can be forgotten at any time, and the leader then sends that batch from its log.
/// - SeeAlso: docs/contributing/internals/relay.md
public struct RelayBacklog: Sendable {
    /// A batch as a follower is sent it.
    public struct Piece: Hashable, Sendable {
        /// The leading bytes, if the object has the batch as its producer sent it.
        public let stamp: SharedBytes
        public let rest: RelayReference

        public var byteCount: Int { stamp.count + rest.byteCount }
    }

    /// How a follower gets its next batches.
    public enum Route: Hashable, Sendable {
        /// As bytes, up to the next batch that it gets through the store, if there is one.
        case network(until: Offset?)
        /// Not yet, because their object is under way.
        case wait
        case store
    }

    private struct Entry {
        let offsets: Range<Offset>
        let deadline: Instant
        /// The followers that wait for `piece`, or have its object.
        var readers: [NodeID]
        var piece: Piece?
    }

    /// Further batches go over the network.
    private static let entryCountMax = 65_536

    public var offers = RelayOffers()
    /// Until then, a new batch that has no offer goes over the network.
    public var uploadsResumeAt = Instant(nanoseconds: .min)
    /// Ascending by offset and by deadline.
    private var entries: [Entry] = []

    public init() {}

    /// Whether nothing is left to expire.
    public var isEmpty: Bool { entries.isEmpty && offers.isEmpty }

    /// Holds a batch back from `readers` until `settle` or the deadline, unless it is known or the backlog is full.
    public mutating func maybeHold(_ offsets: Range<Offset>, from readers: [NodeID], until deadline: Instant) -> Bool {
        guard entries.count < Self.entryCountMax, entries.last?.offsets.upperBound ?? .zero <= offsets.lowerBound else {
            return false
        }
        entries.append(Entry(offsets: offsets, deadline: deadline, readers: readers))
        return true
    }

    /// Ends the wait of the batch at `offset`. The readers that are not holders get its bytes.
    public mutating func settle(_ offset: Offset, stamp: SharedBytes = .empty, _ receipt: RelayReceipt?) {
        let place = place(of: offset)
        guard place < entries.count, entries[place].offsets.lowerBound == offset else { return }
        entries[place].piece = receipt.map { Piece(stamp: stamp, rest: $0.reference) }
        entries[place].readers.removeAll { receipt?.holders.contains($0) != true }
    }

    /// Lets a follower have the bytes of all present entries.
    public mutating func release(_ follower: NodeID) {
        for place in entries.indices where entries[place].readers.contains(follower) {
            entries[place].readers.removeAll { $0 == follower }
        }
    }

    public mutating func expire(at now: Instant) {
        entries.removeFirst(entries.prefix { $0.deadline <= now }.count)
        offers.expire(at: now)
    }

    public func route(from offset: Offset, to follower: NodeID) -> Route {
        let next = entries[place(of: offset)...].first { $0.readers.contains(follower) }
        guard let next, next.offsets.lowerBound == offset else { return .network(until: next?.offsets.lowerBound) }
        return next.piece == nil ? .wait : .store
    }

    /// The consecutive batches from `offset` on whose objects the follower has: at most `byteCountMax` bytes, but at
    /// least one batch if the route is `.store`.
    public func pieces(from offset: Offset, to follower: NodeID, byteCountMax: Int) -> (pieces: [Piece], end: Offset) {
        var pieces: [Piece] = []
        var end = offset
        var room = byteCountMax
        for entry in entries[place(of: offset)...] {
            guard entry.offsets.lowerBound == end, entry.readers.contains(follower), let piece = entry.piece,
                pieces.isEmpty || piece.byteCount <= room
            else { break }
            pieces.append(piece)
            end = entry.offsets.upperBound
            room -= piece.byteCount
        }
        return (pieces, end)
    }

    /// The index of the first entry that begins at or after `offset`.
    private func place(of offset: Offset) -> Int {
        var range = entries.indices
        while !range.isEmpty {
            let middle = range.lowerBound + range.count / 2
            let isBefore = entries[middle].offsets.lowerBound < offset
            range = isBefore ? middle + 1..<range.upperBound : range.lowerBound..<middle
        }
        return range.lowerBound
    }
}
