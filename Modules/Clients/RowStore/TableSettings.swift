// SPDX-License-Identifier: Apache-2.0

/// Where a table is stored, and which fields can be looked up or searched.
public struct TableSettings: Hashable, Sendable {
    /// The name of the topic that has the rows: an `InternalTopic` that a service writes.
    public var topic: String
    /// File of the SQLite index. It can be deleted at any time, and is then built again.
    public var indexPath: String
    /// The JSON fields that have an index, so that a lookup by them does not scan all rows of a kind. Fields with a
    /// comma between them share one index.
    public var indexedMembers: [String]
    /// The JSON fields for full-text search, by kind. Matches in the first field rank first.
    public var searchedMembers: [String: [String]]
    /// The timeout of a change, including all its waits.
    public var changeMilliseconds: Int64 = 10_000
    /// How often to check whether the topic was deleted and re-created under the same name.
    public var watchMilliseconds: Int64 = 5_000
    /// Whether the owner calls `Table.noteMetadataChange`. The table then seldom looks its topic up by itself.
    public var hearsOfMetadata = false

    public init(
        topic: String, indexPath: String, indexedMembers: [String] = [], searchedMembers: [String: [String]] = [:]
    ) {
        self.topic = topic
        self.indexPath = indexPath
        self.indexedMembers = indexedMembers
        self.searchedMembers = searchedMembers
    }

    /// Identifies the SQLite schema. An index with a different layout is rebuilt.
    var layout: String {
        let searched = searchedMembers.sorted { $0.key < $1.key }.map { "\($0.key):\($0.value.joined(separator: ","))" }
        return "6 " + ([indexedMembers.joined(separator: ";")] + searched).joined(separator: " ")
    }
}

/// Rows that are written to a table atomically, as one batch.
public struct TableChange: Hashable, Sendable {
    /// The new contents of one row.
    public struct Row: Hashable, Sendable {
        public var kind: String
        public var id: String
        /// A JSON object; nil deletes the row.
        public var document: String?

        public init(kind: String, id: String, document: String?) {
            self.kind = kind
            self.id = id
            self.document = document
        }
    }

    public var rows: [Row]
    public init(_ rows: [Row] = []) { self.rows = rows }
}

/// Why a table cannot do what it was asked.
public enum TableError: Error, Hashable, Sendable {
    /// Other processes kept changing the table, or the topic did not answer in time. Nothing was written.
    case timedOut(topic: String, because: String)
    /// The response to a write was lost, and the topic could not be read to see whether the write was stored.
    case unknownOutcome(topic: String)
    /// The process is stopping.
    case closed
}

extension TableError: CustomStringConvertible {
    public var description: String {
        switch self {
        case .timedOut(let topic, let reason): "topic \(topic) did not answer in time: \(reason)"
        case .unknownOutcome(let topic):
            "the connection to topic \(topic) was lost while writing: check whether the change was stored, then try again"
        case .closed: "the table is closed"
        }
    }
}
