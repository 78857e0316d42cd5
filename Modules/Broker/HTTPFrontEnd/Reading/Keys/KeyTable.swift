// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// The place of the last record of each key in each partition, by the key's hash.
///
/// An entry has 32 bytes, and the table is between two thirds and 85 % full. It has 256 parts that grow one at a time,
/// so growing neither doubles its memory nor keeps a lookup waiting.
package struct KeyTable: Sendable {
    package struct Entry: Equatable, Sendable {
        /// With `check`, 96 bits of a hash under a secret. Among ten million keys, two have the same in one of 10^15
        /// tables.
        fileprivate let hash: UInt64
        fileprivate let check: UInt32
        /// The partition's index, or its complement for a tombstone.
        fileprivate let place: Int32
        /// Negative in a free slot.
        package let offset: Offset
        package let timestamp: Timestamp

        fileprivate static let free = Entry(hash: 0, check: 0, place: 0, offset: Offset(-1), timestamp: .none)

        package var partition: Int { Int(isTombstone ? ~place : place) }
        package var isTombstone: Bool { place < 0 }
        fileprivate var isFree: Bool { offset < .zero }
    }

    private struct Part {
        /// Open addressing with linear probing. Unless it is empty, it has a free slot.
        var slots: [Entry] = []
        var count = 0

        func home(of hash: UInt64) -> Int { Int(((hash & 0xffff_ffff) * UInt64(slots.count)) >> 32) }

        func after(_ slot: Int) -> Int { slot + 1 == slots.count ? 0 : slot + 1 }

        func forEach(of hash: UInt64, _ check: UInt32, _ body: (Entry) -> Void) {
            guard !slots.isEmpty else { return }
            var slot = home(of: hash)
            while !slots[slot].isFree {
                if slots[slot].hash == hash, slots[slot].check == check { body(slots[slot]) }
                slot = after(slot)
            }
        }

        mutating func set(_ entry: Entry) {
            var slot = home(of: entry.hash)
            while !slots[slot].isFree {
                let known = slots[slot]
                if known.hash == entry.hash, known.check == entry.check, known.partition == entry.partition { break }
                slot = after(slot)
            }
            if slots[slot].isFree { count += 1 }
            slots[slot] = entry
        }

        /// A key goes only with all its entries, or an earlier value in another partition would come back.
        func rebuilt(without isExpired: (Entry) -> Bool) -> Part {
            let kept = slots.filter { entry in
                guard !entry.isFree, isExpired(entry) else { return !entry.isFree }
                var isNeeded = false
                forEach(of: entry.hash, entry.check) { isNeeded = isNeeded || !isExpired($0) }
                return isNeeded
            }
            var part = Part(slots: Array(repeating: .free, count: kept.count * 3 / 2 + 4))
            for entry in kept { part.set(entry) }
            return part
        }
    }

    private var parts = Array(repeating: Part(), count: 256)
    package private(set) var byteCount = 0

    package init() {}

    /// Replaces the key's entry for that partition.
    ///
    /// - Parameter isExpired: Whether the log no longer has an entry's record. The table asks before it grows.
    package mutating func set(_ entry: Entry, dropping isExpired: (Entry) -> Bool) {
        let index = Int(entry.hash >> 56)
        if (parts[index].count + 1) * 100 > parts[index].slots.count * 85 {
            let rebuilt = parts[index].rebuilt(without: isExpired)
            byteCount += (rebuilt.slots.count - parts[index].slots.count) * MemoryLayout<Entry>.stride
            parts[index] = rebuilt
        }
        parts[index].set(entry)
    }

    /// The key's latest record. Between partitions the timestamp decides, and then the higher index, so the result does
    /// not depend on the order in which the partitions were read.
    package func latest(of hash: KeyHash) -> Entry? {
        var latest: Entry?
        parts[Int(hash.high >> 56)].forEach(of: hash.high, UInt32(truncatingIfNeeded: hash.low)) { entry in
            if let known = latest, (known.timestamp, known.partition) > (entry.timestamp, entry.partition) { return }
            latest = entry
        }
        return latest
    }

    /// Some record with a value, which depends only on the hash while the table stays the same.
    func decoy(for hash: KeyHash) -> Entry? {
        for step in parts.indices {
            let part = parts[(Int(hash.high >> 56) + step) % parts.count]
            let start = part.home(of: hash.high)
            let isValue = { (entry: Entry) in !entry.isFree && !entry.isTombstone }
            if let entry = part.slots[start...].first(where: isValue) ?? part.slots.first(where: isValue) {
                return entry
            }
        }
        return nil
    }
}

extension KeyTable.Entry {
    package init(_ hash: KeyHash, partition: Int, offset: Offset, timestamp: Timestamp, isTombstone: Bool) {
        self.init(
            hash: hash.high, check: UInt32(truncatingIfNeeded: hash.low),
            place: isTombstone ? ~Int32(partition) : Int32(partition), offset: offset, timestamp: timestamp)
    }
}
