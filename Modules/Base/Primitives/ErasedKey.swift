// SPDX-License-Identifier: Apache-2.0

/// A key of a compacted partition from which an erasure has removed a record. The key's earlier records go too, or one
/// of them would become its current value.
///
/// - SeeAlso: docs/contributing/formats/erasures.md
public struct ErasedKey: Hashable, Sendable, Codable {
    /// Of one order. With these, the largest order still fits into one message between controllers.
    public static let countMax = 16_000
    private static let byteCount = 4 + 8 + 16

    public var partition: PartitionIndex
    /// The `SubjectHash` of the key's bytes, under the order's key.
    public var hash: UInt128
    /// That of the key's latest erased record.
    public var offset: Offset

    public init(_ hash: UInt128, in partition: PartitionIndex, at offset: Offset) {
        (self.hash, self.partition, self.offset) = (hash, partition, offset)
    }

    public static func bytes(of keys: [ErasedKey]) -> SharedBytes {
        var writer = ByteWriter(capacity: byteCount * keys.count)
        for key in keys {
            writer.writeInteger(key.partition.rawValue)
            writer.writeInteger(key.offset.rawValue)
            writer.writeInteger(UInt64(truncatingIfNeeded: key.hash >> 64))
            writer.writeInteger(UInt64(truncatingIfNeeded: key.hash))
        }
        return writer.shared
    }

    /// The reverse of `bytes(of:)`; nil for any other bytes.
    public static func list(in bytes: SharedBytes) -> [ErasedKey]? {
        guard bytes.count.isMultiple(of: byteCount), bytes.count <= byteCount * countMax else { return nil }
        var keys: [ErasedKey] = []
        for start in stride(from: 0, to: bytes.count, by: byteCount) {
            let (partition, offset): (Int32, Int64) = (
                bytes.loadBigEndian(at: start), bytes.loadBigEndian(at: start + 4)
            )
            guard partition >= 0, offset >= 0,
                let hash = SubjectHash.numbers(in: bytes.slice(from: start + 12, count: 16))?.first
            else { return nil }
            keys.append(ErasedKey(hash, in: PartitionIndex(partition), at: Offset(offset)))
        }
        return keys
    }
}

extension [ErasedKey] {
    /// The offsets of one partition's keys, by their hashes.
    public func offsets(in partition: PartitionIndex) -> [UInt128: Offset] {
        Dictionary(lazy.filter { $0.partition == partition }.map { ($0.hash, $0.offset) }) { Swift.max($0, $1) }
    }
}
