// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import SchemaRegistry
internal import Text

extension Route {
    /// Schemas by their id or guid, whatever subject they are under.
    static let schemas = [
        Route("GET /schemas/types", "ListSchemaTypes") { _ in .json(["JSON", "PROTOBUF", "AVRO"]) },
        Route("GET /schemas", "ListSchemas", listSchemas),
        Route("GET /schemas/ids/{id}", "GetSchema") { call in
            let (version, image) = try await call.versionWithID()
            let lastID = image.lastID(in: version.subject.context).rawValue
            let json = try await call.json(of: version, in: image)
            return .json(call.flag("fetchMaxId") ? json.adding(["maxId": JSONValue(lastID)]) : json)
        },
        Route("GET /schemas/ids/{id}/schema", "GetSchema") { call in
            let (version, image) = try await call.versionWithID()
            return .text(try await call.text(of: version, in: image))
        },
        Route("GET /schemas/ids/{id}/subjects", "GetSchema") { call in
            try call.page(Set(await call.listedVersionsWithID().map(\.subject)).sorted()) { .string($0.rawValue) }
        },
        Route("GET /schemas/ids/{id}/versions", "GetSchema") { call in
            try call.page(await call.listedVersionsWithID().map(\.key).sorted()) {
                ["subject": .string($0.subject.rawValue), "version": JSONValue($0.number)]
            }
        },
        Route("GET /schemas/guids/{guid}", "GetSchema") { call in
            let (versions, image) = try await call.versionsWithGUID(mayLag: true)
            guard let version = versions.first else { throw RegistryRefusal.schemaNotFound(call.parameters["guid"]) }
            return .json(try await call.json(of: version, in: image))
        },
        Route("GET /schemas/guids/{guid}/ids", "GetSchema") { call in
            let versions = try await call.versionsWithGUID(mayLag: false).versions
            return try call.page(Dictionary(versions.map { ($0.subject.context, $0.id) }) { max($0, $1) }.sorted(by: <))
            {
                ["context": .string($0.key.rawValue), "id": JSONValue($0.value.rawValue)]
            }
        },
    ]

    private static func listSchemas(_ call: RegistryCall) async throws -> Reply {
        let image = try await call.image()
        let ruleType = call["ruleType"].flatMap { $0.isEmpty ? nil : $0 }
        let (prefix, last) = (call.subjectPrefix(spansContexts: false), call.lastSubject)
        let (includesDeleted, isLatestOnly) = (call.flag("deleted"), call.flag("latestOnly"))
        // A subject that has got a new latest version since the previous page is not listed again.
        let lastNumber = isLatestOnly ? .max : call["afterVersion"].flatMap { Int32($0) } ?? .max
        // With `aliases`, a subject is listed too when one of its aliases has the prefix.
        let aliases = Dictionary(
            grouping: call.flag("aliases") ? image.aliases.filter(prefix.selects).sorted() : [],
            by: image.resolvingAlias)
        let subjects = image.subjects(from: last, withPrefixes: prefix.qualifiedPrefixes + aliases.keys.map(\.rawValue))
            .lazy.filter { (prefix.selects($0) || aliases[$0] != nil) && call.access.allows(.describe, $0) }
        let versions = subjects.flatMap { subject in
            image.versions(of: subject, includingDeleted: includesDeleted).suffix(isLatestOnly ? 1 : .max)
                .filter { subject != last || $0.number > lastNumber }
                .filter { ruleType == nil || $0.definition.ruleSet.rules.contains { $0.type == ruleType } }
        }
        return try call.page(versions, beginsAtCursor: last != nil) { version in
            let names = aliases[version.subject, default: []].filter { call.access.allows(.describe, $0) }
            return version.json(showing: call.definition(of: version, in: image, WorkBudget())).adding(
                JSONValue(omittingEmpty: ["aliases": .array(names.map { .string($0.rawValue) })]))
        }
    }
}

extension RegistryCall {
    /// A version that has the id in the path, one of the subject in the query if there is one.
    ///
    /// An id never changes its schema, so a hit needs no look at the end of the topic, and is served while that is
    /// away.
    fileprivate func versionWithID() async throws -> (SchemaVersion, RegistryImage) {
        if let image = service.log.image, !flag("fetchMaxId"), let version = try? versionWithID(in: image),
            hint(in: image).covers(version.subject)
        {
            return (version, image)
        }
        let image = try await image()
        return (try versionWithID(in: image), image)
    }

    fileprivate func listedVersionsWithID() async throws -> [SchemaVersion] {
        let image = try await image()
        let first = try versionWithID(in: image)
        return image.versions(withID: first.id, in: first.subject.context).filter {
            lists(deleted: $0.isDeleted) && access.allows(.describe, $0.subject)
        }
    }

    private func hint(in image: RegistryImage) -> SubjectName {
        image.resolvingAlias(SubjectName(self["subject"] ?? "", in: context))
    }

    private func versionWithID(in image: RegistryImage) throws(RegistryRefusal) -> SchemaVersion {
        guard let id = parameters["id"].flatMap({ Int32($0) }).map({ SchemaID($0) }) else {
            throw RegistryRefusal(code: 404, "HTTP 404 Not Found")
        }
        let hint = hint(in: image)
        let named = (hint.isContext ? [] : namesakes(of: hint, in: image)).lazy.compactMap { subject in
            image.versions(withID: id, in: subject.context).last { $0.subject == subject }
        }
        let versions = Array(named.prefix(1)) + image.versions(withID: id, in: hint.context).reversed()
        guard !versions.isEmpty else { throw .schemaNotFound("\(id)") }
        guard let readable = versions.first(where: { access.mayRead($0, in: image) }) else {
            throw .denied("\(access.client.principal) may not describe any subject that has the schema \(id).")
        }
        return readable
    }

    /// Those that the client may read; empty only for a guid that is not in use.
    fileprivate func versionsWithGUID(mayLag: Bool) async throws -> (versions: [SchemaVersion], image: RegistryImage) {
        let text = parameters["guid"] ?? ""
        guard let guid = SchemaGUID(text) else { throw RegistryRefusal.schemaNotFound(text) }
        let known = service.log.image.flatMap { mayLag && !$0.versions(withGUID: guid).isEmpty ? $0 : nil }
        let image = if let known { known } else { try await self.image() }
        let versions = image.versions(withGUID: guid)
        let readable = versions.filter { access.mayRead($0, in: image) }
        guard versions.isEmpty || !readable.isEmpty else {
            throw RegistryRefusal.denied(
                "\(access.client.principal) may not describe any subject that has the schema \(guid).")
        }
        return (readable, image)
    }
}
