// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import SchemaRegistry
internal import Settings
internal import Tenancy

extension SchemaService {
    /// Refuses a schema in which erasures would find nobody, and masks what it would expose.
    func protect(
        _ topic: OwnedTopic, for proposal: SchemaDefinition, after latest: SchemaVersion?, by account: Account
    ) async throws {
        let review = try await SchemaReview.of(
            proposal, after: latest, under: topic.protection, in: try environment(topic.environment))
        if let objection = review.objection {
            throw TenancyRefusal.conflict(
                .protected, "the schema would weaken the protection of '\(topic.name)': \(objection)")
        }
        guard var edit = topic.edit(raisingTo: review.marked) else { return }
        edit.masksOfNextSchema = review.marked.maskedFields
        // The request's conditions are for the registration.
        _ = try await ChangeTerms.suspended { [edit] in
            try await topicService.update(topic.name, in: topic.environment, edit, by: account)
        }
        let text =
            "\(account.email) registers a schema for \(topic.name): \(review.consequence(for: topic.protection) ?? "")."
        try await provisioner.store.change {
            try $0.protections.raise(topic.id, to: review.marked, because: review.addingMaskWarning(to: text))
        }
    }
}
