// SPDX-License-Identifier: Apache-2.0

import Foundation
package import PortalAPI
package import Text
import Transport

/// A call of the portal's API, whatever its answer is.
package protocol PortalRequest: Sendable {
    var operation: APIOperation { get }
    /// Below `/api/v1/`, with the query.
    var path: String { get }
    var body: JSONValue? { get }
}

/// One call of an endpoint.
package struct PortalCall<Answer>: PortalRequest {
    package let operation: APIOperation
    private let steps: [String]
    private var query: [(String, String)] = []
    package private(set) var body: JSONValue?

    /// - Parameters:
    ///   - names: The values of the path's parameters, which may have any characters.
    ///   - query: Parameters, of which those without a value are left out.
    package init<Body>(
        _ endpoint: Endpoint<Body, Answer>, _ names: String..., query: KeyValuePairs<String, String?> = [:],
        body: Body? = nil
    ) {
        self.init(endpoint, names: names, query: query, body: body)
    }

    package init<Body>(
        _ endpoint: Endpoint<Body, Answer>, names: [String], query: KeyValuePairs<String, String?>, body: Body? = nil
    ) {
        let operation = endpoint.operation
        precondition(names.count == operation.pathParameters.count, "\(operation.line) is called with \(names)")
        var rest = names[...]
        self.operation = operation
        steps = operation.path.split(separator: "/").map { $0.hasPrefix("{") ? rest.removeFirst() : String($0) }
        do {
            self.body = try (body as? any APIBody).map { try JSONValue(parsing: $0.json()) }
        } catch {
            preconditionFailure("the body of \(operation.line) is not JSON: \(error)")
        }
        for (name, value) in query { add(name, value) }
    }

    package var path: String {
        steps.map(\.formEncoded).joined(separator: "/") + (query.isEmpty ? "" : "?\(query.formEncoded)")
    }

    /// The call with one more parameter in its query, unless `value` is nil.
    package func adding(_ name: String, _ value: String?) -> PortalCall {
        var call = self
        call.add(name, value)
        return call
    }

    /// The call with more members in its body: the user's own words, which the portal checks and explains.
    package func adding(unchecked members: JSONValue) -> PortalCall {
        var call = self
        call.body = (body ?? [:]).adding(members)
        return call
    }

    package func takes(_ parameter: String) -> Bool { operation.query.contains { $0.name == parameter } }

    private mutating func add(_ name: String, _ value: String?) {
        guard let value else { return }
        precondition(takes(name), "\(operation.line) has no parameter '\(name)'")
        query.append((name, value))
    }
}
