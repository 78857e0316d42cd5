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

    /// Stands for a person who could not be read. It has two fields, so an erasure counts its record as not looked at.
    package static let unknownSubject = SharedBytes(#"{"subject":"unknown","cause":"masked or undecodable"}"#)
    private static let subjectHeader = SharedBytes(QueryLineage.subjectHeader)
    private static let keyHeader = SharedBytes(QueryLineage.keyHeader)
    private static let blanks = [SharedBytes.empty, SharedBytes("0")]

    private struct Place {
        let source: SubjectReader.Source
        let reader: SubjectReader
        let mayBeBlank: Bool
        let isLookups: Bool
    }

    private let query: QueryLineage
    private let input: Protection
    private let access: Access
    private let masking: TopicMasking
    private let columnReader: SubjectReader?

    /// - Parameter masking: That of the input, refreshed after the slice was fetched.
    package init(_ query: QueryLineage, output: ParsedSchema, input: Protection, access: Access, masking: TopicMasking)
    {
        self.query = query
        self.input = input
        self.access = access
        self.masking = masking
        let columns = Set(query.sources.flatMap { $0.trace?.inColumns ?? [] }).sorted().joined(separator: ",")
        columnReader = columns.isEmpty ? nil : SubjectReader(.field(columns)) { _, _ in output }
    }

    /// - Parameter records: Each input record with the value that was made from it, which is nil for a dead letter.
    /// - Returns: The headers of the first records, as far as their subjects fit into `byteCountMax`.
    package func headers(for records: [(input: Record, output: SharedBytes?)], byteCountMax: Int = .max) async throws
        -> [[RecordHeader]]
    {
        guard query.sources.contains(where: { $0.trace != nil }) else {
            return records.map { $0.output == nil ? [] : keyHeaders(of: $0.input) }
        }
        // Each turn settles at least one of the schema ids that the records name.
        while true {
            let places = inputPlaces()
            var headers: [[RecordHeader]] = []
            var room = byteCountMax
            for record in records {
                let own = self.headers(from: record.input, to: record.output, places)
                for header in own { room -= MemoryLayout<RecordHeader>.stride + (header.value?.count ?? 0) }
                guard room >= 0 else { break }
                headers.append(own)
            }
            guard masking.hasQuestions else { return headers }
            try await masking.resolve()
        }
    }

    private func inputPlaces() -> [Place] {
        let view = masking.view
        let own = query.input.trace?.inInput ?? []
        return Set(query.sources.flatMap { $0.trace?.inInput ?? [] }).sorted().compactMap { text in
            SubjectReader.Source(ErasureSubject.read(text) ?? .unnamed, of: query.input.topic).map {
                Place(
                    source: $0, reader: SubjectReader($0, in: view.scope, registry: view.registry, isLatest: true),
                    mayBeBlank: access != .owned && own.contains(text) && input.mayMask(text),
                    isLookups: !own.contains(text))
            }
        }
    }

    private func headers(from record: Record, to output: SharedBytes?, _ places: [Place]) -> [RecordHeader] {
        var subjects: [SharedBytes] = []
        var isInDoubt = false
        for place in places where output != nil || !place.isLookups {
            let reading = place.reader.read(record)
            subjects += reading.subjects
            if reading.gap != nil || reading.lacksColumn { isInDoubt = true }
            if place.mayBeBlank, mayBeBlanked(reading, at: place.source) { isInDoubt = true }
        }
        if let output, let reading = columnReader?.read(Record(timestamp: record.timestamp, value: output)) {
            subjects += reading.subjects
            if reading.gap != nil { isInDoubt = true }
        }
        if isInDoubt { subjects.append(Self.unknownSubject) }
        var headers: [RecordHeader] = []
        var seen: Set<SharedBytes> = []
        for subject in subjects where !subject.isEmpty && (subjects.count == 1 || seen.insert(subject).inserted) {
            headers.append(RecordHeader(key: Self.subjectHeader, value: subject))
        }
        return output == nil ? headers : headers + keyHeaders(of: record)
    }

    private func keyHeaders(of record: Record) -> [RecordHeader] {
        guard query.keepsKey, let key = record.key else { return [] }
        return [RecordHeader(key: Self.keyHeader, value: key)]
    }

    /// A masked field can become a default that looks like data. A plain key or header stays whole or is emptied.
    private func mayBeBlanked(_ reading: SubjectReader.Reading, at source: SubjectReader.Source) -> Bool {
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
