// SPDX-License-Identifier: Apache-2.0

/// The parts of a page, one after the other. Any `PageContent` can be a part, and a nil part is left out.
package struct Stack: PageContent {
    package static let template = Template("stack", PackageResources.stack_mustache)

    /// The class by which the style sheet arranges the parts. A narrow window always has one column.
    package enum Arrangement: String, Sendable {
        case stack
        /// Equal columns.
        case columns
        /// A wide column and a narrow one.
        case two
        /// Side by side, each as wide as it needs.
        case row
    }

    package let parts: [String]
    package let arrangement: String

    package init(_ parts: [(any PageContent)?], as arrangement: Arrangement = .stack) {
        (self.parts, self.arrangement) = (parts.compactMap { $0?.html }, arrangement.rawValue)
    }
}

/// A part of a page that the page's script fetches again and again.
///
/// The answer may be a whole page or a `PageAnswer.part`. The script takes the element with the same id from it, and
/// goes on with that element's address, until there is none. `Visit.refreshedPart` tells a handler that only this part
/// is wanted. The script patches the part in place, and matches elements by their ids, or else by their positions.
package struct Refreshing: PageContent {
    package static let template = Template("refreshing", PackageResources.refreshing_mustache)

    package let id: String
    package let source: PagePath?
    package let seconds: Int
    package let part: String

    package init(id: String, from source: PagePath?, everySeconds seconds: Int = 5, _ part: any PageContent) {
        (self.id, self.source, self.seconds, self.part) = (id, source, seconds, part.html)
    }
}
