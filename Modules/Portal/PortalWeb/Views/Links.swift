// SPDX-License-Identifier: Apache-2.0

/// A row of links to related pages.
package struct Links: PageContent {
    package static let template = Template("links", PackageResources.links_mustache)
    package static var examples: [Links] {
        [Links([PageLink("Costs", UsagePath.costs, isCurrent: true), PageLink("Prices", LedgerPath.prices)])]
    }

    let links: [PageLink]

    package init(_ links: [PageLink]) { self.links = links }
}
