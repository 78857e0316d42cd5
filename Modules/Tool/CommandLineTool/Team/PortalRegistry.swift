// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import PortalAPI
import Primitives
import SchemaRegistry
import Text
import Transport
import WireProtocol

/// Answers the requests of a `RegistryClient` with calls of the portal, so that the schema commands need only one form.
struct PortalRegistry: Sendable {
    let session: TeamSession

    func answer(_ request: Admin.RegistryRequest) async throws -> Admin.RegistryResponse {
        do {
            let json = try await json(for: request)
            return .with { ($0.status, $0.body) = (200, SharedBytes(json.text)) }
        } catch let refusal as PortalRefusal where refusal.problem.status == 409 {
            // The commands explain a conflict by comparing the schemas.
            throw RegistryRefusal(code: 409, refusal.problem.detail)
        } catch let refusal as PortalRefusal {
            throw Failure(refusal.error)
        }
    }

    /// What only the portal knows about a schema: whom it would break although the subject's level allows it.
    func breakages(of definition: SchemaDefinition, in subject: SubjectName) async throws -> [String] {
        try await session.portal.ask(call(SchemaEndpoints.check, subject, SchemaProposal(definition))).breakages
    }

    private func json(for request: Admin.RegistryRequest) async throws -> JSONValue {
        var steps = request.path.split(separator: "/").map { String($0).percentDecoded ?? String($0) }
        let isCheck = steps.first == "compatibility"
        if isCheck { steps.removeFirst() }
        let subject = SubjectName(steps.dropFirst().first ?? "")
        let query = request.query.split(separator: "&")
        switch (request.method, steps.first ?? "", steps.count) {
        case ("GET", "subjects", 1):
            let items: [SubjectItem] = try await session.portal.items(of: session.call(SchemaEndpoints.subjects))
            return .strings(items.map(\.subject))
        case ("GET", "subjects", 3):
            return .array(try await state(of: subject).versions.map { .integer($0) })
        case ("GET", "subjects", 4):
            return try await version(steps[3], of: subject, includingDeleted: query.contains("deleted=true"))
        case ("POST", "subjects", 2):
            guard let number = try await check(request, of: subject).existingVersion else {
                throw RegistryRefusal.subjectNotFound(subject)
            }
            return try await version("\(number)", of: subject, includingDeleted: false)
        case ("POST", "subjects", 3) where isCheck:
            let check = try await check(request, of: subject)
            return ["is_compatible": .boolean(check.isAllowed), "messages": .strings(check.objections.map(\.message))]
        case ("POST", "subjects", 3):
            let version = try await session.portal.ask(call(SchemaEndpoints.register, subject, SchemaProposal(request)))
            return ["id": .integer(version.id)]
        case ("POST", "subjects", 4): throw Failure.notThroughPortal("a check against one version")
        case ("GET", "config", 2):
            let state = try await state(of: subject)
            if state.isInherited, !query.contains("defaultToGlobal=true") {
                throw RegistryRefusal.subjectNotFound(subject)
            }
            return ["compatibilityLevel": .string(state.level.rawValue)]
        case ("PUT", "config", 2):
            let level = try JSONValue(parsing: request.body.array)["compatibility"]?.stringValue
            let rules = SchemaRules(level: level.flatMap { CompatibilityLevel(rawValue: $0) })
            _ = try await session.portal.attempt(call(SchemaEndpoints.editRules, subject, rules))
            return [:]
        // The client does without these, as it does with other registries that lack them.
        case ("GET", "schemas", 1), ("GET", "mode", _): throw RegistryRefusal(code: 404, "The portal has no such list.")
        default: throw Failure.notThroughPortal("a command on a whole context")
        }
    }

    private func state(of subject: SubjectName) async throws -> SubjectState {
        try await session.portal.ask(session.call(SchemaEndpoints.subjectState, subject.rawValue))
    }

    private func version(_ number: String, of subject: SubjectName, includingDeleted: Bool) async throws -> JSONValue {
        let name = number == "\(SchemaVersion.latest)" ? "latest" : number
        do {
            let answer = try await session.portal.attempt(
                session.call(SchemaEndpoints.registeredVersion, subject.rawValue, name))
            let json = try JSONValue(parsing: answer.body)
            guard includingDeleted || json["deleted"] != true else { throw RegistryRefusal.subjectNotFound(subject) }
            return json
        } catch let refusal as PortalRefusal where refusal.problem.code == .notFound {
            throw RegistryRefusal.subjectNotFound(subject)
        }
    }

    private func check(_ request: Admin.RegistryRequest, of subject: SubjectName) async throws -> CheckBody {
        try await session.portal.ask(call(SchemaEndpoints.check, subject, SchemaProposal(request)))
    }

    /// The portal changes a subject by its topic, whose protection and readers it has to consider.
    private func call<Body, Answer>(
        _ endpoint: Endpoint<Body, Answer>, _ subject: SubjectName, _ body: Body
    ) throws -> PortalCall<Answer> {
        let topic = subject.topic()
        guard let part = RecordPart.allCases.first(where: { $0.subject(of: topic) == subject }) else {
            throw Failure.notThroughPortal(
                "the subject '\(subject)'",
                advice: ["The portal checks and changes the subjects TOPIC-value and TOPIC-key."])
        }
        return session.call(endpoint, topic, part.rawValue, body: body)
    }
}

extension SchemaProposal {
    fileprivate init(_ request: Admin.RegistryRequest) throws {
        self.init(try SchemaDefinition(JSONValue(parsing: request.body.array)))
    }

    fileprivate init(_ definition: SchemaDefinition) {
        self.init(
            format: definition.format, schema: definition.text,
            references: definition.references.map {
                ReferenceBody(name: $0.name, subject: $0.subject, version: $0.version)
            },
            rules: definition.ruleSet == RuleSet() ? nil : definition.ruleSet.json.text)
    }
}
