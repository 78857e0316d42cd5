// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import SchemaRegistry
internal import Text
internal import Transport

extension Route {
    static let subjects = [
        Route("GET /subjects", "ListSubjects") { call in
            let image = try await call.image()
            let (prefix, last) = (call.subjectPrefix(spansContexts: true), call.lastSubject)
            let subjects = image.subjects(from: last, withPrefixes: prefix.qualifiedPrefixes).lazy.filter { subject in
                subject != last && prefix.selects(subject)
                    && call.lists(deleted: image.version(VersionKey(subject, SchemaVersion.latest)) == nil)
                    && call.access.allows(.describe, subject)
            }
            return try call.page(subjects, beginsAtCursor: last != nil) { .string($0.rawValue) }
        },
        Route("POST /subjects/{subject}", "LookUpSchema", lookUp),
        Route("DELETE /subjects/{subject}", "DeleteSubject") { call in
            let numbers = try await call.change(call.namedSubject) { image, _ throws(RegistryRefusal) in
                try image.delete(call.subject(for: .delete, in: image), permanently: call.flag("permanent"))
            }
            return .json(.array(numbers.map { JSONValue($0) }))
        },
        Route("GET /subjects/{subject}/metadata", "GetSchema", latestWithMetadata),
        Route("GET /subjects/{subject}/versions", "ListVersions") { call in
            let image = try await call.image()
            let subject = try call.subject(for: .describe, in: image)
            let negates = call.flag("deletedAsNegative")
            let all = image.versions(
                of: subject, includingDeleted: call.flag("deleted") || call.listsDeletedOnly || negates)
            guard !all.isEmpty else { throw RegistryRefusal.subjectNotFound(subject) }
            return try call.page(all.filter { negates || call.lists(deleted: $0.isDeleted) }) {
                JSONValue(negates && $0.isDeleted ? -$0.number : $0.number)
            }
        },
        Route("POST /subjects/{subject}/versions", "RegisterSchema") { call in
            let version = try await call.change(call.namedSubject) { image, budget throws(RegistryRefusal) in
                let subject = try call.subject(for: .write, in: image)
                return try image.register(call.registration(under: subject, in: image, budget), budget: budget)
            }
            return .json(try await call.registered(version))
        },
        Route("GET /subjects/{subject}/versions/{version}", "GetSchema") { call in
            let image = try await call.image()
            return .json(
                try await call.json(of: call.version(in: image, includingDeleted: call.flag("deleted")), in: image))
        },
        Route("DELETE /subjects/{subject}/versions/{version}", "DeleteVersion") { call in
            let number = try await call.change(call.namedSubject) { image, _ throws(RegistryRefusal) in
                let key = try VersionKey(call.subject(for: .delete, in: image), call.versionNumber())
                return try image.delete(key, permanently: call.flag("permanent"))
            }
            return .json(JSONValue(number))
        },
        Route("GET /subjects/{subject}/versions/{version}/schema", "GetSchema") { call in
            let image = try await call.image()
            return .text(
                try await call.text(of: call.version(in: image, includingDeleted: call.flag("deleted")), in: image))
        },
        Route("GET /subjects/{subject}/versions/{version}/referencedby", "GetSchema") { call in
            let image = try await call.image()
            let referrers = image.referrers(of: try call.version(in: image, includingDeleted: true).key)
            let ids = Set(referrers.filter { call.lists(deleted: $0.isDeleted) }.map(\.id))
            return try call.page(ids.sorted()) { JSONValue($0.rawValue) }
        },
    ]

    private static func lookUp(_ call: RegistryCall) async throws -> Reply {
        let image = try await call.image()
        let subject = try call.subject(for: .describe, in: image)
        let deleted = call.flag("deleted")
        let found = try await WorkLane.answer { budget -> SchemaVersion? in
            for namesake in call.namesakes(of: subject, in: image)
            where namesake == subject || !image.versions(of: namesake, includingDeleted: deleted).isEmpty {
                let request = try call.registration(under: namesake, in: image, budget)
                // A schema that is valid in the subject's own context need not be so in another one.
                let found =
                    namesake == subject
                    ? try image.lookUp(request, includingDeleted: deleted, budget: budget)
                    : try? image.lookUp(request, includingDeleted: deleted, budget: budget)
                if let found { return found }
            }
            return nil
        }
        if let found { return .json(try await call.json(of: found, in: image)) }
        throw image.versions(of: subject, includingDeleted: deleted).isEmpty
            ? RegistryRefusal.subjectNotFound(subject) : .schemaNotFound()
    }

    private static func latestWithMetadata(_ call: RegistryCall) async throws -> Reply {
        let image = try await call.image()
        let subject = try call.subject(for: .describe, in: image)
        let versions = image.versions(of: subject, includingDeleted: call.flag("deleted"))
        guard !versions.isEmpty else { throw RegistryRefusal.subjectNotFound(subject) }
        let wanted = zip(call.values("key"), call.values("value"))
        let found = versions.last { version in wanted.allSatisfy { version.definition.metadata.properties[$0] == $1 } }
        guard let found else { throw RegistryRefusal.schemaNotFound() }
        return .json(try await call.json(of: found, in: image))
    }
}

extension RegistryCall {
    /// The version that the path names, once the client is known to be allowed to read it.
    func version(in image: RegistryImage, includingDeleted: Bool) throws(RegistryRefusal) -> SchemaVersion {
        let (subject, number) = (image.resolvingAlias(namedSubject), try versionNumber())
        let found = namesakes(of: subject, in: image).lazy.compactMap { subject in
            image.version(VersionKey(subject, number))
                ?? image.version(VersionKey(subject, number), includingDeleted: includingDeleted)
        }.first
        if let found, access.mayRead(found, in: image) { return found }
        try access.require(.describe, subject)
        throw image.versions(of: subject, includingDeleted: includingDeleted).isEmpty
            ? .subjectNotFound(subject) : .versionNotFound(number)
    }

    /// The answer to a registration: the version without its subject.
    func registered(_ version: SchemaVersion) async throws(RegistryRefusal) -> JSONValue {
        var definition = version.definition
        if let image = service.log.image { definition.text = try await text(of: version, in: image) }
        let numbers: JSONValue = [
            "id": JSONValue(version.id.rawValue), "version": JSONValue(version.number),
            "guid": .string(version.guid.description),
        ]
        return numbers.adding(definition.json)
    }
}
