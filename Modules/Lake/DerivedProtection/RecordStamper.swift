// SPDX-License-Identifier: Apache-2.0

package import MaskedReading
package import Primitives
package import RecordBatch
package import RecordPrivacy
package import SchemaRegistry
package import Settings
package import Tenancy

/// Makes the headers by which erasures and masks reach the records and dead letters of one slice.
package struct RecordStamper: Sendable {
    /// The right with which the input was fetched.
    package enum Access: Sendable {
        case owned
        /// The brokers may not have followed yet, if the grant was masked a moment ago.
        case granted
        case masked
    }

    /// What an output record or a dead letter gets.
    package struct Stamp: Sendable {
        package var headers: [RecordHeader] = []
        /// Whether the record must not have the key of its input, which names a person whom the query leaves out.
        package var dropsKey = false
    }

    /// Stands for a person who could not be read. It has two fields, so an erasure counts its record as not looked at.
    package static let unknownSubject = SharedBytes(#"{"subject":"unknown","cause":"masked or undecodable"}"#)
    private static let subjectHeader = SharedBytes(QueryLineage.subjectHeader)
    private static let keyHeader = SharedBytes(QueryLineage.keyHeader)
    private static let blanks = [SharedBytes.empty, SharedBytes("0")]

    private struct Place {
        let source: SubjectReader.Source
        let reader: SubjectReader
        /// Reads the whole key.
        let keys: SubjectReader
        let mayBeBlank: Bool
        let isLookups: Bool
    }

    private let query: QueryLineage
    private let topic: SharedBytes
    private let stamps: SubjectStamps
    private let input: Protection
    private let access: Access
    private let masking: TopicMasking
    private let columnReader: SubjectReader?

    /// - Parameters:
    ///   - output: Nil for plain JSON.
    ///   - masking: That of the input, refreshed after the slice was fetched.
    ///   - stamps: If empty, the headers have the subjects themselves.
    package init(
        _ lineage: DerivedLineage, output: ParsedSchema?, input: Protection, access: Access, masking: TopicMasking,
        stamps: SubjectStamps
    ) {
        query = lineage.current
        topic = SharedBytes(lineage.topic)
        self.stamps = stamps
        self.input = input
        self.access = access
        self.masking = masking
        let columns = Set(query.sources.flatMap { $0.trace?.inColumns ?? [] }).sorted().joined(separator: ",")
        columnReader = columns.isEmpty ? nil : SubjectReader(.field(columns)) { _, _ in output }
    }

    /// - Parameter records: Each input record with the value that was made from it, which is nil for a dead letter
    ///   and empty for a deletion.
    /// - Returns: The stamps of the first records, as far as their subjects fit into `byteCountMax`.
    package func makeStamps(for records: [(input: Record, output: SharedBytes?)], byteCountMax: Int = .max) async throws
        -> [Stamp]
    {
        guard query.sources.contains(where: { $0.trace != nil }) else {
            return records.map { Stamp(headers: $0.output == nil ? [] : keyHeaders(of: $0.input)) }
        }
        // Each turn settles at least one of the schema ids that the records name.
        while true {
            let places = inputPlaces()
            var all: [Stamp] = []
            var room = byteCountMax
            for record in records {
                let own = stamp(from: record.input, to: record.output, places)
                for header in own.headers { room -= MemoryLayout<RecordHeader>.stride + (header.value?.count ?? 0) }
                guard room >= 0 else { break }
                all.append(own)
            }
            guard masking.hasQuestions else { return all }
            try await masking.resolve()
        }
    }

    /// The headers of an aggregate's records with this key.
    package func headers(ofGroup key: SharedBytes) -> [RecordHeader] { [] }

    private func inputPlaces() -> [Place] {
        let view = masking.view
        let own = query.input.trace?.inInput ?? []
        let keys = SubjectReader(.key, in: view.scope, registry: view.registry, isLatest: true)
        return Set(query.sources.flatMap { $0.trace?.inInput ?? [] }).sorted().compactMap { text in
            SubjectReader.Source(ErasureSubject.read(text) ?? .unnamed, of: query.input.topic).map {
                Place(
                    source: $0, reader: SubjectReader($0, in: view.scope, registry: view.registry, isLatest: true),
                    keys: keys, mayBeBlank: access != .owned && own.contains(text) && input.mayMask(text),
                    isLookups: !own.contains(text))
            }
        }
    }

    private func stamp(from record: Record, to output: SharedBytes?, _ places: [Place]) -> Stamp {
        var subjects: [SharedBytes] = []
        var digests: [UInt128] = []
        // A tombstone has no value that would show whether its key names the person.
        var (isInDoubt, dropsKey) = (
            false, query.dropsSubjectKeys == true && record.value == nil && output?.isEmpty == true
        )
        for place in places where output != nil || !place.isLookups {
            let reading = place.reader.read(record, opening: stamps)
            subjects += reading.subjects
            digests += reading.digests
            if query.dropsSubjectKeys == true, !place.isLookups, namesPerson(inKeyOf: record, reading, place) {
                dropsKey = true
            }
            if reading.gap != nil || reading.lacksColumn { isInDoubt = true }
            if place.mayBeBlank, mayBeBlanked(reading, at: place.source) { isInDoubt = true }
        }
        if let output, !output.isEmpty,
            let reading = columnReader?.read(Record(timestamp: record.timestamp, value: output))
        {
            subjects += reading.subjects
            if reading.gap != nil { isInDoubt = true }
        }
        var values = headerValues(
            for: subjects.filter { !$0.isEmpty && $0 != Self.unknownSubject }, digests, of: record)
        if isInDoubt { values.append(Self.unknownSubject) }
        let headers = values.map { RecordHeader(key: Self.subjectHeader, value: $0) }
        return Stamp(
            headers: output == nil || dropsKey ? headers : headers + keyHeaders(of: record), dropsKey: dropsKey)
    }

    /// Whether the key has the subject's field, or repeats the subject.
    private func namesPerson(inKeyOf record: Record, _ reading: SubjectReader.Reading, _ place: Place) -> Bool {
        guard let key = record.key else { return false }
        let headers = record.headers.filter { $0.key == SharedBytes(SchemaTag.keyHeader) }
        let bare = Record(timestamp: record.timestamp, key: key, value: nil, headers: headers)
        return !place.reader.read(bare).subjects.isEmpty
            || place.keys.read(bare).subjects.contains {
                reading.subjects.contains($0) || reading.digests.contains(SubjectStamps.digest(of: $0))
            }
    }

    /// One for each person.
    private func headerValues(for subjects: [SharedBytes], _ digests: [UInt128], of record: Record) -> [SharedBytes] {
        var values = subjects
        if !stamps.isEmpty {
            let position = UInt128(truncatingIfNeeded: record.timestamp.rawValue) << 64
            let place = SharedBytes(joining: [
                SubjectHash.bytes(of: [position ^ UInt128(truncatingIfNeeded: record.offset.rawValue)]), topic,
            ])
            values = (digests + subjects.map(SubjectStamps.digest(of:))).compactMap { stamps.stamp($0, at: place) }
        }
        var seen: Set<SharedBytes> = []
        return values.count == 1 ? values : values.filter { seen.insert($0).inserted }
    }

    private func keyHeaders(of record: Record) -> [RecordHeader] {
        guard query.keepsKey, let key = record.key else { return [] }
        return [RecordHeader(key: Self.keyHeader, value: key)]
    }

    /// A masked field can become a default that looks like data. A plain key or header stays whole or is emptied.
    private func mayBeBlanked(_ reading: SubjectReader.Reading, at source: SubjectReader.Source) -> Bool {
        // A mask leaves no stamp that can be opened.
        guard reading.digests.isEmpty else { return false }
        guard let decoded = reading.subjects.last, !reading.subjects.contains(where: Self.blanks.contains) else {
            return true
        }
        guard access == .masked else { return false }
        if case .field = source { return true }
        return decoded[0] < 0x20 || decoded[0] == UInt8(ascii: "{")
    }
}

extension SubjectReader.Source {
    /// Nil if the topic does not say where it names people.
    package init?(_ subject: ErasureSubject, of topic: String) {
        switch subject {
        case .unnamed: return nil
        case .key: self = .key(of: topic)
        case .header(let name): self = .header(name)
        case .field(let path): self = .field(path)
        }
    }
}
