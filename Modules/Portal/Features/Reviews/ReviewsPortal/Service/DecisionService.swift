// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
package import PortalService
package import ReviewsModel
package import Tenancy

/// Keeps items, or revokes them through the operations that an owner would use outside a review.
package struct DecisionService: SubjectService {
    package let context: ServiceContext
    @Given var accountService: AccountService
    @Given var applicationService: ApplicationService
    @Given var identityService: IdentityService
    @Given var teamTokenService: TeamTokenService
    @Given var tenantService: TenantService
    @Given var termsChangeService: TermsChangeService

    package func decide(_ body: ReviewDecision, in id: String, by account: Account) async throws -> ReviewOutcome {
        guard (1...ReviewDecision.itemCountMax).contains(body.items.count) else {
            throw TenancyRefusal.invalid(
                field: "items", "has to name 1 to \(ReviewDecision.itemCountMax) items", validValue: "")
        }
        var seen: Set<String> = []
        let items = body.items.filter { seen.insert(ReviewEntry.id(typed: $0)).inserted }
        guard body.decision == .keep else { return try await revoke(items, in: id, comment: body.comment, by: account) }
        return try await store.change { draft in
            let (review, comment) = (try draft.reviews.undecided(id), try draft.reviews.comment(body.comment))
            var outcome = ReviewOutcome()
            for item in items {
                do {
                    outcome.decided.append(try draft.reviews.keep(item, of: review, comment: comment, by: account))
                } catch let refusal as TenancyRefusal {
                    outcome.refused.append(.init(item: item, reason: refusal.cause))
                }
            }
            return outcome
        }
    }

    private func revoke(_ items: [String], in id: String, comment: String?, by account: Account) async throws
        -> ReviewOutcome
    {
        let (review, comment) = try await store.read { rows in
            let draft = Draft(rows, at: rows.now)
            return (try draft.reviews.undecided(id).id, try draft.reviews.comment(comment))
        }
        let end = clock.end(of: .call)
        var outcome = ReviewOutcome()
        for item in items {
            guard clock.uptime < end else {
                outcome.refused.append(.init(item: item, reason: "time ran out before its turn: send it again"))
                continue
            }
            do {
                let entry = try await ChangeTerms.suspended {
                    try await revoke(item, in: review, comment: comment, by: account)
                }
                outcome.decided.append(entry)
            } catch {
                try Task.checkCancellation()
                outcome.refused.append(.init(item: item, reason: (error as? TenancyRefusal)?.cause ?? "\(error)"))
            }
        }
        return outcome
    }

    /// The operation comes first, so that a report never says "revoked" of access that a crash has left in force.
    private func revoke(_ id: String, in review: String, comment: String?, by account: Account) async throws
        -> ReviewEntry
    {
        let item = try await store.read { rows in
            let review = try Draft(rows, at: rows.now).reviews.undecided(review)
            return try rows.reviews.item(id, of: review, toDecide: .revoke, by: account, at: rows.now)
        }
        var failure: (any Error)?
        do {
            try await end(item, reason: "Access review \(review)" + (comment.map { ": \($0)" } ?? ""), by: account)
        } catch {
            // An operation that has stored its change may still fail to reach the cluster. A job then finishes it.
            guard !(error is TenancyRefusal), item.source.cluster == nil else { throw error }
            failure = error
        }
        let entry = try await store.change { try $0.reviews.noteRevocation(of: item, comment: comment, by: account) }
        guard let entry else { throw failure ?? TenancyRefusal.conflict(.wrongState, "the access is still in force") }
        return entry
    }

    private func end(_ item: ReviewItem, reason: String, by account: Account) async throws {
        switch item.source {
        case .grant(let request):
            let isProduct = try await store.read { try $0.find(ApprovalRequest.self, request)?.product != nil }
            _ = try await termsChangeService.revoke(request, reason: reason, afterNotice: isProduct, by: account)
        case .member(let tenant, let name): try await tenantService.setRole(nil, of: name, in: tenant, by: account)
        case .key(let environment, let user, let number):
            try await applicationService.endKey("\(number)", of: user, in: environment, by: account)
        case .identity(let environment, let user, let number):
            try await identityService.end("\(number)", of: user, in: environment, by: account)
        case .delegation(let tenant, let name): try await identityService.endDelegation(name, of: tenant, by: account)
        case .teamToken(let tenant, let name): try await teamTokenService.revoke(name, of: tenant, by: account)
        case .platformRole(let email, let role):
            guard try await store.read({ try $0.find(Account.self, email)?.hasByGroup(role) }) != true else {
                throw TenancyRefusal.conflict(
                    .wrongState, "'\(email)' has the role through a group: remove them from it at the identity provider"
                )
            }
            _ = try await accountService.edit(
                email, isDisabled: nil, isPlatformAdmin: role == .administrator ? false : nil,
                isCostViewer: role == .costViewer ? false : nil,
                isPrivacyOfficer: role == .privacyOfficer ? false : nil,
                by: account)
        case .acl(let name, let entry):
            try account.checkIsPlatformAdmin()
            try await environment(name).ask { try await $0.remove(entry) }
        case .clusterRole(let name, let user, let role):
            try account.checkIsPlatformAdmin()
            _ = try await environment(name).ask { try await $0.alterRole(role, removing: [user]) }
        case .groupRole(let name, let group, let role):
            try account.checkIsPlatformAdmin()
            try await environment(name).ask { try await $0.alterRole(role, addingGroups: [], removingGroups: [group]) }
        case .password(let name, let password):
            try account.checkIsPlatformAdmin()
            // The portal sets a key before it notes the key, so a pass may have listed one.
            guard try await !store.read({ try $0.outsideAccess(among: [password], in: name) }).isEmpty else {
                throw TenancyRefusal.conflict(.outdated, "it is a key of the portal by now")
            }
            try await environment(name).ask { try await $0.remove(password) }
        case .clusterIdentity(let name, let user, let identity):
            try account.checkIsPlatformAdmin()
            try await environment(name).ask { try await $0.alterIdentities(of: user, removing: [identity]) }
        }
    }
}

extension AdminClient {
    /// Refuses a password that has been replaced since it was listed, and one with which operators run the cluster.
    fileprivate func remove(_ password: ClusterPassword) async throws {
        let own = try await user(named: password.user)?.passwords.filter { $0.mechanism == password.mechanism } ?? []
        guard own.contains(password), let mechanism = SaslMechanism(rawValue: password.mechanism) else {
            throw TenancyRefusal.conflict(.outdated, "this access has ended or changed")
        }
        guard try await !accessPolicy().superUsers.contains(.user(password.user)) else {
            throw TenancyRefusal.conflict(
                .protected, "'\(password.user)' is a super user, whose password only an operator removes")
        }
        if own.count == 1 {
            try await removePassword(of: password.user, for: mechanism)
        } else {
            try await removePassword(labeled: password.label, of: password.user, for: mechanism)
        }
    }

    /// Refuses to remove an ACL if that would open its resource to everybody.
    fileprivate func remove(_ entry: AccessControlEntry) async throws {
        var rule = Admin.AccessRule()
        (rule.resourceType, rule.resourceName) = (entry.pattern.kind.word, entry.pattern.name)
        rule.patternType = entry.pattern.match.word
        if try await accessPolicy().allowsWithoutEntries,
            try await accessRules(rule).rules.compactMap({ AccessControlEntry($0) }) == [entry]
        {
            throw TenancyRefusal.conflict(
                .protected,
                "it is the last ACL of its resource, which allow.everyone.if.no.acl.found would open to everybody")
        }
        (rule.principal, rule.host) = (entry.principal.description, entry.host)
        (rule.operation, rule.permission) = (entry.operation.word, entry.permission.word)
        _ = try await alterAccess(adding: [], removing: [rule])
    }
}
