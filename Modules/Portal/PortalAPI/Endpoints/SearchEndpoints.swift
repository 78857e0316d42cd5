// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

package enum SearchEndpoints {
    package static let search = Endpoint<NoContent, List<SearchHitView>>(
        .get, "search", "Search products, topics, schema fields, use cases, applications, patterns and posts", .account,
        query: [.searchText, .hitKind] + .paging)
}

extension Parameter {
    package static let searchText = Parameter(name: "q", meaning: "Words, each of which has to begin a word of a hit")
    package static let hitKind = Parameter("kind", SearchHit.Kind.self, meaning: "Only hits of this kind")
}
