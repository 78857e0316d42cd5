// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// Copies the source's access rules about mirrored topics, groups and transactional ids, and takes back the copies of
/// rules that the source has removed.
///
/// The copies are not bound to a topic's id. A portal takes only bound rules for its own, so it leaves them alone.
struct AccessDuty: LinkDuty {
    static let name = "access"
    static let intervalMilliseconds: Int64 = 3_000
    /// The rules in one command, well below the controller's bound.
    private static let batchCount = 2_000

    static func runs(for link: Link) -> Bool { link.state == .active && link.parts.contains(.acls) }

    mutating func run(_ round: inout LinkRound, on host: LinkHost) async throws {
        let policy = host.broker.settings.accessPolicy
        let source = try host.source(of: round.link)
        let rules = try await source.accessRules()
        rules.checkEnforcement(by: policy, in: &round)
        switch rules {
        case .disabled where policy?.admitsEveryone(in: round) == false:
            round.notes("", "the source has no ACLs, and this cluster denies every application that has none")
        case .disabled: break
        case .refused(let fault): round.fails(fault, needing: "Describe", for: .acls)
        case .listed(let listed, var omissions, var expiries):
            let (topics, isMyelin) = (try await host.sourceTopics(of: round), try await source.isMyelin())
            guard
                var entries = isMyelin
                    ? try await Self.withTeamRoles(listed, &expiries, of: source, in: &round) : listed
            else { return }
            let deniesGroupsInRoles = isMyelin && omissions.contains(where: \.isOfGroupsInRole)
            let namesGroups = deniesGroupsInRoles || isMyelin && entries.contains { $0.principal.kind == .group }
            let groups = StandbyGroups(
                of: host.broker.settings.tokenIssuers, source: namesGroups ? try await source.tokenIssuers() : nil,
                in: round)
            if deniesGroupsInRoles,
                let denies = groups.denies(standingInFor: entries, of: try await source.roleMembers(ofGroups: true))
            {
                entries += denies
                omissions.removeAll(where: \.isOfGroupsInRole)
            }
            if isMyelin, policy?.hasGuests == true { entries = try await Self.withReservations(entries, of: source) }
            let names = MaskedGrants.topics(of: entries, among: round.followed(among: topics))
            let masks = names.isEmpty ? [:] : try await source.settings([Protection.maskedFieldsName], of: names)
            guard
                let plan = AccessPlan(
                    entries, besides: omissions, until: expiries, topics: topics, masks: masks, isFromMyelin: isMyelin,
                    groups: groups, under: policy, in: &round)
            else { return }
            try await Self.carryOut(plan, in: &round, on: host)
            guard let policy, !plan.unruled.isEmpty else { return }
            let mayAllow = policy.allowsWithoutEntries ? false : try await source.mayAllowWithoutRules()
            plan.reportUnruled(under: policy, sourceMayAllow: mayAllow, in: &round)
        }
    }

    /// Makes sure that guests never get what new mirrors bring along, if the source closes it to them.
    ///
    /// It reserves the groups and transactional ids now, and gives each mirror the rules that are written together with
    /// it. The duty's next round replaces those by its own translation.
    static func reserve(for mirrors: inout [NewMirror], in round: inout LinkRound, on host: LinkHost) async throws {
        let source = try host.source(of: round.link)
        guard runs(for: round.link), host.broker.settings.accessPolicy?.hasGuests == true, try await source.isMyelin()
        else { return }
        let reserved: [AccessControlEntry]
        switch try await source.accessRules() {
        case .disabled: return
        case .refused: reserved = AccessPlan.reservations(standingInFor: [])
        case .listed(let entries, _, _):
            reserved = try await withReservations(entries, of: source).filter(\.isReservation)
        }
        let security = await host.cluster.image().security
        let missing = reserved.filter {
            [.group, .transactionalID].contains($0.pattern.kind) && !security.contains($0)
        }
        try await host.own(missing.map(CopiedItem.init), .acls, of: round.link)
        _ = try await add(missing, in: &round, on: host)
        let patterns = reserved.map(\.pattern).filter { $0.kind == .topic }
        for (place, mirror) in mirrors.enumerated() where patterns.contains(where: { $0.covers(mirror.sourceTopic) }) {
            mirrors[place].reservations = [mirror.topic.name, InternalTopic.schemas.name].map { topic in
                LinkReservation(of: topic) { CopiedItem($0) }
            }
        }
    }

    private static func withReservations(_ entries: [AccessControlEntry], of source: any SourceCluster) async throws
        -> [AccessControlEntry]
    {
        try await source.hasGuests() ? entries : entries + AccessPlan.reservations(standingInFor: entries)
    }

    /// The members are read after the rules, because a portal adds a member before it removes that user's own rules.
    private static func withTeamRoles(
        _ entries: [AccessControlEntry], _ expiries: inout [AccessControlEntry: AccessExpiry],
        of source: any SourceCluster, in round: inout LinkRound
    ) async throws -> [AccessControlEntry]? {
        guard entries.contains(where: { $0.principal.teamOfRole != nil }) else { return entries }
        let roles = Dictionary(try await source.roleMembers().map { ($0.name, $0.roles) }) { $1 }
        var entries = entries
        // The portal may have replaced a role by its members' own rules between the two readings.
        let held = Set(roles.values.joined())
        if entries.contains(where: { $0.principal.teamOfRole != nil && !held.contains($0.principal.name) }),
            case .listed(let later, _, let laterExpiries) = try await source.accessRules()
        {
            entries = Array(Set(entries).union(later))
            expiries.merge(laterExpiries) { $1 }
        }
        if let rules = TeamRoleRules(entries, rolesByUser: roles, in: round.image.security) { return rules.entries }
        round.fails(
            "",
            "the roles of teams lack their members here, and a copy of their rules for each member would be too many",
            remedy: "Let the link copy users.")
        return nil
    }

    private static func carryOut(_ plan: AccessPlan, in round: inout LinkRound, on host: LinkHost) async throws {
        guard round.applies else { return plan.reportChanges(in: &round) }
        try await host.own(plan.gained, .acls, of: round.link)
        // No allow comes and no deny goes while a deny is missing.
        guard try await add(plan.additions.filter { $0.permission == .deny }, in: &round, on: host) else {
            round.lacks("acl:allows", "the link copies no more allows while this cluster refuses a deny")
            return try await remove(plan.removals.filter { $0.permission == .allow }, in: &round, on: host)
        }
        _ = try await add(plan.additions.filter { $0.permission == .allow }, until: plan.expiries, in: &round, on: host)
        try await remove(plan.removals, in: &round, on: host)
        try await host.disown(plan.lost, .acls, of: round.link)
    }

    /// - Returns: Whether all were added.
    private static func add(
        _ rules: [AccessControlEntry], until expiries: [AccessControlEntry: AccessExpiry] = [:],
        in round: inout LinkRound, on host: LinkHost
    ) async throws -> Bool {
        var addedCount = 0
        for batch in rules.batches(of: batchCount) {
            var done: [LinkChange] = []
            let command = AlterAccessEntries(adding: batch, until: batch.map { expiries[$0] })
            for (rule, result) in zip(batch, try await host.cluster.command(command).added) {
                switch result {
                case .success: done.append(LinkChange(rule.resource, "add: \(rule.told)"))
                case .failure(let refusal):
                    round.lacks(rule.findingName, "the rule to \(rule.told) is refused: \(refusal)")
                }
            }
            await host.record("AccessAlter", done, in: &round)
            addedCount += done.count
        }
        return addedCount == rules.count
    }

    private static func remove(
        _ rules: [AccessControlEntry], in round: inout LinkRound, on host: LinkHost
    ) async throws {
        for batch in rules.batches(of: batchCount) {
            let filters = batch.map {
                AccessFilter(
                    kind: $0.pattern.kind, name: $0.pattern.name,
                    match: $0.pattern.match == .literal ? .literal : .prefixed,
                    principal: $0.principal, host: $0.host, operation: $0.operation, permission: $0.permission)
            }
            let outcome = try await host.cluster.command(AlterAccessEntries(removing: filters))
            let gone = try outcome.removed.flatMap { try $0.get() }
            await host.record("AccessAlter", gone.map { LinkChange($0.resource, "remove: \($0.told)") }, in: &round)
        }
    }
}
