// SPDX-License-Identifier: Apache-2.0

package import PortalAPI

/// What an endpoint is called for. An option group that names such a thing conforms to it.
package protocol EndpointTarget {
    /// The values of the path's parameters.
    var names: [String] { get }
    var query: KeyValuePairs<String, String?> { get }
}

extension EndpointTarget {
    /// - Parameter more: The path's parameters behind those of the target.
    package func call<Body, Answer>(
        _ endpoint: Endpoint<Body, Answer>, _ more: String..., body: Body? = nil
    ) -> PortalCall<Answer> {
        PortalCall(endpoint, names: names + more, query: query, body: body)
    }
}

/// The target of a command that declares its arguments itself.
package struct Target: EndpointTarget {
    package let names: [String]
    package let query: KeyValuePairs<String, String?>

    /// - Parameter names: nil stands for a tenant that the user has left out.
    package init(_ names: String?..., query: KeyValuePairs<String, String?> = [:]) {
        self.names = names.compactMap(\.self)
        self.query = query
    }
}
