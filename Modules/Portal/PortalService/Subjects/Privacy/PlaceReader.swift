// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import MaskedReading
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import RecordSearch
internal import RegistryClient
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text
internal import WireProtocol

/// Reads the records of one place of a privacy request, with all rights and without masks.
struct PlaceReader {
    /// What one fetch has brought.
    struct Step {
        var progress: SubjectSieve.Progress
        /// The offsets of aborted transactions. Their records are stored, and an erasure removes them too.
        var aborted: [Range<Offset>]
    }

    /// The scans of all requests take turns on one thread.
    private static let turnDuration = Duration.milliseconds(100)
    /// A step ends early after so many hits, or so many bytes of hits that are shown.
    private static let hitCountMax = 5_000, hitByteCountMax = 4 << 20
    private static let versionCountMax = 100

    private let place: PrivacyPlace
    private let cluster: ClusterEnvironment
    private let store: TenancyStore
    private var sieve: SubjectSieve
    /// Where GUIDs are looked up: in the context of the topic, and then in those of its dead letters' origins.
    private var contexts: [ContextName]

    init(
        _ place: PrivacyPlace, _ subjects: PrivacySubjects, showsHits: Bool, in cluster: ClusterEnvironment,
        _ store: TenancyStore
    ) async throws {
        (self.place, self.cluster, self.store, contexts) = (place, cluster, store, [place.context])
        sieve = SubjectSieve(
            try subjects.index(), naming: try await Self.naming(of: place, in: cluster),
            holdsLetters: place.deletedOrigins != nil,
            stamps: SubjectStamps(secret: try await store.read { try $0.derivedLineage.stampSecret() }))
        sieve.showsHits = showsHits
        // Myelin can never read such a field, so the report names it as a limit unless the topic is about people.
        sieve.doubtsEncryptedFields = place.reason != .everywhere
    }

    func partition(_ index: Int32) -> TopicPartition {
        TopicPartition(topic: place.topic, partition: PartitionIndex(index))
    }

    /// All that a partition has now, in the object store too.
    func offsets(of index: Int32) async throws -> Range<Offset> {
        let (partition, patience) = (partition(index), cluster.clock.milliseconds(of: .question))
        let starts = try await cluster.client.offsets(of: [partition], at: .earliest, withinMilliseconds: patience)
        let ends = try await cluster.client.offsets(of: [partition], at: .latest, withinMilliseconds: patience)
        guard let start = starts[partition], let end = ends[partition] else {
            throw ClusterTrouble.unable(environment: cluster.name, because: "the offsets of \(partition) are not known")
        }
        return min(start, end)..<end
    }

    /// Fetches the next part of a scan's rest, and takes from that what it has looked at.
    mutating func step(_ scan: inout PartitionScan) async throws -> Step {
        let fetched = try await scan.fetchStep(in: cluster)
        let batches = (fetched.batches + fetched.aborted).sorted { $0.header.baseOffset < $1.header.baseOffset }
        var progress = SubjectSieve.Progress(rest: fetched.offsets)
        while !progress.rest.isEmpty, !Self.isFull(progress) {
            progress = try await ScanWorker.privacy.run { [sieve, progress, clock = cluster.clock] budget in
                var progress = progress
                let end = clock.uptime + Self.turnDuration
                sieve.sift(batches, &progress, budget: budget) { Self.isFull($0) || clock.uptime > end }
                return progress
            }
            if let need = progress.need { try await lookUp(need) }
        }
        scan.rest = progress.rest.lowerBound..<scan.rest.upperBound
        return Step(progress: progress, aborted: fetched.aborted.map { $0.header.baseOffset..<$0.header.nextOffset })
    }

    private static func isFull(_ progress: SubjectSieve.Progress) -> Bool {
        progress.hits.count >= hitCountMax || progress.hitByteCount >= hitByteCountMax
    }

    /// Throws while the registry does not answer, since the records would else count as undecodable.
    private mutating func lookUp(_ need: SubjectSieve.Need) async throws {
        switch need {
        case .schema(let missing):
            guard let (definition, context) = try await definition(for: missing),
                let schema = try await cluster.schemas.registry.parseIfValid(definition, in: context)
            else { return sieve.note(nil, for: missing) }
            sieve.note(schema, encrypting: EncryptedFields(of: schema, definition), for: missing)
        case .origin(let name):
            let id = PrivacyPlace.id(place.request, place.environment, name)
            let known = try await store.read { try $0.find(PrivacyPlace.self, id) }
            var origin = known?.attempt == place.attempt ? known : nil
            if origin == nil, place.deletedOrigins?.contains(name) == true { origin = place }
            guard let origin else { return sieve.note(nil, ofOrigin: name) }
            if !contexts.contains(origin.context) { contexts.append(origin.context) }
            sieve.note(try await Self.naming(of: origin, in: cluster), ofOrigin: name)
        }
    }

    private func definition(for missing: RecordSchemas.Missing) async throws -> (SchemaDefinition, ContextName)? {
        guard try await cluster.schemas.hasRegistry() else { return nil }
        let registry = cluster.schemas.registry
        if case .id(let id) = missing.tag {
            let keys = try await registry.uses(of: id, in: missing.part, ofTopic: place.topic)
            guard let key = keys.first else { return nil }
            let version = try await registry.version(key, includingDeleted: true)
            // An alias has led to another subject's version.
            guard version.id == id, version.subject.context == key.subject.context else { return nil }
            return (version.definition, key.subject.context)
        }
        for context in contexts {
            let subject = SubjectName(missing.part.subject(of: place.topic).rawValue, in: context)
            if let definition = try await registry.definition(missing.tag, for: subject) {
                return (definition, context)
            }
        }
        return nil
    }

    private static func naming(of place: PrivacyPlace, in cluster: ClusterEnvironment) async throws -> SubjectSieve
        .Naming?
    {
        let isInherited = place.isFieldInherited == true
        switch ErasureSubject.read(place.field) ?? .unnamed {
        case .unnamed: return nil
        case .key: return SubjectSieve.Naming(.key(of: place.topic), isInherited: isInherited)
        case .header(let name): return SubjectSieve.Naming(.header(name), isInherited: isInherited)
        case .field(let path):
            var naming = SubjectSieve.Naming(.field(path), isInherited: isInherited)
            guard try await cluster.schemas.hasRegistry() else { return naming }
            let registry = cluster.schemas.registry
            for part in RecordPart.allCases {
                let subject = SubjectName(part.subject(of: place.topic).rawValue, in: place.context)
                for version in try await registry.versions(of: subject, includingDeleted: true, last: versionCountMax) {
                    let schema = try await registry.parseIfValid(version.definition, in: place.context)
                    naming.versions += schema.map { [$0] } ?? []
                }
            }
            return naming
        }
    }
}

extension ClusterTopics {
    /// Nil if the place's topic was deleted, even if another topic has its name now.
    func partitionCount(of place: PrivacyPlace) async throws -> Int32? {
        guard let summary = try await admin.topicsWithoutSizes([place.topic], includingInternal: true).first
        else { return nil }
        if let error = summary.error, error.code != .notFound { throw error }
        return summary.error == nil && summary.topicID == place.topicID ? summary.partitionCount : nil
    }
}

extension PrivacyPlace {
    fileprivate var context: ContextName { schemaContext.map { ContextName($0) } ?? .default }
}

extension RegistryClient {
    /// Nil for a schema that no later try will parse, such as one whose reference was deleted.
    fileprivate func parseIfValid(_ definition: SchemaDefinition, in context: ContextName) async throws -> ParsedSchema?
    {
        do {
            return try await parse(definition, in: context)
        } catch {
            guard error is ParseError || (error as? RegistryRefusal)?.status ?? 500 < 500 else { throw error }
            return nil
        }
    }
}
