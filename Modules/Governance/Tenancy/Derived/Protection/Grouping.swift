// SPDX-License-Identifier: Apache-2.0

/// The values of single records that an aggregate keeps in its groups, and the people whom those name.
///
/// The paths of its fields have the names of the records' fields, and not those of their columns.
/// - SeeAlso: docs/reference/derived-topics.md
public struct Grouping: Codable, Hashable, Sendable {
    /// A column of the output's key.
    public struct Key: Codable, Hashable, Sendable {
        public var name: String
        /// All fields that its value gives away.
        public var sources: [LineageField]
        /// The field that it has unchanged, in each branch of a union. It is empty if a branch computes the value, or
        /// if the key spells it in another way than an erasure does.
        public var copies: [LineageField]
        /// Whether one record can have several values of those fields.
        public var isListed = false
        /// Whether a broker would not recognize the column's value in the key. See `Grouping.keyHeader`.
        public var needsHeader = false

        public init(name: String, sources: [LineageField], copies: [LineageField]) {
            self.name = name
            self.sources = sources
            self.copies = copies
        }
    }

    /// An argument of `min`, `max` or their kin.
    public struct Pick: Codable, Hashable, Sendable {
        public var function: String
        public var sources: [LineageField]
        public var isText: Bool

        public init(function: String, sources: [LineageField], isText: Bool) {
            self.function = function
            self.sources = sources
            self.isText = isText
        }
    }

    /// How many of the query's first sources are inputs.
    public var inputCount: Int
    public var keys: [Key]
    public var picks: [Pick]
    /// The places in the key whose values a record's stamps name. It is empty if erasures leave all groups.
    public var subjectPlaces: [Int] = []
    /// As in `DerivedAggregate`.
    public var isAnonymous = false
    /// For each source that names people by stamps, where its own keys or fields name them, written like a subject.
    public var valueSubjects: [String: String] = [:]

    public init(inputCount: Int, keys: [Key], picks: [Pick]) {
        self.inputCount = inputCount
        self.keys = keys
        self.picks = picks
    }

    /// The header that repeats a column's part of the key. Every mask of the column matches its name too, and a broker
    /// hides a key that repeats a masked header.
    public static func keyHeader(of column: String) -> String { "\(QueryLineage.keyHeader).\(column)" }

    var fields: [LineageField] { keys.flatMap { $0.sources + $0.copies } + picks.flatMap(\.sources) }
}
