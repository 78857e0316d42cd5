// SPDX-License-Identifier: Apache-2.0

/// Some of the subjects of an order of erasure, as one bit for each index into its list.
public struct SubjectSet: Hashable, Sendable {
    /// Index 0 is the lowest bit of the first byte. The last byte is not zero, so equal sets have equal bytes.
    public private(set) var bitmap: [UInt8] = []

    public init() {}

    public init(_ indexes: some Sequence<Int>) { for index in indexes { insert(index) } }

    public init(bitmap: [UInt8]) { self.bitmap = Array(bitmap[..<(bitmap.lastIndex { $0 != 0 }.map { $0 + 1 } ?? 0)]) }

    public var isEmpty: Bool { bitmap.isEmpty }
    public var count: Int { bitmap.reduce(0) { $0 + $1.nonzeroBitCount } }
    /// Ascending.
    public var indexes: [Int] { (0..<8 * bitmap.count).filter(contains) }

    public func contains(_ index: Int) -> Bool {
        bitmap.indices.contains(index >> 3) && bitmap[index >> 3] & (1 << (index & 7)) != 0
    }

    public mutating func insert(_ index: Int) {
        grow(toByteCount: index >> 3 + 1)
        bitmap[index >> 3] |= 1 << (index & 7)
    }

    public mutating func formUnion(_ other: SubjectSet) {
        grow(toByteCount: other.bitmap.count)
        for (place, byte) in other.bitmap.enumerated() { bitmap[place] |= byte }
    }

    public func isSubset(of other: SubjectSet) -> Bool {
        bitmap.count <= other.bitmap.count && zip(bitmap, other.bitmap).allSatisfy { $0 & ~$1 == 0 }
    }

    /// The subjects of a list of `count` that are not in this set.
    public func complement(among count: Int) -> SubjectSet { SubjectSet((0..<max(0, count)).filter { !contains($0) }) }

    /// The positions in the list, counted from 1, such as `1, 4-9, 12`.
    ///
    /// - Parameter runCountMax: Further positions are only counted.
    public func positionsText(runCountMax: Int = .max) -> String {
        var runs: [ClosedRange<Int>] = []
        for position in indexes.map({ $0 + 1 }) {
            if let last = runs.last, last.upperBound == position - 1 {
                runs[runs.count - 1] = last.lowerBound...position
            } else {
                runs.append(position...position)
            }
        }
        let shown = runs.prefix(runCountMax).map { "\($0.lowerBound)" + ($0.count == 1 ? "" : "-\($0.upperBound)") }
        let restCount = runs.dropFirst(runCountMax).reduce(0) { $0 + $1.count }
        return shown.joined(separator: ", ") + (restCount == 0 ? "" : " and \(restCount) more")
    }

    private mutating func grow(toByteCount count: Int) {
        if bitmap.count < count { bitmap += repeatElement(0, count: count - bitmap.count) }
    }
}

extension SubjectSet: Codable {
    public init(from decoder: any Decoder) throws { self.init(bitmap: try [UInt8](from: decoder)) }
    public func encode(to encoder: any Encoder) throws { try bitmap.encode(to: encoder) }
}
