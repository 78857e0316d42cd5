// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import RecordText
internal import SchemaRegistry
internal import Settings
internal import Shard
internal import Synchronization
internal import Text

/// Lends out decoders that take their schemas from this broker's registry. Each keeps the schemas that it has parsed.
final class RecordDecoders: Sendable {
    final class Decoder: @unchecked Sendable {
        // Proof of @unchecked: either the pool has it, or the one task that has taken it.
        let session: DecodingSession
        fileprivate let purpose: Purpose
        fileprivate let basis: Basis

        fileprivate init(_ session: DecodingSession, _ purpose: Purpose, _ basis: Basis) {
            (self.session, self.purpose, self.basis) = (session, purpose, basis)
        }
    }

    fileprivate struct Purpose: Hashable {
        let topic: TopicID
        let form: DecodingSession.Form
        let reader: ClientIdentity?
    }

    /// A decoder remembers which schemas its reader may not have, and which do not exist.
    fileprivate struct Basis: Equatable {
        let imageOffset: Offset
        let registryGeneration: Int
    }

    /// The pool is emptied when it reaches this size.
    private static let countMax = 256

    let registry: any SchemaRegistryPort
    private let pool = Mutex<(idle: [Purpose: [Decoder]], count: Int)>(([:], 0))

    init(registry: any SchemaRegistryPort) { self.registry = registry }

    /// - Parameter reader: Only the schemas that this reader may read are used. Nil stands for the broker.
    func take(_ form: DecodingSession.Form, of view: TopicView, for reader: ReaderAdmission?) -> Decoder {
        let purpose = Purpose(topic: view.topic.id, form: form, reader: reader?.client)
        let basis = Basis(imageOffset: view.imageOffset, registryGeneration: registry.generation)
        let idle: Decoder? = pool.withLock { pool in
            guard let decoder = pool.idle[purpose]?.popLast() else { return nil }
            pool.count -= 1
            if pool.idle[purpose]?.isEmpty == true { pool.idle[purpose] = nil }
            return decoder
        }
        if let idle, idle.basis == basis { return idle }
        let schemas = TopicSchemaLookup(registry: registry, view: view, rights: reader?.rights ?? .unrestricted)
        let session = DecodingSession(
            form, keys: view.terms.keyFormat, limits: .record, tell: { _, _ in }, isOfKeys: schemas.isOfKeys,
            lookUp: schemas.schema)
        return Decoder(session, purpose, basis)
    }

    func putBack(_ decoder: Decoder) {
        pool.withLock { pool in
            if pool.count == Self.countMax { pool = ([:], 0) }
            pool.idle[decoder.purpose, default: []].append(decoder)
            pool.count += 1
        }
    }
}

/// Finds the schemas that a topic's records name.
private struct TopicSchemaLookup {
    let registry: any SchemaRegistryPort
    let view: TopicView
    let rights: SchemaRights

    func schema(_ tag: SchemaTag?, subject: String) async throws -> DecodingSession.Answer {
        // The latest version could show a value under the wrong name, so a record has to name its schema.
        guard let tag else { return .unknown }
        let part: RecordPart = subject == RecordPart.key.subject(of: view.topic.name).rawValue ? .key : .value
        let (versions, image) = try await versions(tagged: tag, of: part)
        guard let version = versions.first(where: { rights.mayRead($0, in: image) }),
            let schema = try? image.parse(version)
        else { return .unknown }
        return .schema(schema, EncryptedFields(of: schema, version.definition))
    }

    func isOfKeys(_ id: SchemaID) async throws -> Bool {
        let origins = CopyOrigin.list(view.image.configValue(CopyOrigin.settingName, of: .topic(view.topic.name)))
        let topics = [view.topic.name] + origins.map(\.topic)
        return try await versions(tagged: .id(id), of: .key).0.contains { $0.subject.describesKeys(ofAny: topics) }
    }

    private func versions(tagged tag: SchemaTag, of part: RecordPart) async throws -> ([SchemaVersion], RegistryImage) {
        if let image = registry.image, case let found = versions(tagged: tag, of: part, in: image), !found.isEmpty {
            return (found, image)
        }
        // Another broker may have registered the schema a moment ago.
        guard let image = try? await registry.latestImage() else {
            throw ReaderRefusal(503, "The schema registry cannot be read at the moment.")
        }
        return (versions(tagged: tag, of: part, in: image), image)
    }

    private func versions(tagged tag: SchemaTag, of part: RecordPart, in image: RegistryImage) -> [SchemaVersion] {
        switch tag {
        case .guid(let guid): image.versions(withGUID: guid)
        case .id(let id):
            image.context(of: id, in: part, ofTopic: view.topic.name, view.image, isLenient: true)
                .map { image.versions(withID: id, in: $0) } ?? []
        }
    }
}
