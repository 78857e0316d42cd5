// SPDX-License-Identifier: Apache-2.0

package enum DerivedEndpoints {
    private static let listPath = "tenants/{tenant}/derived-topics"
    private static let path = "\(listPath)/{derived}"

    package static let list = Endpoint<NoContent, List<DerivedTopicView>>(
        .get, listPath, "The derived topics of a tenant", .viewer, query: [.environment] + .paging)
    package static let show = Endpoint<NoContent, DerivedTopicView>(
        .get, path, "One derived topic with its state, lag and cost", .viewer, query: [.environment])
    package static let preview = Endpoint<DerivedTrial, DerivedPreview>(
        .post(retry: .safe), "tenants/{tenant}/derived/preview", "Run a query on the latest records of its input",
        .developer, query: [.environment])
    package static let check = Endpoint<NewDerivedTopic, DerivedCheck>(
        .dryRun, "tenants/{tenant}/derived/check", "Check a new derived topic, or a new query for an existing one",
        .developer, query: [.environment])
    package static let create = Endpoint<NewDerivedTopic, DerivedTopicView>(
        .post(retry: .resumed), listPath, "Keep a query running, and write its rows to a new topic", .developer,
        query: [.environment])
    package static let edit = Endpoint<DerivedEdit, DerivedTopicView>(
        .put, path, "Replace the query and the key, from the next record on", .developer, query: [.environment])
    package static let pause = Endpoint<NoContent, DerivedTopicView>(
        .post(retry: .resumed), "\(path)/pause", "Pause a derived topic", .developer, query: [.environment])
    package static let resume = Endpoint<NoContent, DerivedTopicView>(
        .post(retry: .resumed), "\(path)/resume", "Resume a derived topic", .developer, query: [.environment])
    package static let replay = Endpoint<DerivedReplay, DerivedTopicView>(
        .post(retry: .resumed), "\(path)/replay",
        "Process the input again. An aggregate replaces its rows, and any other query appends",
        .developer, query: [.environment])
    package static let acceptLoss = Endpoint<LossAcceptance, DerivedTopicView>(
        .post(retry: .resumed), "\(path)/accept-loss", "Let a query continue without the input that was deleted unread",
        .admin, query: [.environment])
    package static let delete = Endpoint<NoContent, NoContent>(
        .delete, path, "Delete a derived topic's query, application and state. Its output and dead letters stay",
        .admin, query: [.environment])
}
