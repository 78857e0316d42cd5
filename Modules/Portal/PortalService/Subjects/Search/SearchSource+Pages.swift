// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension SearchSource {
    /// The pages that the menu offers to the search, and those that have no place in it.
    static func pages(_ search: TopicSearch, after menuPages: [SearchHit]) -> SearchSource {
        let pages =
            menuPages + [
                SearchHit(
                    .page, "applications/new-sender", title: "Create HTTP sender (webhooks, REST, curl)",
                    text: "Receive JSON, CloudEvents or signed webhooks, such as those of GitHub and Stripe."),
                SearchHit(
                    .page, "erasures", title: "Erasures (GDPR, privacy)",
                    text: "Erase people’s records from a topic, and get a certificate: the right to be forgotten."),
            ]
        return SearchSource(kind: .page) { match, _ in
            guard match != .name else { return [] }
            return pages.filter { search.matches(match == .title ? $0.title : "\($0.title) \($0.text)") }.map(\.name)
        } hit: { name in
            pages.first { $0.name == name }
        }
    }
}
