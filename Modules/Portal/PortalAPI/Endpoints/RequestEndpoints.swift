// SPDX-License-Identifier: Apache-2.0

internal import Text

package enum RequestEndpoints {
    package static let requestAccess = Endpoint<AccessWish, RequestState>(
        .post(retry: .resumed), "topics/{topic}/access", "Ask for access to a topic, for an application or for oneself",
        .developer, query: [.environment])
    package static let requests = Endpoint<NoContent, List<RequestView>>(
        .get, "requests", "My requests, and those that I decide", .account, query: [.tenant, .onlyOpen] + .paging)
    package static let request = Endpoint<NoContent, RequestView>(
        .get, "requests/{request}", "One request", .viewer)
    package static let approve = Endpoint<Approval, RequestState>(
        .post(retry: .resumed), "requests/{request}/approve", "Grant a request, masked unless both sides say otherwise",
        .admin)
    package static let mask = Endpoint<Restriction, RequestState>(
        .post(retry: .resumed), "requests/{request}/mask", "Turn a full grant into a masked one", .admin)
    package static let unmask = Endpoint<Unmasking, RequestState>(
        .post(retry: .resumed), "requests/{request}/unmask", "Confirm that a grant includes the masked fields", .admin)
    package static let reject = Endpoint<Decision, RequestState>(
        .post(retry: .resumed), "requests/{request}/reject", "Refuse what was asked for", .admin)
    package static let revoke = Endpoint<Restriction, RequestState>(
        .post(retry: .resumed), "requests/{request}/revoke", "Revoke access, end a copy, or withdraw a request",
        .developer)
}

extension Parameter {
    package static let onlyOpen = Parameter(
        name: "open", meaning: "Only those that wait for a decision", schema: ["type": "boolean"])
}
