// SPDX-License-Identifier: Apache-2.0

/// The buttons to the previous and the next page of a list that is no table. `ListQuery.start` reads their parameter.
package struct Pager: PageContent {
    package static let template = Template("pager", PackageResources.pager_mustache)

    package private(set) var firstHref, previousHref, nextHref: PagePath?

    /// Nil if the list has one page.
    package init?(_ list: PagePath, start: Int, count: Int, hasMore: Bool) {
        guard start > 0 || hasMore else { return nil }
        previousHref = start > 0 ? list.with("from", start > count ? start - count : nil) : nil
        nextHref = hasMore ? list.with("from", start + count) : nil
    }

    /// For a list whose cursor only leads forward. Nil if the list has one page.
    package init?(first: PagePath?, next: PagePath?) {
        guard first != nil || next != nil else { return nil }
        firstHref = first
        nextHref = next
    }

    package static let examples = [
        Pager(PagePath("community"), start: 20, count: 20, hasMore: true), Pager(first: PagePath("schemas"), next: nil),
    ].compactMap(\.self)
}
