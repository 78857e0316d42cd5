// SPDX-License-Identifier: Apache-2.0

/// What one commit does to a table.
public struct TableChange: Sendable {
    /// Nil keeps the schema.
    public var schema: IcebergSchema?
    public var added, removed: [DataFile]
    /// For the snapshot's summary. Later snapshots carry on the keys that begin with `myelin.`.
    public var summary: [String: String]
    /// Table properties to set.
    public var properties: [String: String]
    /// Expires all earlier snapshots, so that no version that a reader can ask for has the removed files.
    public var forgetsHistory: Bool
    /// Which snapshots stay otherwise.
    public var snapshotPolicy = SnapshotPolicy()

    public init(
        schema: IcebergSchema? = nil, added: [DataFile] = [], removed: [DataFile] = [], summary: [String: String] = [:],
        properties: [String: String] = [:], forgetsHistory: Bool = false
    ) {
        (self.schema, self.added, self.removed) = (schema, added, removed)
        (self.summary, self.properties, self.forgetsHistory) = (summary, properties, forgetsHistory)
    }
}

/// Why a change would damage the table.
public enum ChangeRefusal: Error, Hashable, Sendable, CustomStringConvertible {
    /// A sweep may have deleted it.
    case fileOfAnotherVersion(String)
    case fileAddedTwice(String)
    case fileNotInTable(String)
    case columnConflicts(IcebergField)
    case timeColumnChanged

    public var description: String {
        switch self {
        case .fileOfAnotherVersion(let path): "\(path) was written for another version of the table"
        case .fileAddedTwice(let path): "\(path) would be in the table twice"
        case .fileNotInTable(let path): "\(path) is not in the table"
        case .columnConflicts(let field):
            "the column \(field.name) cannot be a \(field.type) with the id \(field.id), which the table has used otherwise"
        case .timeColumnChanged: "the table has to keep its column \(TableMetadata.timeColumn)"
        }
    }
}
