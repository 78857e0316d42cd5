// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
internal import Primitives
internal import Tenancy
internal import WireProtocol

extension ClusterEnvironment {
    /// - Parameter teams: In the scope of a topic, the teams whose roles matter.
    func access(in scope: AccessScope, withMembersOf teams: Set<String> = []) async throws -> FoundAccess {
        // The metadata level comes with the last listing. So a portal that has yet to hear of a higher level sees
        // nothing that another one has added at that level, and removes none of it.
        var found = FoundAccess([], memberships: try await memberships(in: scope, of: teams))
        var filter = Admin.AccessRule()
        if let topic = scope.topic {
            (filter.resourceType, filter.resourceName, filter.patternType) = ("topic", topic, "literal")
        }
        if let team = scope.team {
            if let user = scope.user {
                filter.principal = Principal.user(user).description
                found.add(try await admin.accessRules(filter))
                guard scope.topic == nil || teams.contains(team) else { return found }
            } else {
                found.add(try await admin.accessRules(matching: .with { $0.principalPrefix = "User:\(team)." }))
            }
            filter.principal = Principal.teamRole(of: team).description
        }
        found.add(try await admin.accessRules(filter))
        return found
    }

    func rules(of principal: Principal) async throws -> Set<AccessRule> {
        var found = FoundAccess([])
        found.add(try await admin.accessRules(.with { $0.principal = principal.description }))
        return found.rules
    }

    func carryOut(_ change: AccessChange) async throws(RPCError) {
        for step in change.steps {
            switch step {
            case .rules(let added, let removed):
                try await admin.alterAccess(adding: added.map(\.message), removing: removed.map(\.message))
            case .members(let team, let added, let removed):
                try await admin.alterRole(Principal.teamRole(of: team).name, adding: added, removing: removed)
            }
        }
    }

    private func memberships(in scope: AccessScope, of teams: Set<String>) async throws -> Set<RoleMembership> {
        var listed: [Admin.UserInfo] = []
        if let user = scope.user {
            guard scope.topic == nil || teams.contains(AccessScope.team(ofUser: user)) else { return [] }
            listed = [try await admin.user(named: user)].compactMap(\.self)
        } else if scope.team == nil, scope.topic == nil {
            listed = try await admin.users(hasRoles: true)
        } else if case let teams = scope.team.map({ [$0] }) ?? teams, !teams.isEmpty {
            listed = try await admin.users(prefixes: teams.map { "\($0)." }, hasRoles: true)
        }
        return Set(
            listed.compactMap { user in
                let membership = RoleMembership(of: user.name, inTeam: AccessScope.team(ofUser: user.name))
                return user.roles.contains(membership.role.name) ? membership : nil
            })
    }
}

extension FoundAccess {
    fileprivate mutating func add(_ list: Admin.AccessListResponse) {
        for rule in list.rules {
            guard let entry = AccessControlEntry(rule) else { continue }
            let expiry = rule.expiresAt.map { AccessExpiry(at: $0, leavesDeny: rule.leavesDeny) }
            let masks = rule.yieldsToMasks ? ConfirmedMasks(rule.confirmedMasks, leavesDeny: rule.leavesDeny) : nil
            rules.insert(AccessRule(entry, topicID: rule.topicID, expiry: expiry, confirmedMasks: masks))
        }
        expiryTime = list.expiryTime
    }
}

extension AccessRule {
    /// As a filter, it matches this one rule and no other.
    fileprivate var message: Admin.AccessRule {
        .with {
            ($0.resourceType, $0.resourceName) = (entry.pattern.kind.word, entry.pattern.name)
            ($0.patternType, $0.principal, $0.host) = (
                entry.pattern.match.word, entry.principal.description, entry.host
            )
            ($0.operation, $0.permission, $0.topicID) = (entry.operation.word, entry.permission.word, topicID)
            ($0.expiresAt, $0.leavesDeny) = (expiry?.time, expiry?.leavesDeny ?? confirmedMasks?.leavesDeny ?? false)
            ($0.yieldsToMasks, $0.confirmedMasks) = (confirmedMasks != nil, confirmedMasks?.fields ?? [])
        }
    }
}
