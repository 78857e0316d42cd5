// SPDX-License-Identifier: Apache-2.0

/// Something that the viewer should look at, with its cause and the one next action.
package struct Attention: Sendable {
    package let icon: Icon
    package let tone, title, cause: String
    package let action: PageLink?

    package init(_ icon: Icon, _ tone: Tone, _ title: String, cause: String = "", action: PageLink? = nil) {
        self.icon = icon
        self.tone = tone.rawValue
        self.title = title
        self.cause = cause
        self.action = action
    }
}

/// The rows of a panel such as "Needs attention".
package struct AttentionList: PageContent {
    package static let template = Template("attention", PackageResources.attention_mustache)

    package let items: [Attention]

    package init(_ items: [Attention]) { self.items = items }

    package static let examples = [
        AttentionList([
            Attention(
                .warn, .warning, "reports.daily is falling behind", cause: "One of its two consumers has left.",
                action: PageLink("Inspect group", GroupPath.list)),
            Attention(.check, .good, "All other checks passed"),
        ])
    ]
}
