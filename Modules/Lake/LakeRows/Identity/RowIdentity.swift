// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import Primitives
package import RecordPrivacy

/// What a table needs to hash the keys and subjects of its rows.
///
/// - SeeAlso: docs/contributing/formats/row-hashes.md
package struct RowIdentity: Equatable, Sendable {
    let secret: UInt128
    /// Each has at most one path.
    let sources: [SubjectReader.Source]
    private let stampSecret: UInt128?

    /// - Parameter sources: Where the topic names people.
    package init(secret: UInt128, sources: [SubjectReader.Source] = [], stampSecret: UInt128? = nil) {
        self.stampSecret = stampSecret
        self.secret = secret
        self.sources = sources.flatMap(\.singlePaths)
    }

    var stamps: SubjectStamps { SubjectStamps(secret: stampSecret) }

    /// The comment of `_key_hash`, which tells the secrets apart.
    private var keyNote: String {
        "\(OwnColumn.keyHash.note ?? "") (\(String(Self.key(for: "name", from: secret) >> 96, radix: 16)))"
    }

    static func key(for purpose: String, from secret: UInt128) -> UInt128 {
        SubjectHash.hash(of: SharedBytes(purpose), under: secret)
    }

    /// Whether a table has hashes from another secret.
    package func isForeign(to schema: IcebergSchema) -> Bool {
        OwnColumn.keyHash.field(in: schema).map { $0.doc != keyNote } ?? false
    }

    /// The schema with `_key_hash` for this secret and, if `isMasked`, with `_subject_hashes`.
    package func columns(addedTo schema: IcebergSchema, lastColumnID: Int, isMasked: Bool) -> IcebergSchema {
        var columns = TableColumns(schema, lastID: lastColumnID)
        addColumns(to: &columns, isMasked: isMasked)
        return columns.schema
    }

    func addColumns(to columns: inout TableColumns, isMasked: Bool) {
        columns.require(.keyHash)
        columns.note(keyNote, on: .keyHash)
        if isMasked { columns.require(.subjectHashes) }
    }
}

/// The rows of a table that a mask may have changed.
package enum MaskedRows: Sendable {
    case noRows
    /// Those with a value in `_subject_hashes`.
    case markedRows
    case allRows

    package init(wasMasked: Bool, areMarked: Bool) {
        self = !wasMasked ? .noRows : areMarked ? .markedRows : .allRows
    }

    func contains(_ row: StoredRow) -> Bool { self == .allRows || self == .markedRows && row[.subjectHashes] != nil }
}
