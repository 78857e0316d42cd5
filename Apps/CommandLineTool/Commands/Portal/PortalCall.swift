// SPDX-License-Identifier: Apache-2.0

import Foundation
import PortalAPI
import Text
import Transport

/// One call of the portal's API.
struct PortalCall: Equatable, Sendable {
    enum Method: String, Sendable { case get, post, patch, put, delete }

    let method: Method
    /// Below `/api/v1/`, with the query.
    let path: String
    private(set) var body: JSONValue?

    /// - Parameters:
    ///   - steps: Parts of the path; names may have any characters.
    ///   - query: Parameters, of which those without a value are left out.
    init(_ method: Method, _ steps: String..., query: KeyValuePairs<String, String?> = [:], body: (any APIBody)? = nil)
    {
        self.init(method, steps, query: query.map { ($0.key, $0.value) }, body: body)
    }

    init(_ method: Method, _ steps: [String], query: [(name: String, value: String?)], body: (any APIBody)? = nil) {
        self.method = method
        let given = query.compactMap { name, value in value.map { (name, $0) } }
        path = steps.map(\.formEncoded).joined(separator: "/") + (given.isEmpty ? "" : "?\(given.formEncoded)")
        do {
            self.body = try body.map { try JSONValue(parsing: $0.json()) }
        } catch {
            preconditionFailure("the body of \(path) is not JSON: \(error)")
        }
    }

    /// The call with more members in its body: the user's own words, which the portal checks and explains.
    func adding(unchecked members: JSONValue) -> PortalCall {
        var call = self
        call.body = (body ?? [:]).adding(members)
        return call
    }
}
