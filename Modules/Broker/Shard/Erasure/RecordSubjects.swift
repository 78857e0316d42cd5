// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import Settings
internal import StorageEngine
internal import Synchronization

/// Reads the subjects of one topic's records for an order, with the schemas that the broker's registry has.
final class RecordSubjects: SubjectDecoder {
    private struct Readers {
        /// Of the registry; nil while it has not read its topic.
        let generation: Int?
        let bySource: [SubjectReader]
    }

    private let sources: [SubjectReader.Source]
    private let scope: SchemaScope
    private let registry: SchemaRegistrySlot
    private let stamps: SubjectStamps
    private let isCurrent: Bool
    private let cached = Mutex<Readers?>(nil)

    init(
        _ fields: [ErasureSubject], in scope: SchemaScope, _ registry: SchemaRegistrySlot, stamps: SubjectStamps,
        isCurrent: Bool
    ) {
        self.stamps = stamps
        sources = fields.compactMap {
            switch $0 {
            case .unnamed: nil
            case .key: .key(of: scope.topic)
            case .header(let name): .header(name)
            case .field(let path): .field(path)
            }
        }
        (self.scope, self.registry, self.isCurrent) = (scope, registry, isCurrent)
    }

    func subjects(of stored: StoredRecord) throws(RecordsError) -> DecodedSubjects? {
        let record = try stored.contents()
        var readers = cached.withLock { $0 } ?? renewReaders()
        var subjects = DecodedSubjects([], isComplete: !sources.isEmpty)
        for place in sources.indices {
            var reading = readers.bySource[place].read(record, opening: stamps)
            if case .missingSchema = reading.gap, readers.generation == nil || readers.generation != generation {
                readers = renewReaders()
                reading = readers.bySource[place].read(record, opening: stamps)
            }
            if case .missingSchema = reading.gap, readers.generation == nil || !isCurrent { return nil }
            subjects.candidates += reading.subjects
            subjects.digests += reading.digests
            if reading.lacksColumn { subjects.suspects += readers.bySource[place].values(inRowOf: record) }
            guard reading.gap != nil else { continue }
            subjects.isComplete = false
            guard reading.gap != .ambiguous, reading.gap != .encrypted, !reading.isGapEmbedded else { continue }
            subjects.candidates += UndecodedSubjects.guess(in: record, at: sources[place])
        }
        return subjects
    }

    func subjects(inKeyOf stored: StoredRecord) throws(RecordsError) -> [SharedBytes] {
        var record = try stored.contents()
        record.value = nil
        record.headers.removeAll { $0.key != SharedBytes(SchemaTag.keyHeader) }
        return (cached.withLock { $0 } ?? renewReaders()).bySource.flatMap { $0.read(record).subjects }
    }

    /// The broker serves and erases before its process has attached the registry.
    private var generation: Int? { registry.port?.generation }

    private func renewReaders() -> Readers {
        let generation = generation
        let image = registry.port?.image
        let readers = Readers(
            generation: image == nil ? nil : generation,
            bySource: sources.map {
                SubjectReader(
                    $0, in: scope, registry: image ?? RegistryImage(), isLatest: isCurrent && image != nil)
            })
        cached.withLock { $0 = readers }
        return readers
    }
}
