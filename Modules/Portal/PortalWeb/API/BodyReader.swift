// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import HTTPTypes
internal import Hummingbird
internal import PortalAPI
internal import SchemaRegistry
internal import Text

/// Decodes request bodies of one type, and explains what is wrong with invalid ones.
struct BodyReader<Body: APIBody>: Sendable {
    /// Checks only members and types. `Tenancy` checks the values, with better messages.
    private let schema: JSONSchema
    private let document = JSONValue.request(Body.self, withRules: false)

    init() {
        do {
            schema = try JSONSchema(SchemaSource(document.text))
        } catch {
            preconditionFailure("the schema of \(Body.self): \(error)")
        }
    }

    func read(_ call: Call) throws -> Body {
        if let type = call.request.headers[.contentType], !call.body.isEmpty, !type.lowercased().contains("json") {
            throw Problem(
                .unsupportedMediaType, "the body has to be JSON, and to say so: 'Content-Type: application/json'")
        }
        // An empty body counts as an empty object, which is valid if all members are optional.
        let bytes = call.body.isEmpty ? Array("{}".utf8) : call.body
        let value: JSONValue
        do {
            value = try JSONValue(parsing: bytes)
        } catch {
            throw Problem(.badRequest, "the body is not valid JSON: \(error)")
        }
        if case .object(let members) = value {
            AuditedRequests.note(fields: members.map { ($0.name, $0.value.stringValue ?? $0.value.text) })
        }
        if let error = schema.validate(value).first { throw problem(error, value) }
        try requireDistinctNames(in: value, at: [])
        do {
            return try JSONDecoder().decode(Body.self, from: Data(bytes))
        } catch DecodingError.dataCorrupted(let context), DecodingError.typeMismatch(_, let context) {
            let field = context.codingPath.map(\.stringValue).joined(separator: ".")
            if let refusal = context.underlyingError as? TypedTime.Refusal {
                throw Problem(field: field, refusal.description, validValue: "2099-12-31")
            }
            // The decoder names no field when a number does not fit its type.
            guard !field.isEmpty else {
                throw Problem(.unprocessableContent, "the body cannot be read: is one of its numbers too large?")
            }
            throw Problem(field: field, "cannot be read", validValue: example(field))
        }
    }

    /// Swift's dictionaries take canonically equivalent Unicode for one key, so the decoder would drop a member.
    private func requireDistinctNames(in value: JSONValue, at path: [String]) throws {
        switch value {
        case .null, .boolean, .number, .string: break
        case .array(let elements):
            for element in elements { try requireDistinctNames(in: element, at: path) }
        case .object(let members):
            var names: Set<String> = []
            for member in members {
                let place = path + [member.name]
                guard names.insert(member.name).inserted else {
                    throw Problem(
                        field: place.joined(separator: "."), "is given twice, in different Unicode forms",
                        validValue: nil)
                }
                try requireDistinctNames(in: member.value, at: place)
            }
        }
    }

    private func problem(_ error: ParseError, _ value: JSONValue) -> Problem {
        guard case .object(let members) = value else {
            return Problem(.unprocessableContent, "the body is not a JSON object")
        }
        if case .array(let required)? = document["required"] {
            for case .string(let name) in required where value[name] == nil {
                return Problem(field: name, "is missing", validValue: example(name))
            }
        }
        if case .object(let known)? = document["properties"],
            let unknown = members.first(where: { member in !known.contains { $0.name == member.name } })
        {
            return Problem(
                field: unknown.name, "is not known here: there are \(known.map(\.name).joined(separator: ", "))",
                validValue: nil)
        }
        let path = error.path.split(separator: "/").map(String.init)
        return Problem(
            field: path.joined(separator: "."), "is invalid: \(error.message)",
            validValue: path.first.flatMap(example))
    }

    /// A value that a member could have, as people would type it.
    private func example(_ name: String) -> String? {
        guard let json = try? Body.example.json(), let value = try? JSONValue(parsing: Array(json))[name] else {
            return nil
        }
        if case .string(let text) = value { return text }
        return value.text
    }
}
