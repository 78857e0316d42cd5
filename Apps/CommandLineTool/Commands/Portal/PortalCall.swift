// SPDX-License-Identifier: Apache-2.0

import Text
import Transport

/// One call of the portal's API.
struct PortalCall: Equatable, Sendable {
    enum Method: String, Sendable { case get, post, patch, put, delete }

    let method: Method
    /// Below `/api/v1/`, with the query.
    let path: String
    let body: JSONValue?

    /// - Parameters:
    ///   - steps: Parts of the path; names may have any characters.
    ///   - query: Parameters, of which those without a value are left out.
    init(_ method: Method, _ steps: String..., query: KeyValuePairs<String, String?> = [:], body: JSONValue? = nil) {
        self.init(method, steps, query: query.map { ($0.key, $0.value) }, body: body)
    }

    init(_ method: Method, _ steps: [String], query: [(name: String, value: String?)], body: JSONValue? = nil) {
        self.method = method
        let given = query.compactMap { name, value in value.map { (name, $0) } }
        path = steps.map(\.formEncoded).joined(separator: "/") + (given.isEmpty ? "" : "?\(given.formEncoded)")
        self.body = body
    }
}
