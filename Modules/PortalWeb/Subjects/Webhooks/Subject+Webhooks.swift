// SPDX-License-Identifier: Apache-2.0

internal import PortalService

extension Subject {
    /// The addresses to which a tenant's messages are sent. The team's page lists them.
    static let webhooks = Subject(
        routes: \.webhookRoutes,
        jobs: [.webhooks],
        indexedMembers: ["nextAttemptAt", "tenant", "webhook"])
}
