// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import ClusterSecurity
internal import Primitives
internal import Settings
public import WireProtocol

extension AdminClient {
    /// An authorizer that decides as the cluster's does; nil if the cluster allows everything.
    ///
    /// - Parameters:
    ///   - filter: Selects the rules that the authorizer knows. An empty field matches everything.
    ///   - users: The users whose roles it knows; nil means all.
    public func authorizer(
        knowing filter: Admin.AccessRule = Admin.AccessRule(), rolesOf users: [String]? = nil
    ) async throws(RPCError) -> Authorizer? {
        try await authorizer(knowingAnyOf: [filter], rolesOf: users)
    }

    /// The same with the rules that any of several filters selects.
    public func authorizer(
        knowingAnyOf filters: [Admin.AccessRule], rolesOf users: [String]? = nil
    ) async throws(RPCError) -> Authorizer? {
        var image = SecurityImage()
        for filter in filters {
            let answer = try await accessRules(filter)
            guard answer.isEnforced else { return nil }
            for entry in answer.rules.compactMap({ AccessControlEntry($0) }) { image.replay(.entryAdded(entry)) }
        }
        var members = users == nil ? try await self.users(hasRoles: true) : []
        for name in users ?? [] {
            if let user = try await user(named: name) { members.append(user) }
        }
        for user in members {
            for role in user.roles { image.replay(.roleGranted(role, to: .user(user.name))) }
        }
        return Authorizer(try await accessPolicy(), image)
    }

    /// Lets an authorizer decide for clients with groups too.
    public func addRolesOfGroups(to authorizer: inout Authorizer) async throws(RPCError) {
        for group in try await groupsWithRoles() {
            for role in group.roles { authorizer.image.replay(.roleGranted(role, to: .group(group.name))) }
        }
    }

    package func accessPolicy() async throws(RPCError) -> AccessPolicy {
        let broker = Admin.ConfigResource.broker(try await clusterInfo().answeringNodeID.rawValue)
        let (superUsers, isOpen) = ("super.users", "allow.everyone.if.no.acl.found")
        let (authorizer, isRehearsal) = ("authorizer.class.name", "myelin.authorizer.rehearsal")
        let entries = try await describeConfigs([broker], names: [authorizer, superUsers, isOpen, isRehearsal])
            .flatMap(\.entries)
        func value(_ name: String) -> String? { entries.first { $0.name == name }?.value }
        return AccessPolicy(
            authorizer: value(authorizer) ?? "", superUsers: SuperUsers.read(value(superUsers))?.principals ?? [],
            allowsWithoutEntries: value(isOpen) == "true", isRehearsal: value(isRehearsal) == "true")
    }
}

extension AccessControlEntry {
    /// Returns nil if the rule has values that this client does not know, because the node is newer.
    package init?(_ rule: Admin.AccessRule) {
        guard let kind = ResourceKind(word: rule.resourceType),
            let match = ResourcePattern.Match(word: rule.patternType),
            let principal = Principal(parsing: rule.principal), let operation = AccessOperation(word: rule.operation),
            let permission = Permission(word: rule.permission)
        else { return nil }
        self.init(
            permission, operation, on: ResourcePattern(kind, rule.resourceName, match), to: principal, from: rule.host)
    }
}
