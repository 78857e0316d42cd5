// SPDX-License-Identifier: Apache-2.0

/// Looks people up in a list of which only keyed hashes are known. Every answer has positions in that list, ascending.
public struct SubjectIndex: Sendable {
    private struct Table {
        /// Ascending. A list can repeat a subject.
        private let entries: [(hash: UInt128, position: Int)]

        init(_ hashes: [UInt128]) { entries = hashes.enumerated().map { (hash: $1, position: $0) }.sorted { $0 < $1 } }

        var isEmpty: Bool { entries.isEmpty }

        func positions(of hash: UInt128) -> [Int] {
            var (low, high) = (0, entries.count)
            while low < high {
                let middle = (low + high) / 2
                if entries[middle].hash < hash { low = middle + 1 } else { high = middle }
            }
            return entries[low...].prefix { $0.hash == hash }.map(\.position)
        }
    }

    public let key: UInt128
    private let exact, digests, lowercase: Table

    /// - Parameters:
    ///   - digestHashes: Empty if the erasure was stored without them.
    ///   - lowercaseHashes: Empty if they equal `hashes`, or if the erasure was stored without them.
    public init(key: UInt128, hashes: [UInt128], digestHashes: [UInt128] = [], lowercaseHashes: [UInt128] = []) {
        (self.key, exact) = (key, Table(hashes))
        digests = Table(digestHashes.count == hashes.count ? digestHashes : [])
        lowercase = lowercaseHashes.count == hashes.count ? Table(lowercaseHashes) : exact
    }

    /// Whether it can find people by their digests.
    public var hasDigests: Bool { !digests.isEmpty }

    /// The people who are among these values, or have one of these digests.
    public func named(by values: [SharedBytes], digests: [UInt128] = []) -> [Int] {
        let sealed = digests.flatMap {
            self.digests.positions(of: SubjectHash.hash(of: SubjectHash.bytes(of: [$0]), under: key))
        }
        return Self.distinct(sealed + values.flatMap { exact.positions(of: SubjectHash.hash(of: $0, under: key)) })
    }

    /// The people who are among these values in any letter case.
    public func named(ignoringCaseBy values: [SharedBytes]) -> [Int] {
        Self.distinct(
            values.flatMap { value in
                let hash = SubjectHash.hash(of: value, under: key)
                let lowered = SubjectHash.lowercased(value).map { SubjectHash.hash(of: $0, under: key) }
                return exact.positions(of: hash) + lowercase.positions(of: lowered ?? hash)
            })
    }

    /// The people whom the other values of a record mention, which names its own person in a known place. A number
    /// does not count there, because 4711 is far more often an amount than a customer.
    public func mentioned(in values: [SharedBytes]) -> [Int] {
        named(
            ignoringCaseBy: values.filter { value in
                (0..<value.count).contains { !"0123456789.-".utf8.contains(value[$0]) }
            })
    }

    private static func distinct(_ positions: [Int]) -> [Int] {
        positions.count > 1 ? Set(positions).sorted() : positions
    }
}
