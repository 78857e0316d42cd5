// SPDX-License-Identifier: Apache-2.0

package enum RegionEndpoints {
    package static let copies = Endpoint<NoContent, CopiesView>(
        .get, "topics/{topic}/copies", "A topic's copies in other clusters, with their lag", .account,
        query: [.environment])
    package static let requestCopy = Endpoint<CopyWish, RequestState>(
        .post(retry: .resumed), "topics/{topic}/copies", "Ask for a copy of a topic in another region", .developer,
        query: [.environment])
}
