// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordPrivacy
package import SchemaRegistry
internal import Text

/// Gives stored rows the hashes that they lack, from what they still show. It is not thread-safe.
package final class RowHasher {
    private let masked: MaskedRows
    private let places: [(source: SubjectReader.Source, sieve: RowSieve, seal: SubjectSeal)]
    private var keys: KeyHasher

    package init(_ identity: RowIdentity, of topic: String, _ registry: RegistryImage, masked: MaskedRows) {
        self.masked = masked
        keys = KeyHasher(secret: identity.secret)
        places = identity.sources.map {
            let sieve = RowSieve([$0], of: topic, registry, masked: masked, stamps: identity.stamps)
            return ($0, sieve, SubjectSeal($0, secret: identity.secret))
        }
    }

    /// The row with `_key_hash`; nil if it stays as it is.
    ///
    /// - Parameter replaces: Whether the hash that it has may come from another secret.
    package func addingKeyHash(to row: StoredRow, replaces: Bool = false) -> StoredRow? {
        // A row gets `_subject_hashes` only together with the hash of any key.
        guard row[.keyHash] == nil ? row[.subjectHashes] == nil : replaces else { return nil }
        // A blank in place of a masked field would make different keys one.
        guard !masked.contains(row) || row.hasPlainKey else { return row.setting(.keyHash, to: .empty) }
        let key = row[.key]?.stringValue.map { SharedBytes($0) } ?? row.key
        return key.flatMap { keys.hash(of: $0) }.map { row.setting(.keyHash, to: SubjectHash.bytes(of: [$0])) }
    }

    /// The row with all its hashes, which a mask may then be applied to.
    package func addingHashes(to row: StoredRow) -> StoredRow {
        let cell = LineBuffer(capacity: 64)
        cell.append(row.subjectHashes ?? [SubjectSeal.version])
        for (source, sieve, seal) in places where seal.entry(in: row) == nil {
            let found = sieve.read(row)
            let mayBeElsewhere = found.subjects.isEmpty && Self.mayHaveAnotherName(source, in: row)
            seal.write(
                found.subjects, stamped: found.digests, isComplete: !found.isBlind && !mayBeElsewhere,
                partition: row.partition,
                offset: row.offset, to: cell)
        }
        return (addingKeyHash(to: row) ?? row).setting(.subjectHashes, to: cell.finished)
    }

    /// A column keeps its name when its field is renamed, so only a path that leads to a column clears a row.
    private static func mayHaveAnotherName(_ source: SubjectReader.Source, in row: StoredRow) -> Bool {
        guard case .field(let path) = source, row.value == nil, row[.tombstone] == false else { return false }
        func leads(_ steps: ArraySlice<Substring>, into type: IcebergType) -> Bool {
            guard let step = steps.first else { return true }
            switch type {
            case .structure(let fields):
                return fields.contains {
                    $0.name == step && ($0.isJSONText || leads(steps.dropFirst(), into: $0.type))
                }
            case .list(let element): return leads(steps, into: element.type)
            case .map(_, let value): return leads(steps.dropFirst(), into: value.type)
            default: return false
            }
        }
        var steps = path.filter { !$0.isWhitespace }.split(separator: ".")[...]
        if row.layout.hasConnectRows, steps.first == "payload" { steps.removeFirst() }
        return ![steps, ["after"] + steps].contains { leads($0, into: .structure(row.layout.fields)) }
    }
}

extension StoredRow {
    /// Whether a mask has taken its key before that was hashed.
    package var hasLostKey: Bool { self[.keyHash]?.stringValue == "" }

    /// Nil if the row has none, or has lost its key.
    package var keyHash: String? { hasLostKey ? nil : self[.keyHash]?.stringValue }

    package var hasHashes: Bool { self[.subjectHashes] != nil }

    var subjectHashes: SharedBytes? { self[.subjectHashes]?.stringValue.flatMap(Base64.decode).map { SharedBytes($0) } }

    fileprivate func setting(_ column: OwnColumn, to bytes: SharedBytes) -> StoredRow {
        guard let field = layout.own[column] else { preconditionFailure("the table lacks \(column.rawValue)") }
        return StoredRow(Cell(line).setting("\(field.id)", to: .string(Base64.encode(bytes.array))), in: layout)
    }
}
