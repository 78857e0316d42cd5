// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import ClusterSecurity

/// Translates the access rules of a link's source into rules for the standby.
///
/// The translation allows nothing that the source denies, also on topics that do not exist yet. On the mirrors it
/// allows all that the source allows, but for `withheld`, `untranslated` and `unmasked`. No rule reaches a topic that
/// the standby has of its own, except the unmirrored records of a mirror that it covers, and none is about the cluster.
package struct MirroredRules {
    /// Half of what a cluster can have, which leaves room for its own rules. With more, `entries` is incomplete.
    static let countMax = AlterAccessEntries.entryCountMax / 2
    private static let directoryGroups = "only tokens name groups here, and the source may also ask a directory"

    /// What the translation has to know of this cluster.
    package struct Standby {
        let prefix: String
        /// The names of the link's mirrors in every state, by the name of the source's topic.
        let mirrors: [String: String]
        /// The names of all other topics that this cluster has or may create for itself.
        let others: [String]
        /// The topics in which a failback has saved records, by the name of their mirror. They are not among `others`.
        package var tails: [String: String] = [:]
        /// The mirrors whose rules no longer follow, by their names here.
        package var frozen: Set<String> = []
        /// The mirrors that are known to mask all that their sources mask, by their names here.
        package var masking: Set<String> = []
        /// Whether this cluster has a rule already.
        package var has: (AccessControlEntry) -> Bool = { _ in false }
        /// Whether a role can have the members that it has at the source.
        package var knowsRole: (String) -> Bool = { _ in true }
        /// Why a group has other members here, or none; nil if it has the same.
        package var obstacleToGroup: (Principal) -> String? = { _ in nil }
        /// False if the source may also take the members of groups from a directory, as Confluent does.
        package var hasOnlyTokenGroups = true

        package init(prefix: String, mirrors: [String: String], others: [String]) {
            (self.prefix, self.mirrors) = (prefix, mirrors)
            // A pattern means something else for a mirror whose name is not the prefix and its source's.
            self.others = others + mirrors.filter { $0.value != prefix + $0.key }.map(\.value).sorted()
        }

        func covered(by pattern: ResourcePattern) -> [(source: String, mirror: String)] {
            guard !pattern.isOneName else { return mirrors[pattern.name].map { [(pattern.name, $0)] } ?? [] }
            return mirrors.filter { pattern.covers($0.key) }.map { ($0.key, $0.value) }.sorted { $0.source < $1.source }
        }

        /// The pattern of topics here; nil for every topic without a prefix, which would be the standby's own too.
        fileprivate func counterpart(of pattern: ResourcePattern) -> ResourcePattern? {
            guard pattern.isWildcard else { return ResourcePattern(.topic, prefix + pattern.name, pattern.match) }
            return prefix.isEmpty ? nil : ResourcePattern(.topic, prefix, .prefixed)
        }
    }

    package private(set) var entries: Set<AccessControlEntry> = []
    /// The source's rules about the cluster itself, and those that give its administrators every group.
    package private(set) var administrativeCount = 0
    /// The source's allows on the cluster for principals that are not its administrators. None of them is copied.
    private(set) var clusterRights: [AccessControlEntry] = []
    /// The source's allows for a pattern that became a rule for each mirror.
    package private(set) var narrowed: [AccessControlEntry] = []
    /// The rules that bear on mirrors, groups or transactional ids, and have no effect here.
    package private(set) var untranslated: [ForeignRule] = []
    /// Allows, under their names here, that an untranslated deny may restrict. Sorted.
    package private(set) var withheld: [(rule: AccessControlEntry, deny: ForeignRule)] = []
    /// Masked grants, under their names here, that could reveal what the source masks. Sorted.
    package private(set) var unmasked: [AccessControlEntry] = []

    private let standby: Standby
    private let administrators: Set<Principal>
    /// The source's topics that a `SecretTopic.mark` closes.
    private let markedTopics: Set<String>
    private var foreignDenies: [ForeignRule] = []
    /// The tails that a deny of their mirror does not cover.
    private var unguardedTails: Set<String> = []
    /// The source's patterns of the allows that stay patterns here.
    private var wideAllows: Set<ResourcePattern> = []

    package init(from source: [AccessControlEntry], besides omissions: [ForeignRule] = [], to standby: Standby) {
        self.standby = standby
        let administrators = Self.administrators(by: source)
        self.administrators = administrators
        markedTopics = Set(source.flatMap(\.secretTopics))
        var (known, foreign): ([AccessControlEntry], [ForeignRule]) = ([], omissions)
        for rule in source.sorted() {
            do throws(AccessRefusal) {
                try rule.checkForm()
                if rule.principal.kind == .group {
                    let obstacle = standby.obstacleToGroup(rule.principal)
                    if obstacle == nil { known.append(rule) }
                    let isInDoubt = rule.permission == .deny && !standby.hasOnlyTokenGroups
                    if let reason = obstacle ?? (isInDoubt ? Self.directoryGroups : nil) {
                        foreign.append(ForeignRule(rule, because: reason))
                    }
                    continue
                }
                known.append(rule)
                guard rule.principal.kind == .role, !rule.marksSecretTopic, !standby.knowsRole(rule.principal.name)
                else { continue }
                foreign.append(ForeignRule(rule, because: "the role has no members here, and the link copies none"))
            } catch {
                // Kafka stores a rule whose operation nobody can ask for.
                if case .operationNotOfKind = error { continue }
                foreign.append(ForeignRule(rule, because: "\(error)"))
            }
        }
        foreignDenies = foreign.filter { !$0.isAllow }
        for rule in foreign {
            switch rule.pattern {
            case let pattern? where pattern.kind == .topic:
                if !standby.covered(by: pattern).isEmpty { untranslated.append(rule) }
            case let pattern? where pattern.kind != .group && pattern.kind != .transactionalID: administrativeCount += 1
            default: untranslated.append(rule)
            }
        }
        clusterRights = known.filter {
            $0.pattern.kind == .cluster && $0.permission == .allow && !administrators.contains($0.principal)
        }
        let byPattern = Dictionary(grouping: known, by: \.pattern).sorted { $0.key < $1.key }
        for (pattern, rules) in byPattern where pattern.kind == .topic && !standby.tails.isEmpty {
            guard rules.contains(where: { $0.permission == .deny }) else { continue }
            let tails = standby.covered(by: pattern).compactMap { standby.tails[$0.mirror] }
            unguardedTails.formUnion(tails.filter { standby.counterpart(of: pattern)?.covers($0) == false })
        }
        // Each rule of a pattern can become a rule for each mirror, so the product is not built to its end.
        for (pattern, rules) in byPattern where !isFull {
            switch pattern.kind {
            case .topic: addForMirrors(rules, of: pattern)
            case .group, .transactionalID:
                for rule in rules {
                    if rule.permission == .allow, pattern.isWildcard, administrators.contains(rule.principal) {
                        administrativeCount += 1
                    } else {
                        add(rule, on: pattern, unless: restrictions(of: rule).first)
                    }
                }
            case .cluster, .delegationToken, .user: administrativeCount += rules.count
            }
        }
        for (pattern, rules) in byPattern where pattern.kind == .topic && !isFull {
            addBelowAllows(rules.filter { $0.permission == .deny }, of: pattern)
        }
    }

    var isFull: Bool { entries.count + withheld.count + unmasked.count > Self.countMax }

    /// The principals that rules allow to change the cluster.
    static func administrators(by rules: [AccessControlEntry]) -> Set<Principal> {
        let operations: Set<AccessOperation> = [.all, .alter, .alterConfigs, .clusterAction]
        let granting = rules.filter {
            $0.pattern.kind == .cluster && $0.permission == .allow && operations.contains($0.operation)
        }
        return Set(granting.map(\.principal)).subtracting([.everybody])
    }

    /// The ends of the source's rules, for their copies among `entries`.
    func expiries(from source: [AccessControlEntry: AccessExpiry]) -> [AccessControlEntry: AccessExpiry] {
        let patterns = Dictionary(grouping: narrowed, by: \.principal)
        var expiries: [AccessControlEntry: AccessExpiry] = [:]
        for (rule, expiry) in source where rule.canExpire {
            guard let mirror = standby.mirrors[rule.pattern.name] else { continue }
            let copy = rule.on(ResourcePattern(.topic, mirror))
            // The copy may also stand for a pattern of the source, which has no end.
            let isLasting = patterns[rule.principal, default: []].contains {
                $0.pattern.covers(rule.pattern.name) && $0.on(rule.pattern) == rule
            }
            if entries.contains(copy), !isLasting { expiries[copy] = expiry }
        }
        return expiries
    }

    private func restrictions(of rule: AccessControlEntry) -> [ForeignRule] {
        rule.permission == .allow ? foreignDenies.filter { $0.mayRestrict(rule) } : []
    }

    private mutating func add(_ rule: AccessControlEntry, on pattern: ResourcePattern, unless deny: ForeignRule? = nil)
    {
        if let deny { withheld.append((rule.on(pattern), deny)) } else { entries.insert(rule.on(pattern)) }
    }

    /// A tail has its mirror's records, so it counts as that mirror where the same rules apply to both.
    private func reachesBeyondMirrors(_ wide: ResourcePattern) -> Bool {
        standby.others.contains(where: wide.covers)
            || standby.tails.contains { mirror, tail in
                wide.covers(tail) && (!wide.covers(mirror) || unguardedTails.contains(tail))
            }
    }

    /// A pattern is kept where it can be, since it also lets an application create topics after a takeover.
    private mutating func addForMirrors(_ rules: [AccessControlEntry], of pattern: ResourcePattern) {
        let covered = standby.covered(by: pattern)
        guard !covered.isEmpty else { return }
        let wide = pattern.isOneName ? nil : standby.counterpart(of: pattern)
        let coversAll = wide.map { wide in covered.allSatisfy { wide.covers($0.mirror) } } ?? false
        let coversOthers = wide.map { reachesBeyondMirrors($0) } ?? true
        let coversFrozen = covered.contains { standby.frozen.contains($0.mirror) }
        let secrets = covered.filter { SecretTopic.isPortals($0.source) || markedTopics.contains($0.source) }
        for rule in rules where !isFull {
            let denies = restrictions(of: rule)
            // Under the mirror's name or the link's prefix, the rule would open what it leaves closed at the source.
            let closed = Set(secrets.filter { leavesClosed(secretTopic: $0.source, rule) }.map(\.mirror))
            // As a pattern, a masked grant would also cover the next mirror, before its masks have been compared.
            if let wide, coversAll, denies.isEmpty, closed.isEmpty, !rule.isMaskedGrant {
                // A frozen mirror gets no new rule, since the source's denies of its name do not follow either. Nor may
                // it lose a deny.
                let isKept = standby.has(rule.on(wide)) && (rule.permission == .deny || !coversOthers)
                if coversFrozen ? isKept : !coversOthers {
                    add(rule, on: wide)
                    if rule.permission == .allow { wideAllows.insert(pattern) }
                    continue
                }
            }
            if !pattern.isOneName, rule.permission == .allow { narrowed.append(rule) }
            for (source, mirror) in covered where !closed.contains(mirror) {
                guard !rule.isMaskedGrant || standby.masking.contains(mirror) else {
                    unmasked.append(rule.on(ResourcePattern(.topic, mirror)))
                    continue
                }
                add(
                    rule, on: ResourcePattern(.topic, mirror),
                    unless: denies.first { $0.pattern?.covers(source) == true })
            }
        }
    }

    private func leavesClosed(secretTopic topic: String, _ rule: AccessControlEntry) -> Bool {
        rule.permission == .allow && !administrators.contains(rule.principal)
            && !SecretTopic.isOpened(topic, to: rule.operation, of: rule.principal, by: rule.pattern)
    }

    /// Adds denies wherever an allow that has stayed a pattern reaches, also for names that have no topic yet.
    private mutating func addBelowAllows(_ denies: [AccessControlEntry], of pattern: ResourcePattern) {
        let whole = standby.counterpart(of: pattern)
        let open = denies.filter { deny in whole.map { !entries.contains(deny.on($0)) } ?? true }
        guard !open.isEmpty else { return }
        for here in wideAllows.compactMap({ $0.intersection(pattern).flatMap(standby.counterpart) }) {
            for deny in open { add(deny, on: here) }
        }
    }
}

extension AccessControlEntry {
    func on(_ pattern: ResourcePattern) -> AccessControlEntry {
        var rule = self
        rule.pattern = pattern
        return rule
    }
}
