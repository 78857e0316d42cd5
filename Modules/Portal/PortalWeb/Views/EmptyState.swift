// SPDX-License-Identifier: Apache-2.0

/// Stands in place of a list without rows: what is missing, why it matters, and how to begin.
package struct EmptyState: PageContent {
    package static let template = Template("empty-state", PackageResources.empty_state_mustache)

    package let icon: Icon
    package let title, text: String
    package let action: PageLink?

    package init(_ icon: Icon, _ title: String, text: String = "", action: PageLink? = nil) {
        (self.icon, self.title, self.text, self.action) = (icon, title, text, action)
    }

    package static let examples = [
        EmptyState(
            .topic, "No topics yet", text: "A topic holds records of one kind.",
            action: PageLink("Create topic", TopicPath.new, icon: .plus))
    ]
}
