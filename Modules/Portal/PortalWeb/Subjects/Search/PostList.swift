// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Posts or search hits, each a link to its page.
package struct PostList: PageContent {
    package static let template = Template("post-list", PackageResources.post_list_mustache)

    package struct Item: Sendable {
        let icon: Icon
        let title: String
        let href: PagePath
        let tags: [Tag]
        let excerpt: String?
        /// Who wrote it, what it is about, and how many have replied.
        let details: [String]
        let at: TimeText?

        package init(
            _ icon: Icon, title: String, href: PagePath, tags: [Tag], excerpt: String?, details: [String], at: TimeText?
        ) {
            self.icon = icon
            self.title = title
            self.href = href
            self.tags = tags
            self.excerpt = excerpt
            self.details = details
            self.at = at
        }
    }

    let items: [Item]
    /// Whether the list stands on its own, and not in a section.
    let isBoxed: Bool

    package init(items: [Item], isBoxed: Bool) {
        self.items = items
        self.isBoxed = isBoxed
    }

    package static let examples = [
        PostList(
            items: [
                Item(
                    .community, title: "Which currency are the amounts in?", href: PagePath("posts", "fJ2bx7KqWe"),
                    tags: [Tag("answered", .good)],
                    excerpt: "The schema does not say.", details: ["Ann Lee", "2 replies"],
                    at: TimeText(Timestamp(0), now: Timestamp(600_000)))
            ], isBoxed: true)
    ]
}
