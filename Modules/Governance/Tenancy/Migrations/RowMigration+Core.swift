// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension RowMigration {
    /// Features have the numbers that are missing here, in `FeatureRules.migrations`: Connect has 7.
    static let core = [
        RowMigration(
            1, "index open requests by topic and application", of: ApprovalRequest.self, where: ("state", "open"),
            oneAtATime: true
        ) { try $1.requests.index($0) },

        RowMigration(2, "turn members without an account into invitations", of: Member.self) { member, draft in
            guard try draft.find(Account.self, member.account) == nil else { return }
            draft.delete(member)
            draft.put(Invitation(tenant: member.tenant, account: member.account, role: member.role))
        },

        RowMigration(3, "reserve the storage topics of Connect workers", of: ClientApplication.self, oneAtATime: true) {
            try $1.workers.reserveStorage(of: $0)
        },

        RowMigration(4, "give archives the protection of their topics", of: Retirement.self) { retirement, draft in
            guard [.archiving, .deleted, .restoring, .restored].contains(retirement.step) else { return }
            draft.put(UncheckedArchive(of: retirement))
        },

        RowMigration(5, "delete the tokens of deleted teams", of: TeamToken.self) { token, draft in
            if try draft.find(Tenant.self, token.tenant)?.createdAt != token.tenantCreatedAt { draft.delete(token) }
        },

        RowMigration(6, "delete the delegations of deleted teams", of: IdentityDelegation.self) { delegation, draft in
            if try draft.find(Tenant.self, delegation.tenant) == nil { draft.delete(delegation) }
        },

        RowMigration(8, "count identities, and end those of deleted applications", of: ApplicationIdentity.self) {
            identity, draft in
            guard var application = try draft.identities.application(of: identity) else {
                if identity.state != .removing { _ = try draft.identities.end(identity) }
                return
            }
            guard application.identityCount ?? 0 < identity.number else { return }
            application.identityCount = identity.number
            draft.put(application)
        },
    ]
}

extension Requests<Draft> {
    /// Without the members for the indexes, a request was missed when its topic was deleted or changed its owner.
    fileprivate mutating func index(_ request: ApprovalRequest) throws {
        guard let access = request.access, request.topic == nil else { return }
        var request = request
        (request.topic, request.application) = (access.topic, access.application)
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(access.environment, access.topic)),
            request.concerns(topic)
        else { return try end(&request, .revoked, by: nil, reason: "the topic was deleted") }
        request.decider = topic.tenant
        put(request)
    }
}

extension Workers<Draft> {
    /// For a worker that has no reservation. Such workers were given settings for JSON.
    fileprivate mutating func reserveStorage(of worker: ClientApplication) throws {
        guard worker.program.isWorker, try topics(of: worker).isEmpty else { return }
        let existing = try existingTopics(of: worker)
        for kind in WorkerTopic.Store.allCases {
            let name = kind.topic(of: worker.user)
            if existing.contains(where: { $0.name == name && $0.isWorkerStorage == false }) { continue }
            // Connect makes all three. A lone `shop.order-status` is a team's data that happens to have such a name.
            if existing.map(\.name) == [name], kind != .config || existing[0].createdAt < worker.createdAt { continue }
            try store(WorkerTopic(name, in: worker.environment, of: worker.user, converter: .json))
        }
    }
}

/// The archive of a retired topic, which lacks its origin and its protection if it was made below metadata level 12.
///
/// A migration cannot wait for a cluster, so it leaves this row to the job that provisions rows.
package struct UncheckedArchive: ProvisionedRow {
    package static let kind = "unchecked-archive"

    package let retirement: Retirement
    /// In this state the row is deleted once it has been applied.
    package var state = ProvisioningState.removing
    package var trouble: ProvisioningTrouble?

    package var id: String { retirement.id }
    package var environment: String { retirement.environment }

    fileprivate init(of retirement: Retirement) { self.retirement = retirement }
}
