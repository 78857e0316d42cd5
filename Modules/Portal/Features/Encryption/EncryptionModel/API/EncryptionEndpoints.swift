// SPDX-License-Identifier: Apache-2.0

package import PortalAPI

package enum EncryptionEndpoints {
    package static let keys = Endpoint<NoContent, List<TeamKey>>(
        .get, "tenants/{tenant}/encryption-keys", "The key encryption keys (KEKs) of a tenant", .viewer,
        query: [.environment] + .paging)
    package static let registerKey = Endpoint<NewTeamKey, TeamKey>(
        .post(retry: .atMostOnce), "tenants/{tenant}/encryption-keys", "Register a key of the tenant's KMS as a KEK",
        .developer, query: [.environment])
    package static let encryption = Endpoint<NoContent, TopicEncryption>(
        .get, "topics/{topic}/encryption", "The fields of a topic's values that are encrypted, or can be", .account,
        query: [.environment])
    package static let check = Endpoint<EncryptionChoice, EncryptionOutcome>(
        .dryRun, "topics/{topic}/encryption/check", "What encrypting these fields would do; nothing changes",
        .developer, query: [.environment])
    package static let encrypt = Endpoint<EncryptionChoice, EncryptionOutcome>(
        .put, "topics/{topic}/encryption",
        "Register a version of the schema that encrypts exactly these fields", .developer, query: [.environment])
}
