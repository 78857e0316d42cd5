// SPDX-License-Identifier: Apache-2.0

/// The stamps of the latest truncates and snapshots of one table in a database. They may arrive in any order.
public struct SourceMarks: Equatable, Sendable {
    /// `first` and `last` are rows of a snapshot.
    public enum Kind: String, CaseIterable, Sendable { case truncate, first, last }

    /// The stamps below which rows are gone from the database.
    public struct Floors: Equatable, Sendable {
        public let ofChanges, ofSnapshots: Int128
    }

    /// Of each kind. Each interrupted snapshot leaves a `first`.
    static let countMax = 4

    /// Ascending.
    private var stamps: [Kind: [Int128]] = [:]

    /// Reads what `text` has written.
    public init(_ text: String = "") {
        for (kind, list) in zip(Kind.allCases, text.split(separator: ";", omittingEmptySubsequences: false)) {
            add(kind, list.split(separator: ",").compactMap { Int128($0) })
        }
    }

    public var text: String {
        Kind.allCases.map { stamps[$0, default: []].map { "\($0)" }.joined(separator: ",") }.joined(separator: ";")
    }

    public mutating func add(_ kind: Kind, _ new: [Int128]) {
        guard !new.isEmpty else { return }
        stamps[kind] = Array(Set(stamps[kind, default: []] + new).sorted().suffix(Self.countMax))
    }

    /// Only a snapshot that has ended removes rows.
    public var floors: Floors {
        guard let (earliest, start, end) = snapshot else { return Floors(ofChanges: truncate, ofSnapshots: truncate) }
        return Floors(ofChanges: max(truncate, start ?? end), ofSnapshots: max(truncate, start ?? earliest))
    }

    /// The time of the latest truncate, or of the first row of the latest snapshot that has ended; 0 without either.
    public var wholeSinceMilliseconds: Int64 {
        Int64(clamping: max(truncate, snapshot?.start ?? 0) / StateLayout.stampFactor / 1_000)
    }

    private var truncate: Int128 { stamps[.truncate]?.last ?? 0 }

    /// The latest one that has ended.
    private var snapshot: (earliest: Int128, start: Int128?, end: Int128)? {
        guard let ends = stamps[.last], let end = ends.last else { return nil }
        let earliest = ends.dropLast().last.map { $0 + 1 } ?? 0
        // A snapshot of one row has no first one, and another partition may not have supplied it yet.
        return (earliest, stamps[.first]?.last { $0 >= earliest && $0 <= end }, end)
    }
}
