// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import Primitives
package import Tenancy
internal import Usage

/// Lists the access that each owner answers for, with its last use.
package struct AccessInventory<Base: Rows> {
    private let rows: Base
    private let clusters: [String: ClusterEvidence]
    private let now: Timestamp

    /// - Parameter clusters: By environment. The use of access in any other is unknown.
    package init(_ rows: Base, clusters: [String: ClusterEvidence] = [:], at now: Timestamp) {
        self.rows = rows
        self.clusters = clusters
        self.now = now
    }

    /// The grants on a tenant's data, its members and tokens, and the credentials of its applications.
    package func access(of tenant: String) throws -> [HeldAccess] {
        try grants(decidedBy: tenant) + rows.members.roster(of: tenant).map { try member($0, of: tenant) }
            + rows.all(ClientApplication.self, where: "tenant", is: tenant).flatMap(credentials)
            + rows.all(TeamToken.self, where: "tenant", is: tenant).compactMap(token)
    }

    /// The grants on topics without an owner, the platform's roles among these accounts, the delegations, and what
    /// operators have allowed in the clusters.
    package func platformAccess(among accounts: [Account]) throws -> [HeldAccess] {
        let delegations = try clusters.keys.flatMap {
            try rows.all(IdentityDelegation.self, where: "environment", is: $0)
        }
        return try grants(decidedBy: "") + accounts.flatMap(platformRoles) + delegations.map(delegation)
            + clusters.values.flatMap { $0.outside ?? [] }.compactMap(outside)
    }

    /// What an item stands for, if that still exists unchanged. It cannot tell for an item of a cluster.
    package func current(_ item: ReviewItem) throws -> HeldAccess? {
        let found: [HeldAccess?] =
            switch item.source {
            case .grant(let request): [try rows.find(ApprovalRequest.self, request).flatMap(grant)]
            case .member(let tenant, let name):
                try rows.members.roster(of: tenant).filter { $0.name == name }.map { try member($0, of: tenant) }
            case .key(let environment, let user, _), .identity(let environment, let user, _):
                try rows.find(ClientApplication.self, ClientApplication.id(environment, user)).map(credentials) ?? []
            case .delegation(let tenant, _):
                try rows.all(IdentityDelegation.self, where: "tenant", is: tenant).map(delegation)
            case .teamToken(let tenant, _): try rows.all(TeamToken.self, where: "tenant", is: tenant).map(token)
            case .platformRole(let email, _): try rows.find(Account.self, email).map(platformRoles) ?? []
            case .acl, .clusterRole, .groupRole, .clusterIdentity, .password: [outside(item.source)]
            }
        return found.compactMap(\.self).first { $0.entry.id == item.entry.id }
    }

    private func evidence(of environment: String) -> ClusterEvidence {
        clusters[environment] ?? ClusterEvidence(at: now)
    }

    // MARK: Grants

    private func grants(decidedBy tenant: String) throws -> [HeldAccess] {
        try rows.all(ApprovalRequest.self, matching: ["decider": tenant, "state": "approved"], atMost: .max)
            .compactMap(grant)
    }

    private func grant(_ request: ApprovalRequest) throws -> HeldAccess? {
        guard let access = request.access else { return nil }
        // A revoked grant works until its cluster has lost the ACLs.
        guard try request.state == .approved || !rows.products.grants(of: request).isEmpty else { return nil }
        let start = request.decidedAt ?? request.createdAt
        let announced = try access.product.flatMap { product in
            try rows.terms.pending(for: product).first { $0.action == .restrict(request: request.id, masks: false) }?
                .dueAt
        }
        var held = HeldAccess(
            .grant(request: request.id), .grant, of: request.decider.isEmpty ? AccessReview.platform : request.decider,
            in: access.environment,
            holder: access.application.readerName, right: access.right.rawValue, target: access.target, since: start,
            serial: request.id, use: try use(of: access, by: request, since: start)
        ).described(purpose: request.purpose, approvedBy: request.decidedBy, until: announced ?? access.expiresAt)
        held.isEnding = announced != nil || request.state != .approved
        return held
    }

    private func use(of access: TopicAccess, by request: ApprovalRequest, since start: Timestamp) throws -> LastUse {
        let readAt = try rows.grants.lastRead(through: request.id)
        let use =
            try access.person == nil
            ? meteredUse(of: access, by: request.tenant, since: start, readInPortalAt: readAt)
            : .noted(readAt, never: "No use since \(start.dayText).", now: now)
        guard use.verdict == .unused, access.operation == .read else { return use }
        let watched = try rows.grants.startOfNotedReads() ?? now
        guard watched > start.advanced(byMilliseconds: GrantRead.precisionMilliseconds),
            LastUse.isCurrent(watched, at: now)
        else { return use }
        return .unknown("Reads in the portal and of tables are noted only since \(watched.dayText).", lastAt: use.time)
    }

    private func meteredUse(
        of access: TopicAccess, by tenant: String, since start: Timestamp, readInPortalAt: Timestamp?
    ) throws -> LastUse {
        let id = ClientApplication.id(access.environment, access.application)
        guard let application = try rows.find(ClientApplication.self, id), !application.isDerived else {
            return .unknown("The reads of a derived topic are not metered under its name.")
        }
        let topics = try rows.grants.topics(of: access).map(\.name)
        let queries = try topics.compactMap { try rows.find(LakeUse.self, "\($0)/\(access.environment)/\(tenant)") }
        let queriedAt = queries.compactMap { use in
            use.queriedBytes.lastIndex { $0 > 0 }.map { min(now, Day(use.createdAt).advanced(by: $0).end) }
        }
        return evidence(of: access.environment).use(
            of: access, topics: topics, since: start, born: application.createdAt,
            queriedAt: access.operation == .read ? (queriedAt + [readInPortalAt].compactMap(\.self)).max() : nil)
    }

    // MARK: People

    private func member(_ entry: RosterEntry, of tenant: String) throws -> HeldAccess {
        let isGroup = entry.standing == .group
        let accounts = try (isGroup ? entry.accounts : [entry.name]).compactMap { try rows.find(Account.self, $0) }
        let purpose: String? =
            switch entry.standing {
            case .group:
                "Gives the role to: \(entry.accounts.isEmpty ? "nobody" : entry.accounts.joined(separator: ", "))"
            case .invited: "Invited, and has not joined"
            case .proved, .unproved: entry.isDisabled ? ReviewEntry.disabledAccount : nil
            }
        let use = entry.standing == .invited ? LastUse(verdict: .unused) : try use(by: accounts)
        return HeldAccess(
            .member(tenant: tenant, name: entry.name), .member, of: tenant, holder: entry.name,
            right: entry.role.rawValue, target: tenant, since: nil,
            serial: isGroup ? "" : accounts.map { "\($0.createdAt.rawValue)" }.joined(), use: use
        ).described(purpose: purpose, approvedBy: nil)
    }

    private func platformRoles(of account: Account) throws -> [HeldAccess] {
        guard account.email != Account.nodeAddress else { return [] }
        return try PlatformRole.allCases.filter(account.has).map { role in
            let origin = account.hasByGroup(role) ? "Through a group of the identity provider" : nil
            return HeldAccess(
                .platformRole(account: account.email, role: role), .platformRole, of: AccessReview.platform,
                holder: account.email, right: role.rawValue, target: "portal", since: nil,
                serial: "\(account.createdAt.rawValue)", use: try use(by: [account])
            ).described(purpose: account.isDisabled ? ReviewEntry.disabledAccount : origin, approvedBy: nil)
        }
    }

    /// The last sign-in or token use of any of the accounts.
    private func use(by accounts: [Account]) throws -> LastUse {
        let times = try accounts.map { account in
            // An earlier release notes nothing in the account, and leaves only its sessions and tokens.
            let tokens = try rows.all(AccessToken.self, where: "account", is: account.email)
            return (tokens.map { $0.lastUsedAt ?? $0.createdAt } + [account.lastSeenAt].compactMap(\.self)).max()
        }
        let last = times.compactMap(\.self).max()
        var use = LastUse.noted(last, never: "", now: now)
        guard use.verdict == .used || !accounts.isEmpty && accounts.allSatisfy({ $0.lastSeenAt != nil }) else {
            return .unknown("No sign-in is recorded since the portal began to note them.", lastAt: last)
        }
        use.note = "The last sign-in or token use, for any team, to within an hour."
        return use
    }

    // MARK: Programs

    private func credentials(of application: ClientApplication) throws -> [HeldAccess] {
        guard application.state != .removing else { return [] }
        let (environment, user) = (application.environment, application.user)
        // An identity that has ended works until its cluster has lost the binding.
        let identities = try rows.all(ApplicationIdentity.self, where: "application", is: user)
            .filter { $0.environment == environment && $0.boundAt >= application.createdAt }
        let isOnly = application.keys.count + identities.count == 1
        func held(_ source: AccessSource, _ kind: ReviewEntry.Kind, _ right: String, since start: Timestamp)
            -> HeldAccess
        {
            HeldAccess(
                source, kind, of: application.tenant, in: environment, holder: user, right: right, target: user,
                since: start, serial: "\(start.rawValue)",
                use: evidence(of: environment).use(ofLogin: application, since: start, isOnly: isOnly))
        }
        let keys = application.keys.map { key in
            held(
                .key(environment: environment, application: user, number: key.number), .key, "key \(key.number)",
                since: key.issuedAt
            ).described(purpose: nil, approvedBy: key.issuedBy)
        }
        let bindings = identities.map { identity in
            let purpose = "Bound to \(identity.text)"
            var access = held(
                .identity(environment: environment, application: user, number: identity.number), .identity,
                "identity \(identity.number)", since: identity.boundAt
            ).described(
                purpose: identity.suspendedAt == nil ? purpose : "Suspended. \(purpose)",
                approvedBy: identity.approvedBy ?? identity.boundBy)
            access.isEnding = identity.state == .removing
            return access
        }
        return keys + bindings
    }

    private func delegation(_ delegation: IdentityDelegation) -> HeldAccess {
        let scope = delegation.scope
        let target = scope.kind == .kerberos ? "\(scope) of \(scope.issuer)" : "\(scope)"
        return HeldAccess(
            .delegation(tenant: delegation.tenant, name: delegation.name), .delegation, of: AccessReview.platform,
            in: delegation.environment, holder: delegation.tenant, right: "bind", target: target,
            since: delegation.createdAt, serial: "\(delegation.name) \(delegation.createdAt.rawValue)",
            use: .unknown("The identities that it has admitted are items of their team.")
        ).described(purpose: "Binds identities with this prefix without an approval", approvedBy: delegation.createdBy)
    }

    private func token(_ token: TeamToken) -> HeldAccess? {
        guard token.expiresAt > now else { return nil }
        return HeldAccess(
            .teamToken(tenant: token.tenant, name: token.name), .teamToken, of: token.tenant, holder: token.principal,
            right: token.isForSQL ? "SQL reader" : token.role.rawValue, target: token.tenant, since: token.createdAt,
            serial: "\(token.createdAt.rawValue)",
            use: .noted(token.lastUsedAt, never: "No use since \(token.createdAt.dayText).", now: now)
        ).described(
            purpose: token.identity.map { "Bound to \($0)" }, approvedBy: token.createdBy,
            until: token.identity == nil ? token.expiresAt : nil)
    }

    // MARK: Clusters

    private func outside(_ source: AccessSource) -> HeldAccess? {
        switch source {
        case .acl(let environment, let entry):
            let (pattern, host) = (
                entry.pattern, entry.host == AccessControlEntry.everyHost ? "" : " from \(entry.host)"
            )
            return HeldAccess(
                source, .acl, of: AccessReview.platform, in: environment, holder: entry.principal.description,
                right: entry.operation.word + host,
                target: "\(pattern.kind.word) \(pattern.name)\(pattern.match == .prefixed ? "*" : "")", since: nil,
                serial: pattern.match.word, use: evidence(of: environment).use(of: entry))
        case .clusterRole(let environment, let name, let role), .groupRole(let environment, let name, let role):
            let holder: Principal = if case .groupRole = source { .group(name) } else { .user(name) }
            return HeldAccess(
                source, .clusterRole, of: AccessReview.platform, in: environment,
                holder: holder.description, right: "member", target: Principal.role(role).description,
                since: nil, use: .unknown("Brokers meter each user, and not the role that admits it."))
        case .clusterIdentity(let environment, let user, let identity):
            return HeldAccess(
                source, .identity, of: AccessReview.platform, in: environment, holder: Principal.user(user).description,
                right: "identity", target: user, since: nil, serial: ApplicationIdentity.id(environment, identity),
                use: .unknown("Brokers meter each user, and not how it logs in.")
            ).described(purpose: "Bound to the \(identity), outside the portal", approvedBy: nil)
        case .password(let environment, let password):
            let label = password.label.isEmpty ? "" : " \(password.label)"
            return HeldAccess(
                source, .key, of: AccessReview.platform, in: environment,
                holder: Principal.user(password.user).description, right: "\(password.mechanism) password\(label)",
                target: password.user, since: nil, serial: password.serial,
                use: evidence(of: environment).use(ofPasswordOf: password.user)
            ).described(purpose: "Set outside the portal", approvedBy: nil)
        case .grant, .member, .key, .identity, .delegation, .teamToken, .platformRole: return nil
        }
    }
}

extension Account {
    package func has(_ role: PlatformRole) -> Bool {
        switch role {
        case .administrator: isPlatformAdmin
        case .privacyOfficer: isPrivacyOfficer == true
        case .costViewer: isCostViewer == true
        }
    }

    /// Whether the next sign-in would give the role back.
    package func hasByGroup(_ role: PlatformRole) -> Bool {
        role == .administrator && isAdminByGroup == true || role == .privacyOfficer && isPrivacyOfficerByGroup == true
    }
}
