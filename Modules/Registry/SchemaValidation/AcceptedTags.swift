// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import SchemaRegistry

/// Tags that a `RecordValidator` has accepted, as the bytes that serializers write.
///
/// They let a broker pass most records at the level `id` with one comparison. They hold only for the requirements and
/// the image of that validator.
public struct AcceptedTags: Sendable {
    struct Entry: Equatable, Sendable {
        let part: RecordPart
        /// With the message indexes, where these decide the subject.
        let bytes: SharedBytes

        func matches(_ part: RecordPart, _ tagged: SharedBytes) -> Bool {
            self.part == part && tagged.count >= bytes.count && tagged.slice(from: 0, count: bytes.count) == bytes
        }
    }

    /// The entries are searched one by one. Few topics have more schemas in use at one time.
    static let countMax = 64

    private var entries: [Entry] = []
    /// The parts that pass with any content.
    public private(set) var uncheckedParts: Set<RecordPart> = []

    public init() {}
    init(_ entries: [Entry], uncheckedParts: Set<RecordPart>) {
        self.entries = entries
        self.uncheckedParts = uncheckedParts
    }

    public var isEmpty: Bool { entries.isEmpty }

    /// - Parameter tagged: The record's schema header for `part`, or the part itself if there is no such header.
    public func contains(_ part: RecordPart, _ tagged: SharedBytes) -> Bool {
        entries.contains { $0.matches(part, tagged) }
    }

    /// Adds the tags of `other`, and forgets the oldest ones when there are too many.
    public mutating func formUnion(_ other: AcceptedTags) {
        entries = Array((entries.filter { !other.entries.contains($0) } + other.entries).suffix(Self.countMax))
        uncheckedParts.formUnion(other.uncheckedParts)
    }
}
