// SPDX-License-Identifier: Apache-2.0

package enum SinkEndpoints {
    package static let list = Endpoint<NoContent, List<SinkView>>(
        .get, "sinks", "The sinks of my tenants, or all for a privacy officer", .account,
        query: [.environment] + .paging)
    package static let sink = Endpoint<NoContent, SinkView>(
        .get, "sinks/{sink}", "What a sink has read, and the erasures that its team owes", .erasureViewer,
        query: [.environment])
    package static let confirm = Endpoint<SinkConfirmation, NoContent>(
        .post(retry: .atMostOnce), "sinks/{sink}/confirmations", "State that people are erased in a sink's systems",
        .admin, query: [.environment])
    package static let forget = Endpoint<NoContent, NoContent>(
        .delete, "sinks/{sink}", "State that a deleted sink's systems have none of its records", .admin,
        query: [.environment])
}
