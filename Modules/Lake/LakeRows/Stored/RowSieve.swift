// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
package import Primitives
internal import RecordBatch
package import RecordPrivacy
package import SchemaRegistry
internal import Text

/// Reads whom the rows of a table are about, as an erasure reads its topic's records.
///
/// A row's hashes decide if it has them. Otherwise its cells do, of which a mask may have taken the subject, and which
/// may have other names than the fields.
/// - SeeAlso: docs/reference/tables.md
package struct RowSieve: Sendable {
    package struct Reading: Sendable {
        /// What stands where the topic names people.
        package var subjects: [SharedBytes] = []
        /// The digests of what stood there before any mask, and those in stamps.
        package var digests: [UInt128] = []
        /// All other values of a row that names nobody there. One of them may be the subject under another name.
        package var words: [SharedBytes] = []
        /// Whether the row can be about somebody whom no list has.
        package var isBlind = false
    }

    private let readers: [(source: SubjectReader.Source, reader: SubjectReader, seal: SubjectSeal?)]
    /// For the paths that begin at `payload`, a level that the columns from Connect's JSON do not have.
    private let payloadReaders: [SubjectReader.Source: SubjectReader]
    private let keys: SubjectReader
    private let stamps: SubjectStamps
    private let decodes: Bool
    private let masked: MaskedRows
    /// Whether a row may have ciphertext where it names people.
    private let mayBeEncrypted: Bool

    /// - Parameters:
    ///   - sources: Empty if the topic does not say where it names people.
    ///   - decodes: False for an order that compares raw bytes.
    ///   - secret: The table's. It must be nil, and `stamps` empty, unless the people to be found have digests.
    package init(
        _ sources: [SubjectReader.Source], of topic: String, _ registry: RegistryImage, decodes: Bool = true,
        masked: MaskedRows, secret: UInt128? = nil, stamps: SubjectStamps = SubjectStamps()
    ) {
        func reader(_ source: SubjectReader.Source) -> SubjectReader {
            SubjectReader(source, in: SchemaScope(topic: topic), registry: registry, isLatest: true)
        }
        // A row can have one path and have lost another.
        let single = sources.flatMap(\.singlePaths)
        var inner: [SubjectReader.Source: SubjectReader] = [:]
        for case .field(let path) in single {
            let whole = path.filter { !$0.isWhitespace }
            inner[.field(path)] = PayloadMasks(among: [whole]).inner.first.map { reader(.field($0)) }
        }
        payloadReaders = inner
        readers = single.map { source in (source, reader(source), secret.map { SubjectSeal(source, secret: $0) }) }
        keys = reader(.key)
        self.stamps = stamps
        self.decodes = decodes
        self.masked = masked
        let searched = single.isEmpty ? [reader(.field("*"))] : readers.map(\.reader)
        mayBeEncrypted = searched.contains(where: \.isEncryptedInAnyVersion)
    }

    /// The columns that `read` needs.
    package func columns(in layout: RowLayout) -> Set<Int> {
        let readsValues = readers.isEmpty || readers.contains(where: \.source.readsValues)
        return readsValues
            ? layout.allIDs : layout.ids(with: [.key, .keyBytes, .keyHash, .headers, .tombstone, .subjectHashes])
    }

    package func read(_ row: StoredRow) -> Reading {
        let entries = readers.map { $0.seal?.entry(in: row) }
        var reading = Reading(digests: entries.flatMap { $0?.digests ?? [] })
        // A row that stands for a withheld record has nothing but its place and its hashes.
        guard row[.tombstone] != nil else { return reading }
        let wasMasked = masked.contains(row)
        var namesNobody = readers.isEmpty
        reading.isBlind = readers.isEmpty && wasMasked || entries.contains { $0?.isComplete == false }
        let record = Record(timestamp: .none, key: row.key, value: nil, headers: row.headers)
        for ((source, reader, _), entry) in zip(readers, entries) {
            guard entry?.isComplete != true else {
                if case .field = source, reading.digests.isEmpty { namesNobody = true }
                continue
            }
            var found: [SubjectReader.Reading] = []
            switch source {
            case .key, .stateKey:
                if decodes { found = [readKey(of: row, in: record, by: reader)] }
                reading.subjects += record.key.map { [$0] } ?? []
                reading.isBlind = reading.isBlind || wasMasked && !row.hasPlainKey
            case .header(let name):
                let values = record.headers.filter { $0.key == SharedBytes(name) }.map(\.value)
                let clear = values.filter { stamps.digest(in: $0) == nil }
                if decodes { found = [reader.read(record, opening: stamps)] }
                if decodes, source.readsValues, values.isEmpty {
                    let members = documents(of: row).flatMap { Cell($0).objectMembers }
                    let event = members.reduce(JSONValue.object([])) { Cell($0).setting($1.name, to: $1.value) }
                    let value = row.value ?? SharedBytes(event.text)
                    found.append(reader.read(Record(timestamp: .none, value: value, headers: row.headers)))
                }
                reading.subjects += clear.compactMap(\.self)
                // A mask also takes away a header whose name repeats a masked value.
                reading.isBlind = reading.isBlind || wasMasked && (values.isEmpty || !clear.allSatisfy(Self.isPlain))
            case .field:
                let documents = documents(of: row)
                let attributes = EventBinding.attributes(among: record.headers)
                let records = documents.map {
                    Record(timestamp: .none, value: SharedBytes($0.text), headers: attributes)
                }
                found = records.map(reader.read)
                if row.layout.hasConnectRows, let inner = payloadReaders[source] { found += records.map(inner.read) }
                if let value = row.value {
                    found.append(reader.read(Record(timestamp: .none, value: value, headers: row.headers)))
                }
                if row.isAssumed || found.allSatisfy(\.subjects.isEmpty) && Self.hasUnreadFields(row, documents) {
                    reading.isBlind = true
                }
                // A mask leaves a blank in a key's field, which looks like a subject.
                reading.isBlind = reading.isBlind || wasMasked && found.allSatisfy(\.subjects.isEmpty)
                found.append(readKey(of: row, in: record, by: reader))
                namesNobody = namesNobody || found.allSatisfy(\.subjects.isEmpty)
            }
            reading.subjects += found.flatMap(\.subjects)
            reading.digests += found.flatMap(\.digests)
            reading.isBlind = reading.isBlind || found.contains { $0.gap != nil }
        }
        if mayBeEncrypted || reading.subjects.contains(SharedBytes(Spellings.incomplete)) { reading.isBlind = true }
        if namesNobody { addWords(of: row, record, to: &reading) }
        return reading
    }

    /// All values of a row, for a search that looks beyond the place where the topic names people.
    package func words(in row: StoredRow) -> [SharedBytes] {
        guard row[.tombstone] != nil else { return [] }
        var reading = Reading()
        addWords(of: row, Record(timestamp: .none, key: row.key, value: nil, headers: row.headers), to: &reading)
        return reading.words
    }

    /// The column `_key` has a key that was decoded when the registry may still have had its schema.
    private func readKey(of row: StoredRow, in record: Record, by reader: SubjectReader) -> SubjectReader.Reading {
        guard let text = row[.key]?.stringValue, row[.keyBytes] != nil, !row.hasConnectKey else {
            return reader.read(record)
        }
        let reading = reader.read(Record(timestamp: .none, key: SharedBytes(text), value: nil))
        // Only the schema tells that the two fields of Debezium's decimal are one number.
        if reading.gap != nil, text.contains(#"{"scale":"#), case let decoded = reader.read(record), decoded.gap == nil
        {
            return decoded
        }
        return reading
    }

    /// The row's columns, and what `_rest` has.
    private func documents(of row: StoredRow) -> [JSONValue] {
        // `_value` has the same fields, and no rounded number.
        guard !row.isInferred else { return [[:]] }
        let rest = row.rest.map(\.document)
        var shown = RowDocument(spellsOut: true)
        shown.mayBeRounded = !rest.isEmpty
        let columns = shown.document(of: row.line, .structure(row.layout.fields))
        guard let event = row.envelope(of: columns) else { return [columns] + rest }
        let empty = ChangeEvent.rowFields.reduce(event) { Cell($0).setting($1, to: .null) }
        return [event]
            + rest.map { document in
                guard let top = Cell(document).objectMembers.first, ChangeEvent.rowFields.contains(top.name) else {
                    return document
                }
                return Cell(empty).setting(top.name, to: top.value)
            }
    }

    /// Whether the record had fields that neither the documents nor the row's bytes show.
    private static func hasUnreadFields(_ row: StoredRow, _ documents: [JSONValue]) -> Bool {
        row.hasError && row.value == nil && row[.tombstone] != true
            || documents.contains(where: { Cell($0).hasNestedRecord })
            || row.rest.contains(where: \.member.isUnknownFields)
    }

    private func addWords(of row: StoredRow, _ record: Record, to reading: inout Reading) {
        func add(_ value: JSONValue, depth: Int = 0) {
            switch value {
            case .null, .boolean: break
            case .number(let text): reading.words.append(SharedBytes(text))
            case .string(let text):
                reading.words.append(SharedBytes(text))
                if depth < 4, text.first == "{" || text.first == "[",
                    let inner = try? JSONValue(record: SharedBytes(text))
                {
                    add(inner, depth: depth + 1)
                }
            case .array(let elements): for element in elements { add(element, depth: depth) }
            case .object(let members):
                reading.words += members.map { SharedBytes($0.name) }
                for member in members { add(member.value, depth: depth) }
            }
        }
        let documents = documents(of: row)
        for value in documents + [row[.key], row[.value]].compactMap(\.self) { add(value) }
        reading.words += readKey(of: row, in: record, by: keys).subjects + record.headers.compactMap(\.value)
        if readers.isEmpty, row[.valueBytes] != nil || row.isAssumed || Self.hasUnreadFields(row, documents) {
            reading.isBlind = true
        }
    }

    /// A mask leaves such text as it is, or takes all of it.
    fileprivate static func isPlain(_ bytes: SharedBytes?) -> Bool {
        bytes?.array.first { $0 > 0x20 }.map { $0 < 0x80 && !"{[\"".utf8.contains($0) } ?? false
    }
}

extension SubjectIndex {
    /// The people whom a row is about.
    package func named(in reading: RowSieve.Reading) -> [Int] { named(by: reading.subjects, digests: reading.digests) }
}

extension StoredRow {
    /// Whether it has a key that no mask can have changed.
    var hasPlainKey: Bool { self[.keyBytes] == nil && RowSieve.isPlain(key) }
}
