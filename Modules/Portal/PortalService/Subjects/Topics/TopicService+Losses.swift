// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
package import Tenancy
internal import WireProtocol

/// Which loss of records the author of an edit has accepted.
package enum LossConsent: Sendable {
    /// The loss of this name, or none.
    case to(String?)
    /// The edit has passed the gate before, for example when it was announced to a product's readers.
    case givenEarlier
}

extension TopicService {
    /// The records that an edit would destroy; nil if there are none. Call it only for an edit that has been reviewed.
    package func loss(by edit: TopicEdit, of name: String, in environment: String?) async throws -> RecordLossView? {
        let alterations = ClusterTopics.alterations(to: edit.settings)
        return try await self.environment(environment).admin.loss(ofAltering: .topic(name), alterations)
            .map { RecordLossView(name: $0.name, problem: $0.problem) }
    }

    /// The gate that every edit of a topic passes.
    /// - SeeAlso: docs/contributing/decisions/0082-nothing-deleted-unasked.md
    func requireConsent(
        _ consent: LossConsent, to edit: TopicEdit, of name: String, in environment: String
    ) async throws {
        guard case .to(let accepted) = consent, let loss = try await loss(by: edit, of: name, in: environment) else {
            return
        }
        guard loss.name == accepted else {
            throw TenancyRefusal.conflict(
                .needsConfirmation, "\(loss.problem). Accept the loss by its name: \(loss.name)")
        }
        RequestTrail.note { $0.fields.insert("accepted that \(loss.problem)", at: 0) }
    }

    /// Like `check`, for a caller that has no way to accept a loss of records. Such a loss is a violation then.
    func checkKeepingRecords(
        _ edit: TopicEdit, of name: String, in environment: String, by account: Account
    ) async throws -> (violations: [TopicViolation], review: EditReview?) {
        let checked = try await check(edit, of: name, in: environment, by: account)
        guard checked.violations.isEmpty, let loss = try await loss(by: edit, of: name, in: environment) else {
            return checked
        }
        let message = "\(loss.problem). Make that change in the topic's settings first, and accept the loss there"
        return ([TopicViolation(field: "settings", message: message, validValue: "", isNegotiable: false)], nil)
    }
}
