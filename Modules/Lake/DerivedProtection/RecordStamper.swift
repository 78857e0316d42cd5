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

    package struct Input: Sendable {
        let protection: Protection
        let access: Access
        let masking: TopicMasking

        /// - Parameter masking: That of the topic, refreshed after the slice was fetched.
        package init(_ protection: Protection, access: Access, masking: TopicMasking) {
            self.protection = protection
            self.access = access
            self.masking = masking
        }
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
        let access: Access
    }

    private let query: QueryLineage
    private let topic: SharedBytes
    private let stamps: SubjectStamps
    private let inputs: [Input]
    private let columnReader: SubjectReader?

    /// - Parameters:
    ///   - output: Nil for plain JSON.
    ///   - stamps: If empty, the headers have the subjects themselves.
    package init(_ lineage: DerivedLineage, output: ParsedSchema?, inputs: [Input], stamps: SubjectStamps) {
        query = lineage.current
        topic = SharedBytes(lineage.topic)
        self.stamps = stamps
        self.inputs = inputs
        let columns = Set(query.sources.flatMap { $0.trace?.inColumns ?? [] }).sorted().joined(separator: ",")
        columnReader = columns.isEmpty ? nil : SubjectReader(.field(columns)) { _, _ in output }
    }

    /// - Parameter records: Each record with the index of its input, and the value that was made from it, which is nil
    ///   for a dead letter and empty for a deletion.
    /// - Returns: The stamps of the first records, as far as their subjects fit into `byteCountMax`.
    package func makeStamps(
        for records: [(input: Record, index: Int, output: SharedBytes?)], byteCountMax: Int = .max
    ) async throws -> [Stamp] {
        guard !records.isEmpty else { return [] }
        guard query.sources.contains(where: { $0.trace != nil }) else {
            return records.map { Stamp(headers: $0.output == nil ? [] : keyHeaders(of: $0.input)) }
        }
        // Each turn settles at least one of the schema ids that the records name.
        while true {
            let places = inputs.indices.map(places(inInput:))
            var all: [Stamp] = []
            var room = byteCountMax
            for record in records {
                let own = stamp(from: record.input, to: record.output, places[record.index])
                for header in own.headers { room -= MemoryLayout<RecordHeader>.stride + (header.value?.count ?? 0) }
                guard room >= 0 else { break }
                all.append(own)
            }
            guard let masking = inputs.map(\.masking).first(where: \.hasQuestions) else { return all }
            try await masking.resolve()
        }
    }

    /// Nil if the records of the aggregate need no header.
    ///
    /// - Parameter time: That of the records, which keeps a group's stamps from repeating.
    package func groupStamper(at time: Timestamp) -> GroupStamper? {
        query.grouping.flatMap { GroupStamper($0, stamps: stamps, at: time) }
    }

    private func places(inInput index: Int) -> [Place] {
        let (input, view) = (inputs[index], inputs[index].masking.view)
        let own = query.sources[index].trace?.inInput ?? []
        let joined = query.sources.dropFirst(query.inputs.count).flatMap { $0.trace?.inInput ?? [] }
        let keys = SubjectReader(.key, in: view.scope, registry: view.registry, isLatest: true)
        return Set(own + joined).sorted().compactMap { text in
            SubjectReader.Source(ErasureSubject.read(text) ?? .unnamed, of: query.sources[index].topic).map {
                Place(
                    source: $0, reader: SubjectReader($0, in: view.scope, registry: view.registry, isLatest: true),
                    keys: keys,
                    mayBeBlank: input.access != .owned && own.contains(text) && input.protection.mayMask(text),
                    isLookups: !own.contains(text), access: input.access)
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
            if place.mayBeBlank, mayBeBlanked(reading, at: place) { isInDoubt = true }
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
    private func mayBeBlanked(_ reading: SubjectReader.Reading, at place: Place) -> Bool {
        // A mask leaves no stamp that can be opened.
        guard reading.digests.isEmpty else { return false }
        guard let decoded = reading.subjects.last, !reading.subjects.contains(where: Self.blanks.contains) else {
            return true
        }
        guard place.access == .masked else { return false }
        if case .field = place.source { return true }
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
