// SPDX-License-Identifier: Apache-2.0

internal import Hummingbird
internal import PortalService
package import Tenancy

/// A page request of a signed-in user.
package struct Visit: Sendable {
    package let session: Session
    /// The address of the page or form, without its query.
    package let path: PagePath
    /// The values of the query alone.
    package let query: FormValues
    /// The values of the submitted form and of the query.
    package let values: FormValues
    /// Numeric address of the client.
    package let host: String
    /// Where the browser reaches the portal.
    package let origin: String
    /// The id of the `Refreshing` part that the page's script asks for; nil if the browser wants the whole page.
    package internal(set) var refreshedPart: String?
    /// The address of the route, with the names of its parameters.
    private let pattern: PagePath

    /// - Parameter address: The path and the query.
    init(_ address: String, of pattern: PagePath, form: FormValues? = nil, _ session: Session, _ context: PortalContext)
    {
        (self.session, self.pattern, host, origin) = (session, pattern, context.host, context.origin)
        let end = address.firstIndex(of: "?") ?? address.endIndex
        path = PagePath(steps: address[..<end].split(separator: "/"))
        query = FormValues(String(address[end...].dropFirst()))
        values = form?.merging(query) ?? query
    }

    package var account: Account { session.account }
    /// Whether the browser asks for a preview, which must change nothing.
    package var isPreview: Bool { values.isPreview }
    /// The environment that the request names; nil for the default one.
    package var environment: String? { values.filled("environment") }

    /// The value of a path parameter.
    package func part(_ name: String) throws -> String {
        guard let found = zip(pattern.steps, path.steps).first(where: { $0.0 == ":\(name)" }) else {
            throw HTTPError(.badRequest, message: "the address names no \(name)")
        }
        return try String(found.1).checked(asStep: name)
    }

    /// Refuses a form unless the user has typed `name` into its `FormField.confirmation`.
    package func requireConfirmation(of name: String) throws {
        guard values["confirm"] == name else {
            throw TenancyRefusal.invalid(field: "confirm", "type \(name) to confirm", validValue: "")
        }
    }
}
