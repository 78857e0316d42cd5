// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// The addresses to which a tenant's notices are sent.
enum WebhooksSubject {
    static let definition = Subject(
        api: WebhookAPI.self, pages: WebhookPages.self,
        jobs: [.webhooks],
        indexedMembers: ["nextAttemptAt", "tenant", "webhook"])
}

enum WebhookPath {
    static func list(of team: String) -> PagePath { PagePath("teams", team, "webhooks") }
    static func edit(of team: String, _ webhook: String) -> PagePath { PagePath("teams", team, "webhooks", webhook) }
    static func remove(of team: String, _ webhook: String) -> PagePath {
        PagePath("teams", team, "webhooks", webhook, "remove")
    }
    static func test(of team: String, _ webhook: String) -> PagePath {
        PagePath("teams", team, "webhooks", webhook, "test")
    }
}
