// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch

/// Decides whether a mirror that continues with its source's log ends up with the source's last value of every key.
///
/// Compaction keeps that value, so the answer is yes for two copies of one log, however each was compacted. The
/// comparison reads both logs up to the mirror's end, and then the source's until it has overwritten every difference.
package struct KeyComparison {
    package enum Step: Equatable, Sendable {
        case readMirror(from: Offset)
        case readSource(from: Offset)
        /// The logs do not count as agreeing if they have too many keys to compare.
        case done(agrees: Bool)
    }

    /// The keys whose hashes leave `remainder` when divided by `divisor`.
    private struct Share {
        var divisor: UInt = 1
        var remainder: UInt = 0

        func contains(_ key: UInt) -> Bool { key % divisor == remainder }
    }

    /// Bounds the memory of one pass, at about 50 MB.
    package static let keyCountMax = 500_000
    /// Each share of the keys takes a pass over both logs.
    private static let shareCountMax: UInt = 8

    private let end: Offset
    private let keyCountMax: Int
    private var share = Share()
    private var laterShares: [Share] = []
    private var hasTooManyKeys = false
    private var (own, theirs) = (LastValues(), LastValues())
    private var (ownPosition, sourcePosition, sourceEnd) = (Offset.zero, Offset.zero, Offset.zero)
    /// Nil until both logs are read up to `end`.
    private var differing: Set<UInt>?

    /// - Parameter end: Of the mirror's log.
    package init(below end: Offset, keyCountMax: Int = keyCountMax) {
        (self.end, self.keyCountMax) = (end, keyCountMax)
    }

    /// - Parameter start: The later of the two log starts. Records before it do not count.
    package mutating func next(from start: Offset) -> Step {
        guard !hasTooManyKeys else { return .done(agrees: false) }
        (ownPosition, sourcePosition) = (max(ownPosition, start), max(sourcePosition, start))
        guard ownPosition >= end else { return .readMirror(from: ownPosition) }
        guard sourcePosition >= end else { return .readSource(from: sourcePosition) }
        let keys = own.keys(differingFrom: theirs, from: start)
        guard keys.isEmpty else {
            own.keep(keys.contains)
            theirs.keep(keys.contains)
            differing = keys
            return sourcePosition < sourceEnd ? .readSource(from: sourcePosition) : .done(agrees: false)
        }
        guard let next = laterShares.popLast() else { return .done(agrees: true) }
        (share, own, theirs, differing) = (next, LastValues(), LastValues(), nil)
        (ownPosition, sourcePosition) = (.zero, .zero)
        return self.next(from: start)
    }

    /// Takes what `.readMirror` has asked for.
    package mutating func take(mirror batches: [Batch], using decompressor: Decompressor) throws(RecordsError) {
        for batch in batches where batch.header.nextOffset > ownPosition && !hasTooManyKeys {
            try own.add(batch, using: decompressor, where: share.contains)
            ownPosition = batch.header.nextOffset
            makeRoom()
        }
    }

    /// Takes what `.readSource` has asked for.
    package mutating func take(source batches: [Batch], endingAt sourceEnd: Offset, using decompressor: Decompressor)
        throws(RecordsError)
    {
        self.sourceEnd = sourceEnd
        for batch in batches where batch.header.nextOffset > sourcePosition && !hasTooManyKeys {
            if let differing {
                try own.add(batch, using: decompressor, where: differing.contains)
                try theirs.add(batch, using: decompressor, where: differing.contains)
            } else {
                guard batch.header.baseOffset < end else { return sourcePosition = end }
                try theirs.add(batch, using: decompressor, where: share.contains)
                makeRoom()
            }
            sourcePosition = batch.header.nextOffset
        }
    }

    /// Leaves half of the keys to a later pass while there are too many.
    private mutating func makeRoom() {
        while max(own.count, theirs.count) > keyCountMax {
            guard share.divisor < Self.shareCountMax else { return hasTooManyKeys = true }
            laterShares.append(Share(divisor: 2 * share.divisor, remainder: share.remainder + share.divisor))
            share.divisor *= 2
            own.keep(share.contains)
            theirs.keep(share.contains)
        }
    }
}

/// The last record of each key that a `read_committed` consumer gets from a log. A key is known by its 64-bit hash.
private struct LastValues {
    private struct Entry: Equatable {
        let offset: Offset
        /// A hash; nil for a tombstone.
        let value: Int32?
    }

    private var committed: [UInt: Entry] = [:]
    private var open: [ProducerID: [UInt: Entry]] = [:]

    var count: Int { open.values.reduce(committed.count) { $0 + $1.count } }

    mutating func add(_ batch: Batch, using decompressor: Decompressor, where isWanted: (UInt) -> Bool)
        throws(RecordsError)
    {
        let header = batch.header
        guard !header.isControl else {
            let entries = open.removeValue(forKey: header.producerID) ?? [:]
            guard EndTransactionMarker(batch)?.outcome == .committed else { return }
            return committed.merge(entries) { $0.offset > $1.offset ? $0 : $1 }
        }
        guard !header.isEmpty else { return }
        var records = try Records(batch, using: decompressor)
        while let record = try records.next() {
            guard let key = record.key.map({ UInt(bitPattern: $0.hashValue) }), isWanted(key) else { continue }
            let entry = Entry(
                offset: record.offset, value: record.value.map { Int32(truncatingIfNeeded: $0.hashValue) })
            if header.isTransactional {
                open[header.producerID, default: [:]][key] = entry
            } else {
                committed[key] = entry
            }
        }
    }

    mutating func keep(_ isWanted: (UInt) -> Bool) {
        committed = committed.filter { isWanted($0.key) }
        open = open.mapValues { $0.filter { isWanted($0.key) } }
    }

    /// The keys that have another value in `other`, or will have one if an open transaction commits.
    func keys(differingFrom other: LastValues, from start: Offset) -> Set<UInt> {
        var keys: Set<UInt> = []
        for (one, another) in [(self, other), (other, self)] {
            for (key, entry) in one.committed
            where entry.offset >= start && entry.value != nil && another.committed[key] != entry {
                keys.insert(key)
            }
            for (producer, entries) in one.open {
                for (key, entry) in entries where entry.offset >= start && another.open[producer]?[key] != entry {
                    keys.insert(key)
                }
            }
        }
        return keys
    }
}
