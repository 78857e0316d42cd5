// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import ClusterSecurity
package import Metadata
internal import Primitives
internal import Settings

/// The access rules that a link has to add and remove.
package struct AccessPlan {
    let gained: [CopiedItem]
    let lost: [CopiedItem]
    /// The mirrors that no rule will cover; none if this cluster has no authorizer.
    let unruled: [String]
    /// The ends of the rules that the link wants here.
    package let expiries: [AccessControlEntry: AccessExpiry]
    /// The rules that are missing, or that have another end than at the source.
    private let added: [AccessControlEntry]
    private let removed: [AccessControlEntry]

    /// Denials come first and go last, so that no state in between allows too much.
    package var additions: [AccessControlEntry] {
        added.filter { $0.permission == .deny } + added.filter { $0.permission == .allow }
    }
    package var removals: [AccessControlEntry] {
        removed.filter { $0.permission == .allow } + removed.filter { $0.permission == .deny }
    }

    /// Returns nil if the rules are too many.
    ///
    /// - Parameters:
    ///   - masks: The source's masked fields. A masked grant follows only for a topic that is among them.
    ///   - groups: Nil if this cluster takes no tokens.
    ///   - policy: This cluster's; nil if it has no authorizer.
    package init?(
        _ source: [AccessControlEntry], besides omissions: [ForeignRule] = [],
        until sourceExpiries: [AccessControlEntry: AccessExpiry] = [:], topics: SourceTopics,
        masks: SourceSettings = [:], isFromMyelin: Bool = false, groups: StandbyGroups? = nil,
        under policy: AccessPolicy?, in round: inout LinkRound
    ) {
        let (image, ties) = (round.image, round.image.mirrors(of: round.link.name))
        let names = ties.compactMap { tie in image.topic(tie.topic).map { (tie.sourceTopic, $0.name) } }
        let (mirrors, followed) = (Set(names.map(\.1)), round.followed(among: topics))
        let others = Set(image.topicsByName().map(\.name) + InternalTopic.allCases.map(\.name)).subtracting(mirrors)
        let denied = Set(image.security.entries().filter { $0.permission == .deny }.map(\.pattern)).filter {
            $0.kind == .topic
        }
        let tails = mirrors.map { ($0, Mirror.unmirroredName(of: $0)) }.filter { mirror, tail in
            others.contains(tail) && !denied.contains { $0.covers(mirror) && !$0.covers(tail) }
        }
        var standby = MirroredRules.Standby(
            prefix: round.link.prefix, mirrors: Dictionary(names) { first, _ in first },
            others: Array(others.subtracting(tails.map(\.1))))
        standby.tails = Dictionary(uniqueKeysWithValues: tails)
        // A mirror that has taken over, or whose topic the source has deleted, keeps the rules that it has.
        let frozen = mirrors.subtracting(followed.map(\.mirror.name))
        (standby.frozen, standby.has) = (frozen, image.security.contains)
        standby.masking = MaskedGrants.masking(among: followed, by: masks, in: round)
        if !isFromMyelin || !round.link.parts.contains(.users) {
            standby.knowsRole = Set(image.security.roleMembers().flatMap(\.roles)).contains
        }
        standby.obstacleToGroup = (groups ?? StandbyGroups(of: [], in: round)).obstacle
        standby.hasOnlyTokenGroups = isFromMyelin
        func isFrozen(_ rule: AccessControlEntry) -> Bool {
            rule.pattern.kind == .topic && rule.pattern.match == .literal && frozen.contains(rule.pattern.name)
        }
        // A copy of a promotion's fence would stop the producers here. Myelin is closed in another way.
        let fences = isFromMyelin ? [] : source.filter { $0.isFence && standby.mirrors[$0.pattern.name] != nil }
        let rules = MirroredRules(from: Array(Set(source).subtracting(fences)), besides: omissions, to: standby)
        guard !rules.isFull else {
            round.fails(
                "",
                "the source's rules would become more than \(MirroredRules.countMax) here, the most that a link copies",
                remedy:
                    "A pattern that covers other topics here becomes a rule for each mirror. Use a link with --prefix.")
            return nil
        }
        var wanted = rules.entries.filter { !isFrozen($0) }
        // The registry's topic is no mirror, but it has the schemas of the reserved ones.
        if policy?.hasGuests == true, isFromMyelin, rules.entries.contains(where: \.isReservation) {
            wanted.insert(.reserving(ResourcePattern(.topic, InternalTopic.schemas.name)))
        }
        var copied = round.copiedItems(.acls)
        let ownFences = Set(isFromMyelin ? [] : names.map(\.0).filter { copied.remove(CopiedItem(fenceOf: $0)) != nil })
        let wasSource = copied.remove(.formerSource) != nil
        let echoes = wasSource || round.hasSwappedRoles ? Self.echoes(among: wanted, copied: copied, in: image) : []
        let expiries = Self.supported(
            rules.expiries(from: sourceExpiries).filter { wanted.contains($0.key) }, in: &round)
        // The deny that this cluster will put in the place of an expired copy is the link's too.
        let comingDenies = Set(expiries.filter(\.value.leavesDeny).keys.map(\.denied))
        let plan = CopyPlan(
            wanted: Dictionary(uniqueKeysWithValues: wanted.subtracting(echoes).map { ($0, true) }),
            present: Dictionary(uniqueKeysWithValues: image.security.entries().map { ($0, true) }),
            copied: copied, adopts: round.hasSwappedRoles, isFrozen: { isFrozen($0) || comingDenies.contains($0) },
            fingerprint: CopiedItem.init)
        round.checkedCount = wanted.count + rules.untranslated.count
        Self.report(rules, sharedCount: plan.shared.count, in: &round)
        if !isFromMyelin, case let ofGroups = wanted.filter({ $0.principal.kind == .group }), !ofGroups.isEmpty {
            round.notes(
                "acl:groups", "the rules of \(Self.principals(of: Array(ofGroups))) apply only to clients with tokens",
                remedy: "If the source takes their members from a directory, grant those users a role here.")
        }
        // The operator may have added such a rule here, knowing that it is safe.
        for (rule, deny) in rules.withheld
        where !isFrozen(rule) && (!image.security.contains(rule) || copied.contains(CopiedItem(rule))) {
            round.lacks(
                rule.findingName,
                "the rule to \(rule.told) is not copied, because the rule to \(deny.told) may restrict it",
                remedy: "Deny the users that the other rule means, and then add this one, with 'myelin acl'.")
        }
        for rule in rules.unmasked where !isFrozen(rule) {
            round.lacks(
                rule.findingName,
                "the rule to \(rule.told) is not copied, because the mirror is not known to mask what its source masks",
                remedy: "Allow the link's user DescribeConfigs on the topic, and let the link copy schemas.")
        }
        for var fence in fences.sorted() where !ownFences.contains(fence.pattern.name) {
            fence.pattern.name = standby.mirrors[fence.pattern.name] ?? ""
            guard !isFrozen(fence), !image.security.contains(fence) else { continue }
            round.lacks(
                fence.findingName, "the rule to \(fence.told) is not copied, because promotions close a source with it",
                remedy: "If the topic is to stay read-only, add the rule here with 'myelin acl deny'.")
        }
        unruled = policy == nil ? [] : Self.unruled(among: followed, by: wanted, in: round)
        if wasSource || round.hasSwappedRoles {
            Self.reportFormerRules(on: followed, beyond: wanted, copied: copied, in: &round)
        }
        // A rule that a portal here has bound since is the portal's, unless that portal has moved to the source.
        let hasSwappedRoles = round.hasSwappedRoles
        let moved = wanted.filter { rule in
            image.security.expiries[rule] != expiries[rule] && image.security.contains(rule)
                && (hasSwappedRoles || copied.contains(CopiedItem(rule)) && image.security.topicID(of: rule) == nil)
        }
        self.expiries = expiries
        added = plan.writes.map(\.key) + moved.sorted()
        removed = plan.removals.filter { image.security.topicID(of: $0) == nil }
        let coming = Set(comingDenies.filter { !image.security.contains($0) }.map(CopiedItem.init))
        gained =
            plan.gained + coming.subtracting(copied).sorted() + (hasSwappedRoles && !wasSource ? [.formerSource] : [])
        lost = plan.lost.filter { !coming.contains($0) }
    }

    /// The rules that keep this cluster's guests out of what a source without guests protects: all its topics, and the
    /// groups and transactional ids that it gives to somebody. Such a source does not tell what its teams own.
    package static func reservations(standingInFor source: [AccessControlEntry]) -> [AccessControlEntry] {
        let given = source.filter { $0.permission == .allow }.map(\.pattern).filter {
            [.group, .transactionalID].contains($0.kind) && !$0.isWildcard
        }
        return Set(given + [ResourcePattern(.topic, ResourcePattern.wildcard)]).sorted().map { .reserving($0) }
    }

    /// Returns no ends, and reports that, while this cluster cannot store them.
    private static func supported(
        _ expiries: [AccessControlEntry: AccessExpiry], in round: inout LinkRound
    ) -> [AccessControlEntry: AccessExpiry] {
        guard !expiries.isEmpty, !round.image.supports(.accessExpiry) else { return expiries }
        round.lacks(
            "acl:expiry", "this cluster's metadata level is too low to expire the copies of the source's grants",
            remedy: "Run 'myelin cluster upgrade --finalize' here.")
        return [:]
    }

    func reportChanges(in round: inout LinkRound) {
        for rule in added {
            let lack = round.image.security.contains(rule) ? "has another end at the source" : "is missing"
            round.lags(rule.findingName, "the rule to \(rule.told) \(lack)")
        }
        for rule in removed { round.lags(rule.findingName, "the rule to \(rule.told) is gone at the source") }
    }

    /// The missing allows for single mirrors that a former source's own pattern gives already. Its successor got that
    /// pattern as a rule for each mirror. Copied back, those rules would keep the access after the pattern's removal.
    private static func echoes(
        among wanted: Set<AccessControlEntry>, copied: Set<CopiedItem>, in image: MetadataImage
    ) -> Set<AccessControlEntry> {
        let own = image.security.entries().filter {
            $0.permission == .allow && $0.pattern.kind == .topic && !$0.pattern.isOneName && !wanted.contains($0)
                && !copied.contains(CopiedItem($0))
        }
        let byPrincipal = Dictionary(grouping: own, by: \.principal)
        let administrators = MirroredRules.administrators(by: image.security.entries(AccessFilter(kind: .cluster)))
        return wanted.filter { rule in
            guard rule.pattern.kind == .topic, rule.pattern.isOneName, !image.security.contains(rule) else {
                return false
            }
            return byPrincipal[rule.principal, default: []].contains {
                $0.pattern.covers(rule.pattern.name) && $0.on(rule.pattern) == rule
                    && (administrators.contains(rule.principal)
                        || $0.applies(to: rule.pattern.name, in: image.security))
            }
        }
    }

    /// A former source still has the rules that its successor never got, or has removed in their translated form. They
    /// are not the link's to remove, and apply again when the clients return.
    private static func reportFormerRules(
        on followed: [FollowedTopic], beyond wanted: Set<AccessControlEntry>, copied: Set<CopiedItem>,
        in round: inout LinkRound
    ) {
        let security = round.image.security
        let (rules, mirrors) = (security.entries(), Set(followed.map(\.mirror.name)))
        let administrators = MirroredRules.administrators(by: rules)
        let theirs = Dictionary(grouping: wanted.filter { $0.pattern.kind == .topic }, by: \.principal)
        for rule in rules.filter({ $0.pattern.kind == .topic && !wanted.contains($0) }).sorted() {
            guard !administrators.contains(rule.principal), security.topicID(of: rule) == nil,
                !copied.contains(CopiedItem(rule))
            else { continue }
            let alike = (theirs[rule.principal] ?? []).filter {
                $0.permission == rule.permission && [rule.operation, .all].contains($0.operation)
                    && [rule.host, "*"].contains($0.host)
            }
            let (names, wide) = (Set(alike.map(\.pattern)), alike.filter { !$0.pattern.isOneName })
            let covered =
                rule.pattern.isOneName ? mirrors.intersection([rule.pattern.name]) : mirrors.filter(rule.pattern.covers)
            let alone = covered.filter { name in
                !names.contains(ResourcePattern(.topic, name)) && !wide.contains { $0.pattern.covers(name) }
                    && rule.applies(to: name, in: security)
            }
            guard let first = alone.min() else { continue }
            round.lacks(
                rule.findingName,
                "this former source has the rule to \(rule.told), and the source has none like it for '\(first)'",
                remedy: "Remove it here, or add it at the source, with 'myelin acl'.")
        }
    }

    private static func unruled(
        among followed: [FollowedTopic], by wanted: Set<AccessControlEntry>, in round: LinkRound
    ) -> [String] {
        let patterns = Set(wanted.map(\.pattern)).filter { $0.kind == .topic }
        let wide = patterns.filter { !$0.isOneName }
        return followed.map(\.mirror.name).filter { name in
            !patterns.contains(ResourcePattern(.topic, name)) && !wide.contains { $0.covers(name) }
                && round.image.security.patterns(AccessFilter(kind: .topic, name: name, match: .covering)).isEmpty
        }
    }

    /// Clients' access to a topic without rules depends on each cluster's `allow.everyone.if.no.acl.found`.
    package func reportUnruled(under policy: AccessPolicy, sourceMayAllow: Bool, in round: inout LinkRound) {
        guard let first = unruled.first else { return }
        let subject = "no ACL covers mirror '\(first)'\(unruled.count > 1 ? " and \(unruled.count - 1) more" : "")"
        guard policy.allowsWithoutEntries else {
            guard !sourceMayAllow else {
                return round.lacks(
                    "acl:uncovered",
                    "\(subject), so only super users may use it here, and the source sets allow.everyone.if.no.acl.found",
                    remedy: "Add ACLs for its applications, and for their groups and transactional ids.")
            }
            guard !policy.admitsEveryone(in: round) else { return }
            return round.notes(
                "acl:uncovered", "\(subject), so only super users may use it here",
                remedy: "Add ACLs if the source has allow.everyone.if.no.acl.found.")
        }
        round.lacks(
            "acl:uncovered", "\(subject), and this cluster then allows everyone, which the source may not",
            remedy: "Add an ACL for each, or turn allow.everyone.if.no.acl.found off.")
    }

    private static func report(_ rules: MirroredRules, sharedCount: Int, in round: inout LinkRound) {
        for rule in rules.untranslated {
            round.lacks(
                rule.resource, "the rule to \(rule.told) has no effect here: \(rule.reason)",
                remedy: "Replace it at the source with rules for users and single addresses, or give its users that "
                    + "effect here with 'myelin acl' or 'myelin role'.")
        }
        if rules.administrativeCount > 0 {
            round.notes("", "the source's rules for administering it do not follow (\(rules.administrativeCount))")
        }
        if sharedCount > 0 {
            round.notes(
                "", "rules that this cluster had already stay if the source removes them (\(sharedCount))",
                remedy: "Remove them here, and the link puts its own in their place.")
        }
        reportShrinkingRights(rules, in: &round)
    }

    /// Names the principals that can use the mirrors as before, but lose other rights at a takeover.
    private static func reportShrinkingRights(_ rules: MirroredRules, in round: inout LinkRound) {
        let byPattern = Dictionary(grouping: rules.narrowed, by: \.pattern).sorted { $0.key < $1.key }
        for (pattern, allows) in byPattern {
            round.notes(
                "topic:\(pattern.name)",
                "the rules for \(pattern.told) follow for each mirror by name, and allow nothing on topics created here "
                    + "to \(principals(of: allows))",
                remedy: "Add rules for such topics after the takeover.")
        }
        // IdempotentWrite is left out, because Write on any topic implies it.
        for operation in [AccessOperation.create, .describe, .describeConfigs] {
            let allows = rules.clusterRights.filter { $0.operation == operation || $0.operation == .all }
            guard !allows.isEmpty else { continue }
            round.notes(
                "acl:cluster/\(operation.word)",
                "the permission '\(operation.word)' on the cluster is not copied for \(principals(of: allows))",
                remedy: "If an application needs it after the takeover, add it here with 'myelin acl'.")
        }
    }

    /// The first few by name, so that a finding stays short.
    private static func principals(of rules: [AccessControlEntry]) -> String {
        let names = Set(rules.map { "\($0.principal)" }).sorted()
        let shown = names.prefix(20)
        let rest = names.count > shown.count ? " and \(names.count - shown.count) more" : ""
        return shown.joined(separator: ", ") + rest
    }
}

extension AccessControlEntry {
    /// Whether the rule has an effect on a topic that its pattern covers.
    fileprivate func applies(to topic: String, in security: SecurityImage) -> Bool {
        permission == .deny || !security.isSecret(.topic, topic)
            || SecretTopic.isOpened(topic, to: operation, of: principal, by: pattern)
    }
}

extension CopiedItem {
    /// Marks a cluster that has been the source. Its rules outlast the mirrors whose generations show that.
    fileprivate static let formerSource = CopiedItem("former source")

    /// Marks the rule with which a promotion has closed this topic of a source that is not Myelin.
    package init(fenceOf topic: String) { self.init("fence", topic) }

    init(_ rule: AccessControlEntry) {
        let numbers = [
            rule.pattern.kind.rawValue, rule.pattern.match.rawValue, rule.operation.rawValue, rule.permission.rawValue,
        ]
        self.init(
            "rule", numbers.map { "\($0)" }.joined(separator: " "), rule.pattern.name, "\(rule.principal)", rule.host)
    }
}

extension AccessPolicy {
    /// A standalone node without security has an authorizer too, but all its clients are anonymous super users.
    func admitsEveryone(in round: LinkRound) -> Bool {
        superUsers.contains(.anonymous) && round.image.security.entryCount == 0 && round.image.security.userCount == 0
    }
}
