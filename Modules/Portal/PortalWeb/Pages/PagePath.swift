// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Transport

/// The address of a page, for its route and for every link, form and redirect that leads to it.
///
/// Each subject declares its addresses in a type of its own, such as `TopicPath`. A route passes `":name"` for a step
/// that varies, and reads the step with `Visit.part("name")`.
package struct PagePath: CustomStringConvertible, Equatable, Sendable {
    package static let home = PagePath()

    /// The only stored member, because a template would find any other by its name.
    package private(set) var description: String

    /// - Parameter steps: They are not encoded, so the caller encodes what is not a name of the portal.
    package init(_ steps: String...) { description = "/" + steps.joined(separator: "/") }

    package init(steps: some Sequence<Substring>) { self.init(steps.joined(separator: "/")) }

    /// An address with its query, as a notice stores it.
    init(stored address: String) { description = address }

    /// The parts between the slashes of an address that has no query.
    package var steps: [Substring] { description.split(separator: "/") }

    var withoutQuery: PagePath { PagePath(steps: description.prefix { $0 != "?" }.split(separator: "/")) }

    /// The address with one more parameter in its query; unchanged if `value` is nil.
    package func with(_ name: String, _ value: (some CustomStringConvertible)?) -> PagePath {
        guard let value else { return self }
        return appending("\(description.contains("?") ? "&" : "?")\(name)=\(value.description.formEncoded)")
    }

    /// The address of an element of the page. No parameter may follow.
    package func at(_ element: String) -> PagePath { appending("#\(element)") }

    private func appending(_ text: String) -> PagePath {
        var path = self
        path.description += text
        return path
    }
}
