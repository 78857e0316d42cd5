// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry

/// Writes the hashes of records that have not been masked yet.
final class RecordHasher {
    let identity: RowIdentity
    private var keys: KeyHasher
    private let stamps: SubjectStamps
    /// Made on first use, because only a table with masks needs them.
    private var readers: [(reader: SubjectReader, seal: SubjectSeal)]?
    /// `"id":` for each of the two columns that the table has.
    private var keyMember, subjectsMember: SharedBytes?
    private let cell = LineBuffer(capacity: 64)

    init(_ identity: RowIdentity) {
        self.identity = identity
        stamps = identity.stamps
        keys = KeyHasher(secret: identity.secret)
    }

    var hashesSubjects: Bool { subjectsMember != nil }

    func follow(_ columns: TableColumns) {
        func member(_ column: OwnColumn) -> SharedBytes? {
            columns.ownFields.first(where: column.matches).map { SharedBytes("\"\($0.id)\":") }
        }
        keyMember = member(.keyHash)
        subjectsMember = member(.subjectHashes)
    }

    func forgetSchemas() { readers = nil }

    /// - Parameter key: The record's key, decoded if it has a schema.
    func write(_ record: Record, key: SharedBytes?, partition: Int32, by plans: TablePlans, to line: LineBuffer) {
        if let keyMember, let key, let hash = keys.hash(of: key) {
            cell.rewind(to: 0)
            cell.append(bigEndian: hash)
            line.append(keyMember)
            line.append(base64: cell.finished)
            line.append(",")
        }
        guard let subjectsMember else { return }
        if readers == nil {
            readers = identity.sources.map { (plans.reader(of: $0), SubjectSeal($0, secret: identity.secret)) }
        }
        cell.rewind(to: 0)
        cell.append(bigEndian: SubjectSeal.version)
        for (reader, seal) in readers ?? [] {
            let found = reader.read(record, opening: stamps)
            seal.write(
                found.subjects, stamped: found.digests,
                isComplete: found.gap == nil && !(found.lacksColumn && mayLoseSubject(record, plans)),
                partition: Int(partition), offset: record.offset,
                to: cell)
        }
        line.append(subjectsMember)
        line.append(base64: cell.finished)
        line.append(",")
    }

    /// A renamed column stays masked, so neither the row's values nor its hashes would tell of the person.
    private func mayLoseSubject(_ record: Record, _ plans: TablePlans) -> Bool {
        let masked = zip(identity.sources, readers ?? []).filter { source, _ in
            if case .field(let path) = source { plans.masks.mayHaveHidden(column: path) } else { false }
        }
        return !masked.isEmpty && masked.allSatisfy { $1.reader.read(record).lacksColumn }
    }
}
