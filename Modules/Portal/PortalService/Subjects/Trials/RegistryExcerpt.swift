// SPDX-License-Identifier: Apache-2.0

internal import MaskedReading
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import SchemaValidation
internal import Text

/// As much of a registry's image as a `RecordValidator` consults for one topic.
///
/// It is read with the portal's rights, as a broker has the whole image. `RecordJudge` quotes only visible schemas.
struct RegistryExcerpt: Sendable {
    /// Binary numbers often look like tags, so there can be one for each record.
    private static let tagCountMax = 200
    private static let aliasCountMax = 50

    private let client: RegistryClient
    private(set) var image = RegistryImage()
    /// The tags for which the image has all that decides.
    private(set) var tags: Set<SchemaTag> = []
    /// Those under which the topic's records may have their schemas.
    private var subjects: Set<SubjectName> = []

    init(_ client: RegistryClient) { self.client = client }

    init(_ client: RegistryClient, for requirements: RecordRequirements) async throws {
        self.init(client)
        let links = try await client.call("GET", ["associations", "resources", "-", requirements.topic])
        for link in try JSONFields.elements(of: links) {
            let association = try Association(resource: link, link: link)
            image.replay(.association(association, exists: true))
            try await add(association.subject)
        }
        for part in RecordPart.allCases {
            try await add(SubjectName(part.subject(of: requirements.topic).rawValue, in: requirements.context))
        }
    }

    func lacks(_ tag: SchemaTag) -> Bool { tags.count < Self.tagCountMax && !tags.contains(tag) }

    mutating func add(_ subject: SubjectName) async throws {
        guard image.ownConfig(of: subject) == nil else { return }
        image.replay(.config(subject, try await client.config(of: subject)))
        subjects.insert(image.resolvingAlias(subject))
    }

    /// Adds versions with all that they refer to.
    mutating func add(_ keys: [VersionKey]) async throws {
        var (pending, seen) = (keys, Set<VersionKey>())
        while let key = pending.popLast(), seen.count <= keys.count + SchemaLimits().referenceCountMax {
            guard seen.insert(key).inserted else { continue }
            guard key.number == SchemaVersion.latest || image.version(key, includingDeleted: true) == nil else {
                continue
            }
            do {
                let version = try await client.version(key, includingDeleted: key.number != SchemaVersion.latest)
                image.replay(.version(version))
                pending += version.referencedKeys
            } catch let refusal as RegistryRefusal where refusal.status == 404 {
                // The validator says what follows from a missing version.
            }
        }
    }

    mutating func add(_ tag: SchemaTag, for requirements: RecordRequirements) async throws {
        let contexts = Set(subjects.map(\.context) + [requirements.context])
        for (context, id) in try await ids(of: tag, among: contexts) {
            // Thousands of subjects can share an id. One of them tells a foreign schema from an unknown one.
            let keys = try await client.uses(of: id, in: context)
            try await add(Array(keys.prefix(1)))
            if context == requirements.context, let version = image.versions(withID: id, in: context).first {
                try await addSubjects(namedAfter: version, for: requirements)
            }
            // The rules of a subject's latest version bind the records of all its versions.
            let own = keys.filter { subjects.contains($0.subject) }
            try await add(own + own.map { VersionKey($0.subject, SchemaVersion.latest) })
        }
        tags.insert(tag)
    }

    private func ids(of tag: SchemaTag, among contexts: Set<ContextName>) async throws -> [(ContextName, SchemaID)] {
        switch tag {
        case .id(let id): return contexts.sorted().map { ($0, id) }
        case .guid(let guid):
            do {
                let all = try JSONFields.elements(of: await client.call("GET", ["schemas", "guids", "\(guid)", "ids"]))
                return all.compactMap { use -> (ContextName, SchemaID)? in
                    let context = ContextName(use["context"]?.stringValue ?? "")
                    guard contexts.contains(context), let id = Int32(use["id"]?.text ?? "") else { return nil }
                    return (context, SchemaID(id))
                }
            } catch let refusal as RegistryRefusal where refusal.status == 404 {
                return []
            }
        }
    }

    private mutating func addSubjects(namedAfter version: SchemaVersion, for requirements: RecordRequirements)
        async throws
    {
        let prefixes = RecordPart.allCases.compactMap { part -> String? in
            let strategy = requirements.strategy(for: part)
            return strategy == .recordName ? "" : strategy == .topicRecordName ? "\(requirements.topic)-" : nil
        }
        guard !prefixes.isEmpty else { return }
        let names: [String]
        do {
            names = try await client.parse(version.definition, in: version.subject.context) { schema, _ -> [String] in
                switch schema {
                case .avro(let avro): return [avro.type.form.name(among: avro.definitions)]
                case .protobuf(let protobuf): return protobuf.messages.map(\.name)
                case .json:
                    return try JSONValue(parsing: version.definition.text)["title"]?.stringValue.map { [$0] } ?? []
                }
            }
        } catch is ParseError {
            return
        }
        let named = prefixes.flatMap { prefix in names.map { SubjectName(":\(requirements.context):\(prefix)\($0)") } }
        subjects.formUnion(named)
        for subject in named.prefix(Self.aliasCountMax) { try await add(subject) }
    }
}
