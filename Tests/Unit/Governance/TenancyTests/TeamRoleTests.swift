// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Primitives
import Tenancy
import TestRows
import Testing

/// The access rules and roles of a cluster, which a portal lists and changes.
private struct RuleCluster {
    var rules: [AccessControlEntry: AccessRule] = [:]
    var memberships: Set<RoleMembership> = []

    /// Each application has all its rules by itself, as in data from below metadata level 14.
    static func withoutRoles(for world: TenancyWorld) throws -> RuleCluster {
        RuleCluster(rules: Dictionary(try world.access().rulesOfApplications.map { ($0.entry, $0) }) { $1 })
    }

    func drift(in scope: AccessScope, from world: TenancyWorld) throws -> AccessDrift {
        func isInScope(_ principal: Principal) -> Bool {
            guard let team = scope.team else { return true }
            return AccessScope.team(of: principal) == team
                && (principal.kind == .role || principal.name == scope.user ?? principal.name)
        }
        let listed = rules.values.filter {
            isInScope($0.entry.principal) && $0.entry.pattern.name == scope.topic ?? $0.entry.pattern.name
        }
        let found = FoundAccess(
            Set(listed), memberships: memberships.filter { isInScope(.user($0.user)) })
        let derived = try world.rows.access.derivedAccess(
            in: scope, holders: Set(listed.map(\.entry.principal)))
        return AccessDrift(of: found, from: derived)
    }

    /// Calls `check` after each request.
    mutating func settle(_ scope: AccessScope, with world: TenancyWorld, check: (Self) -> Void = { _ in }) throws {
        for scope in try [scope] + world.rows.access.scopes(following: scope) {
            for step in try drift(in: scope, from: world).change.steps {
                switch step {
                case .rules(let added, let removed):
                    for rule in added { rules[rule.entry] = rule }
                    for rule in removed { rules[rule.entry] = nil }
                case .members(let team, let added, let removed):
                    memberships.formUnion(added.map { RoleMembership(of: $0, inTeam: team) })
                    memberships.subtract(removed.map { RoleMembership(of: $0, inTeam: team) })
                }
                check(self)
            }
        }
    }

    /// All that the brokers' authorizer allows the applications to do to the topics.
    var rights: Set<String> {
        var image = SecurityImage()
        for entry in rules.keys { image.replay(.entryAdded(entry)) }
        for one in memberships { image.replay(.roleGranted(one.role.name, to: .user(one.user))) }
        let authorizer = Authorizer(AccessPolicy(), image)
        var rights: Set<String> = []
        for user in TeamRoleTests.users {
            let client = ClientIdentity(.user(user), host: "10.0.0.1", listener: "")
            for topic in TeamRoleTests.topics {
                for operation in ResourceKind.topic.operations where authorizer.allows(client, operation, .topic, topic)
                {
                    rights.insert("\(user) \(operation.word) \(topic)")
                }
            }
        }
        return rights
    }
}

@Suite("the role of a team")
struct TeamRoleTests {
    static let users = ["pay.bill", "pay.cdc", "pay.late", "pay.quix", "web.shop"]
    static let topics = ["pay.orders", "pay.refunds", "pay.cdc-configs", "changelog__pay.sums", "legacy", "web.clicks"]
    private static let whole = AccessScope(environment: "production")

    private var world: TenancyWorld
    private var cluster = RuleCluster()

    /// Team `pay` has a client, a worker and a Quix application, an adopted topic, and one that it has given away.
    init() throws {
        world = try TenancyWorld.provisioned()
        try create("cdc", as: .connect)
        try create("quix", as: .quixStreams)
        for (number, name) in ["legacy", "changelog__pay.sums", "pay.cdc-configs"].enumerated() {
            try world.see(name, id: 10 + UInt64(number))
        }
        try world.give("legacy", to: "pay")
        try world.give("pay.orders", to: "web")
        cluster = try .withoutRoles(for: world)
    }

    private mutating func create(_ name: String, as program: Program = .client) throws {
        _ = try world.act(as: .developer) {
            try $0.applications.create(name, of: "pay", in: "production", as: program, by: $1)
        }
    }

    private mutating func useRoles() throws {
        try cluster.settle(Self.whole, with: world)
    }

    private func plainRights() throws -> Set<String> { try RuleCluster.withoutRoles(for: world).rights }

    @Test("a further application adds no rule for the team's topics")
    mutating func growth() throws {
        try useRoles()
        let before = Set(cluster.rules.keys)
        try create("late")
        try cluster.settle(AccessScope(environment: "production", user: "pay.late"), with: world)
        let names = Set(cluster.rules.keys).subtracting(before).map(\.pattern.name)
        #expect(Set(names) == Set(["pay."] + WorkerTopic.names(of: "pay.cdc")))
        #expect(try cluster.rights == plainRights())
    }

    @Test("no request of a migration changes a right, in any order of scopes", arguments: 0..<12)
    mutating func migration(seed: UInt64) throws {
        var scopes = ["pay", "web"].map { AccessScope(environment: "production", team: $0) }
        for user in [nil] + Self.users {
            for topic in [nil] + Self.topics where user != nil || topic != nil {
                scopes.append(AccessScope(environment: "production", user: user, topic: topic))
            }
        }
        let rights = cluster.rights
        var entropy = Entropy(seed: seed)
        #expect(try cluster.drift(in: Self.whole, from: world).isMigration)
        for scope in (0..<8).map({ _ in scopes[entropy.index(below: scopes.count)] }) + scopes.prefix(2) {
            try cluster.settle(scope, with: world) { #expect($0.rights == rights, "in \(scope)") }
        }
        #expect(try Set(cluster.rules.values) == world.access().rules)
        #expect(try cluster.drift(in: Self.whole, from: world).isSettled)
    }

    @Test("a new application never has a right that it loses again")
    mutating func joining() throws {
        try useRoles()
        try create("late")
        let rights = try plainRights()
        try cluster.settle(AccessScope(environment: "production", user: "pay.late"), with: world) {
            #expect($0.rights.isSubset(of: rights))
        }
    }

    @Test("the former owner of a topic without its prefix loses it in the same request", arguments: [false, true])
    mutating func transfer(usesTeamRoles: Bool) throws {
        if usesTeamRoles { try useRoles() }
        try world.give("legacy", to: "web")
        try cluster.settle(AccessScope(environment: "production", topic: "legacy"), with: world)
        #expect(try cluster.rights == plainRights() && !cluster.rights.contains("pay.bill read legacy"))
    }

    @Test("a grant to one application of a former owner opens the topic to no other")
    mutating func grantToFormerOwner() throws {
        try useRoles()
        let root = try world.account(.platformAdmin)
        _ = try world.rows.decide {
            try $0.requests.requestAccess(
                id: "back", to: "pay.orders", for: "pay.bill", .read, in: "production", purpose: "Totals",
                expiresAt: nil, by: root)
        }
        let rights = try plainRights()
        try cluster.settle(AccessScope(environment: "production", user: "pay.bill", topic: "pay.orders"), with: world) {
            #expect($0.rights.isSubset(of: rights))
        }
        #expect(cluster.rights == rights && rights.contains("pay.bill read pay.orders"))
    }

    @Test("the rules that a link has copied without their binding move to the role too")
    mutating func unboundCopies() throws {
        cluster.rules = cluster.rules.mapValues { AccessRule($0.entry) }
        try useRoles()
        #expect(try cluster.drift(in: Self.whole, from: world).extra.isEmpty)
    }

    @Test("the last application of a team takes the role's rules along")
    mutating func lastApplication() throws {
        try useRoles()
        let root = try world.account(.platformAdmin)
        _ = try world.rows.decide { try $0.applications.delete("web.shop", in: "production", by: root) }
        try cluster.settle(AccessScope(environment: "production", team: "web"), with: world)
        #expect(!cluster.rules.keys.contains { AccessScope.team(of: $0.principal) == "web" })
        #expect(!cluster.memberships.contains { $0.team == "web" })
    }
}
