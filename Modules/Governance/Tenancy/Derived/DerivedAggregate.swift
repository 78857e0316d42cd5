// SPDX-License-Identifier: Apache-2.0

/// What a query with GROUP BY keeps between its records.
///
/// - SeeAlso: docs/contributing/decisions/0097-aggregates.md
public struct DerivedAggregate: Codable, Hashable, Sendable {
    /// Deletes the groups whose time bucket has been over for this long, and skips their records from then on.
    public struct Expiry: Codable, Hashable, Sendable {
        /// One of the `keyColumns`.
        public var column: String
        public var milliseconds: Int64
        /// The longest time that one value of the column stands for. The value is the start of that time.
        public var bucketMilliseconds: Int64

        public init(column: String, milliseconds: Int64, bucketMilliseconds: Int64 = 0) {
            self.column = column
            self.milliseconds = milliseconds
            self.bucketMilliseconds = bucketMilliseconds
        }
    }

    public static let inputCountMax = 8

    /// The columns whose values make a group's key, in their order there.
    public var keyColumns: [String]
    /// A fingerprint of the query without its final expressions and HAVING. Another one needs a new run.
    public var partialQuery: String
    /// One for each value of a group's state.
    public var stateTypes: [String]
    public var expiry: Expiry?
    /// Whether its team has declared that the totals are about no person, so that erasures may leave them.
    public var isAnonymous = false

    public init(keyColumns: [String], partialText: String, stateTypes: [String]) {
        self.keyColumns = keyColumns
        partialQuery = fingerprint(of: partialText.utf8)
        self.stateTypes = stateTypes
    }

    /// Why an aggregate that reads these fields must not run.
    public static func obstacle(ofMasked fields: [String]) -> String {
        "The query reads what is masked or encrypted now: \(fields.joined(separator: ", ")). An aggregate reads no such "
            + "field, so edit it."
    }
}

/// One partition among those of all inputs of a derived topic.
public struct InputPartition: Hashable, Sendable {
    /// No topic has more partitions.
    private static let stride: Int32 = 1 << 24

    /// The place of its topic in `DerivedDefinition.inputs`.
    public let input: Int
    public let partition: Int32

    public init(_ partition: Int32, ofInput input: Int) {
        self.input = input
        self.partition = partition
    }

    public init(index: Int32) { self.init(index % Self.stride, ofInput: Int(index / Self.stride)) }

    /// The number by which workers and statuses know it. For the first input, that is the partition's own.
    public var index: Int32 { Int32(input) * Self.stride + partition }
}
