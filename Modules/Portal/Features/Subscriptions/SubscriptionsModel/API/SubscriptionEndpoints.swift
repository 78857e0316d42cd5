// SPDX-License-Identifier: Apache-2.0

package import PortalAPI

package enum SubscriptionEndpoints {
    private static let listPath = "tenants/{tenant}/subscriptions"
    private static let path = "\(listPath)/{subscription}"

    package static let list = Endpoint<NoContent, List<SubscriptionView>>(
        .get, listPath, "The subscriptions of a tenant", .viewer, query: [.environment] + .paging)
    package static let show = Endpoint<NoContent, SubscriptionView>(
        .get, path, "One subscription with its health and lag", .viewer, query: [.environment])
    package static let create = Endpoint<NewSubscription, SubscriptionSecret>(
        .post(retry: .resumed), listPath, "Post the records of a topic to a URL", .developer, query: [.environment])
    package static let edit = Endpoint<SubscriptionEdit, SubscriptionView>(
        .patch(retry: .resumed), path, "Send the next records to another URL", .developer, query: [.environment])
    package static let replaceSecret = Endpoint<NoContent, SubscriptionSecret>(
        .post(retry: .resumed), "\(path)/secret", "Replace the secret that signs the requests", .developer,
        query: [.environment])
    package static let pause = Endpoint<NoContent, SubscriptionView>(
        .post(retry: .resumed), "\(path)/pause", "Pause a subscription", .developer, query: [.environment])
    package static let resume = Endpoint<NoContent, SubscriptionView>(
        .post(retry: .resumed), "\(path)/resume", "Resume a subscription, or let it try again now", .developer,
        query: [.environment])
    package static let skip = Endpoint<SkippedRecord, SubscriptionView>(
        .post(retry: .resumed), "\(path)/skip", "Give up the record that the receiver does not take", .developer,
        query: [.environment])
    package static let acceptLoss = Endpoint<LossAcceptance, SubscriptionView>(
        .post(retry: .resumed), "\(path)/accept-loss", "Let a subscription continue without the records that are gone",
        .admin, query: [.environment])
    package static let delete = Endpoint<NoContent, NoContent>(
        .delete, path, "Delete a subscription with its application and access", .admin, query: [.environment])

    /// Like those of a connector, they give a pipeline no more than the key of an application would.
    package static let forTeamTokens: [APIOperation] = [
        list.operation, show.operation, create.operation, edit.operation, replaceSecret.operation, pause.operation,
        resume.operation, skip.operation, acceptLoss.operation, delete.operation,
    ]
}
