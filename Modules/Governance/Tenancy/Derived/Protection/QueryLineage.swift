// SPDX-License-Identifier: Apache-2.0

internal import Settings

/// A field of a topic that a query reads. It stands for all that is within it.
public struct LineageField: Codable, Hashable, Sendable {
    /// The index in `QueryLineage.sources`. A query can have one topic both as its input and as a lookup.
    public var source: Int
    public var topic: String
    /// The names from the column inward, and then those within its JSON text.
    public var path, jsonPath: [String]

    public init(source: Int, topic: String, path: [String], jsonPath: [String] = []) {
        self.source = source
        self.topic = topic
        self.path = path
        self.jsonPath = jsonPath
    }

    /// The names that lead to it in a record. JSON without a schema is in the column `_value`.
    public var steps: [String] { path == ["_value"] && !jsonPath.isEmpty ? jsonPath : path + jsonPath }
    public var name: String { steps.joined(separator: ".") }
}

/// Where the columns of one version of a derived topic's query come from.
public struct QueryLineage: Codable, Hashable, Sendable {
    public struct Source: Codable, Hashable, Sendable {
        public var topic: String
        /// The Iceberg schema of the columns that the query uses, in JSON.
        public var schema: String
        /// Whether one output row can combine several of its rows.
        public var isMixed: Bool
        /// Nil unless the output's records name this source's people in `subjectHeader`. In an aggregate, it is
        /// about the dead letters alone.
        public var trace: SubjectTrace?
        /// Nil until a worker meets a structured CloudEvent. Workers look only at inputs.
        public var hasEvents: Bool?

        public init(topic: String, schema: String, isMixed: Bool = false) {
            self.topic = topic
            self.schema = schema
            self.isMixed = isMixed
        }
    }

    public struct Column: Codable, Hashable, Sendable {
        public var name: String
        public var sources: [LineageField]
        /// Further fields that its value gives away, because a condition equates them with its sources.
        public var equated: [LineageField]
        /// The field whose value it has unchanged.
        public var copyOf: LineageField?

        public init(name: String, sources: [LineageField], equated: [LineageField] = [], copyOf: LineageField? = nil) {
            self.name = name
            self.sources = sources
            self.equated = equated
            self.copyOf = copyOf
        }
    }

    /// A record has this header once for each person that it was made from, with that person's stamp.
    public static let subjectHeader = ErasureSubject.stampHeaderName
    /// Repeats the key of the input record. A broker hides a key that repeats a masked value, and the query may have
    /// dropped the field that told it so. Masking this header has the same effect.
    public static let keyHeader = "myelin.key"

    /// The inputs, and then the lookups.
    public var sources: [Source]
    public var columns: [Column]
    /// All that the result depends on, with the fields of conditions.
    public var usedFields: [LineageField] = []
    public var conditionFields: [LineageField] = []
    /// Pairs of fields that are equal in joined rows.
    public var equalities: [[LineageField]] = []
    /// Whether an output record has the key of its input record, and therefore `keyHeader`.
    public var keepsKey: Bool
    /// True if a record loses that key where it names a person, because the query selects neither the key nor the
    /// subject. A query that release 0.6.0 has saved keeps every key.
    public var dropsSubjectKeys: Bool?
    /// Whether it was saved in a cluster that has stamps. Otherwise `subjectHeader` may have the subjects themselves.
    public var isStamped: Bool?
    /// The name of the cluster's life in which the query was saved.
    public var life = ""
    /// Nil unless it is an aggregate.
    public var grouping: Grouping?

    public init(sources: [Source], columns: [Column], keepsKey: Bool) {
        precondition(!sources.isEmpty, "a query without an input")
        self.sources = sources
        self.columns = columns
        self.keepsKey = keepsKey
    }

    /// The only one, unless it is an aggregate.
    public var input: Source { sources[0] }
    public var inputs: ArraySlice<Source> { sources.prefix(grouping?.inputCount ?? 1) }

    /// - Parameter source: An index in `sources`.
    public func isInput(_ source: Int) -> Bool { inputs.indices.contains(source) }

    /// Whether a header may name a person in clear text whom the record's key and columns do not name.
    public var revealsSubjects: Bool {
        isStamped != true && grouping == nil
            && sources.enumerated().contains { index, source in
                guard let subject = source.trace.flatMap({ ErasureSubject.read($0.subject) }) else { return false }
                return SubjectSearch(for: index, under: Protection(subject: subject), in: self).places == nil
            }
    }

    /// About its length in JSON.
    var byteCount: Int {
        let fields = columns.flatMap { $0.sources + $0.equated + [$0.copyOf].compactMap(\.self) } + usedFields
        return sources.reduce(0) { $0 + $1.schema.utf8.count }
            + (fields + conditionFields + (grouping?.fields ?? []) + equalities.joined()).reduce(0) {
                $0 + 64 + $1.topic.utf8.count + $1.name.utf8.count
            }
    }
}

/// Where a worker finds the people of one source, for each output record.
public struct SubjectTrace: Codable, Hashable, Sendable {
    /// The source's `myelin.erasure.subject` when the query was saved.
    public var subject: String
    /// Places in the input record, written like that setting.
    public var inInput: [String]
    public var inColumns: [String]

    public init(subject: String, inInput: [String] = [], inColumns: [String] = []) {
        self.subject = subject
        self.inInput = inInput
        self.inColumns = inColumns
    }
}
