// SPDX-License-Identifier: Apache-2.0

/// A segmented control: a few links, of which one is the current choice.
package struct Switch: PageContent {
    package static let template = Template("switch", PackageResources.switch_mustache)

    /// Names the control for a screen reader. No two on a page may have the same.
    package let purpose: String
    package let choices: [PageLink]

    package init(_ purpose: String, _ choices: [PageLink]) { (self.purpose, self.choices) = (purpose, choices) }

    package static let examples = [
        Switch("Period", [PageLink("1 h", .home, isCurrent: true), PageLink("24 h", .home.with("period", "24h"))])
    ]
}
