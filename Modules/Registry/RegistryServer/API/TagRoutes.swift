// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import SchemaRegistry
internal import Text
internal import Transport

extension Route {
    static let tags = [
        Route("POST /subjects/{subject}/versions/{version}/tags", "ModifySchemaTags") { call in
            let version = try await call.change(call.namedSubject) { image, budget throws(RegistryRefusal) in
                let subject = try call.subject(for: .write, in: image)
                let old = try call.version(in: image, includingDeleted: false)
                let registration = try call.tagRequest(budget).registration(
                    of: old, under: subject, in: image, budget: budget)
                try call.access.requireReferences(of: registration, in: image)
                return try image.register(registration, budget: budget)
            }
            return .json(try await call.registered(version))
        }
    ]
}

extension RegistryCall {
    /// The member `schemaTags` that the parameter `findTags` asks for; an empty object when nothing is asked or found.
    func foundTags(of definition: SchemaDefinition, in context: ContextName, _ image: RegistryImage)
        async throws(RegistryRefusal) -> JSONValue
    {
        // Java's client repeats the parameter on some paths and joins its values with commas on others.
        let wanted = Set(values("findTags").flatMap { [$0] + $0.split(separator: ",").map(String.init) })
        guard !wanted.isEmpty else { return [:] }
        let found = try await WorkLane.answer { budget in
            try ParsedSchema(
                definition.format, image.source(of: definition, in: context, budget: budget), budget: budget
            )
            .taggedEntities(withAnyOf: wanted)
        }
        return JSONValue(omittingEmpty: ["schemaTags": .array(found.map(\.json))])
    }

    fileprivate func tagRequest(_ budget: WorkBudget) throws(RegistryRefusal) -> TagRequest {
        let json = try body(within: budget)
        do { return try TagRequest(json) } catch {
            throw error.path.hasPrefix("/rule") ? .invalidRuleSet(error) : .invalidSchema(error)
        }
    }
}
