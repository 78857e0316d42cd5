// SPDX-License-Identifier: Apache-2.0

package enum ApplicationEndpoints {
    package static let findApplications = Endpoint<NoContent, List<ApplicationView>>(
        .get, "applications", "The applications of my tenants; for a platform administrator, of all", .account,
        query: [.words] + .paging)
    package static let activity = Endpoint<NoContent, ApplicationActivityView>(
        .get, "applications/{application}/activity", "Its last use, and its traffic of two weeks", .viewer,
        query: [.environment])
    package static let applications = Endpoint<NoContent, List<ApplicationView>>(
        .get, "tenants/{tenant}/applications", "The applications of a tenant", .viewer, query: .paging)
    package static let createApplication = Endpoint<NewApplication, ApplicationKey>(
        .post(retry: .resumed), "tenants/{tenant}/applications", "Create an application, and get what its client needs",
        .developer)
    package static let createSender = Endpoint<NewSender, ApplicationKey>(
        .post(retry: .resumed), "tenants/{tenant}/senders", "Create an application that can only write one topic",
        .developer)
    package static let setSecret = Endpoint<SenderSecret, ApplicationView>(
        .post(retry: .atMostOnce), "applications/{application}/secret",
        "Make the secret of a service's webhooks the key of a sender", .developer, query: [.environment])
    package static let application = Endpoint<NoContent, ApplicationView>(
        .get, "applications/{application}", "One application", .viewer, query: [.environment])
    package static let changeApplication = Endpoint<ApplicationChange, ApplicationView>(
        .patch(retry: .resumed), "applications/{application}", "Say which program an application is", .developer,
        query: [.environment])
    package static let applicationSettings = Endpoint<NoContent, ApplicationKey>(
        .get, "applications/{application}/settings", "What its client needs, without the password", .viewer,
        query: [.environment, .identity])
    package static let flinkScript = Endpoint<FlinkJob, FlinkFile>(
        .dryRun, "applications/{application}/flink/sql", "A script for Flink, without the password; nothing is changed",
        .viewer, query: [.environment])
    package static let prepareFlinkJob = Endpoint<NewFlinkJob, PreparedFlinkJob>(
        .post(retry: .atMostOnce), "tenants/{tenant}/flink/script",
        "Translate a query for Flink, and create its application and output topic", .developer, query: [.environment])
    package static let deleteApplication = Endpoint<NoContent, NoContent>(
        .delete, "applications/{application}", "Delete an application with its identities and access", .admin,
        query: [.environment])
    package static let rotateKey = Endpoint<NoContent, ApplicationKey>(
        .post(retry: .atMostOnce), "applications/{application}/key",
        "Give an application a new key in place of all that it has", .developer, query: [.environment])
    package static let revokeKey = Endpoint<NoContent, NoContent>(
        .delete, "applications/{application}/key", "End all keys and identities of an application", .developer,
        query: [.environment])
    package static let revoke = Endpoint<NoContent, Revocation>(
        .post(retry: .atMostOnce), "applications/{application}/revoke", "The same, and tell what has ended", .developer,
        query: [.environment])
    package static let addKey = Endpoint<NoContent, ApplicationKey>(
        .post(retry: .resumed), "applications/{application}/keys", "Give an application a second key", .developer,
        query: [.environment])
    package static let keyEntry = Endpoint<NoContent, KeyEntry>(
        .get, "applications/{application}/keys/{key}", "When a key was issued", .viewer, query: [.environment])
    package static let endKey = Endpoint<NoContent, NoContent>(
        .delete, "applications/{application}/keys/{key}", "End one key, by its number", .developer,
        query: [.environment])
}
