// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension SearchSource {
    /// The pages that people look for by a word that is not in the menu.
    static func pages(_ search: TopicSearch, after featurePages: [SearchHit], for account: Account) -> SearchSource {
        var pages =
            featurePages + [
                SearchHit(
                    .page, "derived-topics", title: "Derived topics (continuous SQL, stream processing)",
                    text: "Create a topic from a query that filters, transforms or enriches another, as in ksqlDB."),
                SearchHit(
                    .page, "applications/new-sender", title: "Create HTTP sender (webhooks, REST, curl)",
                    text: "Receive JSON, CloudEvents or signed webhooks, such as those of GitHub and Stripe."),
                SearchHit(
                    .page, "erasures", title: "Erasures (GDPR, privacy)",
                    text: "Erase people’s records from a topic, and get a certificate: the right to be forgotten."),
            ]
        if account.handlesPrivacy {
            let requests = SearchHit(
                .page, "privacy-requests", title: "Privacy requests (GDPR: access, export, erasure)",
                text: "Find, export or erase a person in all topics at once, for a data subject request (DSAR).")
            let audit = SearchHit(.page, "admin/audit", title: "Audit log", text: "Who has done what, and when.")
            pages = [requests] + pages + [audit]
        }
        return SearchSource(kind: .page) { match, _ in
            guard match != .name else { return [] }
            return pages.filter { search.matches(match == .title ? $0.title : "\($0.title) \($0.text)") }.map(\.name)
        } hit: { name in
            pages.first { $0.name == name }
        }
    }
}
