// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
package import PortalAPI

/// An endpoint with its handler. The table of routes drives the router and the OpenAPI document, from which the tests
/// are derived.
@dynamicMemberLookup
package struct Route: Sendable {
    let operation: APIOperation
    let body: (any APIBody.Type)?
    let replies: [ReplyKind]
    private(set) var answer: @Sendable (Call) async throws -> any Reply
    var counterparts = Counterparts()
    /// Whether a team's token may call it, if it has the role. A new route needs a person until it is listed.
    var admitsTeamToken = false
    /// Whether it runs queries. Of a team's tokens only those for SQL may call it, and they may call nothing else.
    private(set) var isQuery = false

    /// A route for requests without a body.
    package init<Handled: Reply>(
        _ endpoint: Endpoint<NoContent, Handled.Answer>, use handle: @escaping @Sendable (Call) async throws -> Handled
    ) {
        operation = endpoint.operation
        body = nil
        replies = Handled.kinds
        answer = { try await handle($0) }
    }

    package init<Body: APIBody, Handled: Reply>(
        _ endpoint: Endpoint<Body, Handled.Answer>,
        use handle: @escaping @Sendable (Call, Body) async throws -> Handled
    ) {
        operation = endpoint.operation
        body = Body.self
        replies = Handled.kinds
        let reader = Lazy { BodyReader<Body>() }
        answer = { try await handle($0, reader.value.read($0)) }
    }

    package subscript<Value>(dynamicMember member: KeyPath<APIOperation, Value>) -> Value { operation[keyPath: member] }

    /// The route with a handler for bodies of another media type than JSON. It has to give the same replies.
    func taking(_ mediaType: String, use handle: @escaping @Sendable (Call) async throws -> any Reply) -> Route {
        var route = self
        route.answer = { [answer] in try await $0.request.headers[.contentType] == mediaType ? handle($0) : answer($0) }
        return route
    }

    func asQuery() -> Route {
        var route = self
        route.isQuery = true
        return route
    }

    var httpMethod: HTTPRequest.Method {
        guard let method = HTTPRequest.Method(operation.method.name) else {
            preconditionFailure("\(operation.line) has no valid method")
        }
        return method
    }
}
