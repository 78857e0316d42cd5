// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ClusterControl
import ClusterSecurity
import FakePorts
import Linking
import Metadata
import Primitives
import Settings
import Testing
import WireProtocol

private func read(_ name: String, _ match: ResourcePattern.Match = .literal) -> AccessControlEntry {
    AccessControlEntry(.allow, .read, on: ResourcePattern(.topic, name, match), to: .user("ann"))
}

private func lacks(in round: LinkRound) -> [String] {
    round.report(at: .none).findings.filter { $0.kind == .lack }.map(\.resource)
}

@Suite("Links: access rules")
struct MirroredRulesTests {
    private func translate(_ rules: [AccessControlEntry], prefix: String = "", others: [String] = []) -> MirroredRules {
        let mirrors = Dictionary(uniqueKeysWithValues: ["pay.a", "pay.b"].map { ($0, prefix + $0) })
        return MirroredRules(from: rules, to: .init(prefix: prefix, mirrors: mirrors, others: others + ["__audit"]))
    }

    @Test("a rule follows under the mirror's name, and only for a mirror")
    func names() {
        let rules = [read("pay.a"), read("other"), read("pay.", .prefixed), read("web.", .prefixed)]
        #expect(translate(rules).entries == [read("pay.a"), read("pay.", .prefixed)])
        #expect(translate(rules, prefix: "dr.").entries == [read("dr.pay.a"), read("dr.pay.", .prefixed)])
    }

    @Test("no pattern reaches a topic of the standby's own")
    func narrowing() {
        let each: Set = [read("pay.a"), read("pay.b")]
        #expect(translate([read("*")]).entries == each)
        #expect(translate([read("*")], prefix: "dr.").entries == [read("dr.", .prefixed)])
        let narrowed = translate([read("pay.", .prefixed)], others: ["pay.local"])
        #expect(narrowed.entries == each && narrowed.narrowed == [read("pay.", .prefixed)])
    }

    @Test("a rule for all topics opens no mirror of a secret topic, and the mark follows without its role")
    func secrets() {
        var standby = MirroredRules.Standby(prefix: "", mirrors: ["_portal": "_portal", "a": "a"], others: [])
        #expect(MirroredRules(from: [read("*")], to: standby).entries == [read("a")])
        #expect(MirroredRules(from: [read("_portal")], to: standby).entries == [read("_portal")])
        standby = MirroredRules.Standby(prefix: "dr.", mirrors: ["configs": "dr.configs", "a": "dr.a"], others: [])
        standby.knowsRole = { _ in false }
        let rules = MirroredRules(from: [read("*"), SecretTopic.mark(of: "configs")], to: standby)
        #expect(rules.entries == [read("dr.a"), SecretTopic.mark(of: "dr.configs")] && rules.untranslated.isEmpty)
    }

    @Test("a mirror's unmirrored records keep a prefix whole, unless it would show them to more users than the mirror")
    func tails() {
        var standby = MirroredRules.Standby(prefix: "", mirrors: ["pay.a": "pay.a", "pay.a.x": "pay.a.x"], others: [])
        standby.tails = ["pay.a": "pay.a.unmirrored"]
        let whole = read("pay.", .prefixed)
        let deny = AccessControlEntry(.deny, .read, on: ResourcePattern(.topic, "pay.a"), to: .user("ann"))
        #expect(MirroredRules(from: [whole], to: standby).entries == [whole])
        #expect(MirroredRules(from: [whole, deny], to: standby).entries == [read("pay.a"), read("pay.a.x"), deny])
        #expect(MirroredRules(from: [read("pay.a.", .prefixed)], to: standby).entries == [read("pay.a.x")])
    }

    @Test("an administrator of the source gets neither the cluster nor every group")
    func administrators() {
        func groups(_ user: String) -> AccessControlEntry {
            AccessControlEntry(.allow, .all, on: ResourcePattern(.group, "*"), to: .user(user))
        }
        let rules = translate([
            AccessControlEntry(.allow, .alter, on: .cluster, to: .user("root")), groups("root"), groups("ann"),
        ])
        #expect(rules.entries == [groups("ann")] && rules.administrativeCount == 2)
    }

    @Test("a deny of all writes follows from Myelin, and from Kafka is a loss unless a promotion has added it")
    func fence() throws {
        let pair = try LinkedPair()
        let fence = AccessControlEntry(.deny, .write, on: ResourcePattern(.topic, "orders"), to: .everybody)
        func plan(isFromMyelin: Bool) -> [String] {
            var round = pair.round
            let plan = AccessPlan(
                [fence], topics: LinkedPair.topics(), isFromMyelin: isFromMyelin, under: AccessPolicy(), in: &round)
            return (plan?.additions ?? []).map { _ in "copied" } + lacks(in: round)
        }
        #expect(plan(isFromMyelin: true) == ["copied"] && plan(isFromMyelin: false) == ["acl:User:*/topic/orders"])
        let mark = CopiedItemsChange(link: "west", .acls, added: [CopiedItem(fenceOf: "orders")])
        _ = try pair.cluster.run(NoteCopiedItems(mark)).get()
        #expect(plan(isFromMyelin: false).isEmpty)
    }

    @Test("a deny that cannot be translated is a loss, and so is each allow that it keeps from being copied")
    func foreign() throws {
        var round = try LinkedPair().round
        let deny = ForeignRule(
            kind: .topic, name: "orders", match: .literal, principal: "Group:interns", host: "*", operation: .read,
            isAllow: false, reason: "no")
        let write = AccessControlEntry(.allow, .write, on: ResourcePattern(.topic, "orders"), to: .user("bob"))
        let plan = AccessPlan(
            [read("orders"), write], besides: [deny], topics: LinkedPair.topics(), under: AccessPolicy(), in: &round)
        #expect(plan?.additions == [write])
        #expect(lacks(in: round) == ["acl:Group:interns/topic/orders", "acl:User:ann/topic/orders"])
    }

    @Test("a group's deny counts as translated only if tokens alone name the group, and its issuer is known here")
    func groups() throws {
        let issuers = try BrokerSettings(SettingLayers(file: ["sasl.oauthbearer.jwks.endpoint.url": "file:///keys"]))
            .tokenIssuers
        func copied(_ group: String, isFromMyelin: Bool) throws -> [String] {
            var round = try LinkedPair().round
            let deny = AccessControlEntry(.deny, .read, on: ResourcePattern(.topic, "orders"), to: .group(group))
            let plan = AccessPlan(
                [read("orders"), deny], topics: LinkedPair.topics(), isFromMyelin: isFromMyelin,
                groups: StandbyGroups(of: issuers, in: round),
                under: AccessPolicy(), in: &round)
            #expect(lacks(in: round).isEmpty == (plan?.additions.count == 2))
            return plan?.additions.map(\.principal.description) ?? []
        }
        #expect(try copied("interns", isFromMyelin: true) == ["Group:interns", "User:ann"])
        #expect(try copied("interns", isFromMyelin: false) == ["Group:interns"])
        #expect(try copied("k8s::interns", isFromMyelin: true) == [])
        #expect(try copied("default::interns", isFromMyelin: true) == [])
    }

    @Test("a masked grant follows by name once the mirror masks what its source masks, and is a loss until then")
    func maskedGrant() throws {
        func grant(_ name: String, _ match: ResourcePattern.Match) -> AccessControlEntry {
            AccessControlEntry(.allow, .readMasked, on: ResourcePattern(.topic, name, match), to: .user("ann"))
        }
        func plan(there: String?, here: String, parts: [Link.Part] = Link.Part.usual) throws -> [String] {
            let pair = try LinkedPair()
            var (image, link) = (pair.image, pair.link)
            link.parts = parts
            try image.replay(.configSet(.topic("orders"), name: "myelin.masked.fields", value: here))
            var round = LinkRound(of: "test", link, .apply, isOnDemand: false, image: image)
            let masks: SourceSettings =
                there.map { ["orders": .success(["myelin.masked.fields": .init(text: $0, isOwn: true)])] } ?? [:]
            let plan = AccessPlan(
                [grant("ord", .prefixed)], topics: LinkedPair.topics(), masks: masks, under: AccessPolicy(), in: &round)
            return (plan?.additions ?? []).map { $0 == grant("orders", .literal) ? "copied" : "other" }
                + lacks(in: round)
        }
        #expect(try plan(there: "card", here: "name,card") == ["copied"] && plan(there: "", here: "") == ["copied"])
        #expect(try plan(there: "card,name", here: "card") == ["acl:User:ann/topic/orders"])
        #expect(try plan(there: "card", here: "card", parts: [.acls]) == ["acl:User:ann/topic/orders"])
        #expect(try plan(there: nil, here: "card") == ["acl:User:ann/topic/orders"])
    }

    @Test("the guests of a standby get nothing of a source that has none, and keep the standby's own topics")
    func guests() throws {
        var round = try LinkedPair().round
        let source = [AccessControlEntry(.allow, .all, on: ResourcePattern(.group, "shop.", .prefixed), to: .user("a"))]
        var rules = Authorizer(AccessPolicy(superUsers: [.anonymous]))
        let plan = AccessPlan(
            source + AccessPlan.reservations(standingInFor: source), topics: LinkedPair.topics(), isFromMyelin: true,
            under: rules.policy, in: &round)
        for rule in plan?.additions ?? [] { rules.image.replay(.entryAdded(rule)) }
        let guest = ClientIdentity(host: "10.0.0.1", listener: "PLAINTEXT")
        #expect(["orders", "_schemas", "own"].filter { rules.allows(guest, .read, .topic, $0) } == ["own"])
        #expect(["shop.readers", "own"].filter { rules.allows(guest, .read, .group, $0) } == ["own"])
        #expect(lacks(in: round).isEmpty)
    }

    @Test("a mirror without rules is a loss if the source may allow everyone, and this cluster does not")
    func unruled() throws {
        func losses(_ rules: [AccessControlEntry], sourceMayAllow: Bool) throws -> [String] {
            var round = try LinkedPair().round
            let plan = AccessPlan(rules, topics: LinkedPair.topics(), under: AccessPolicy(), in: &round)
            plan?.reportUnruled(under: AccessPolicy(), sourceMayAllow: sourceMayAllow, in: &round)
            return lacks(in: round)
        }
        #expect(try losses([], sourceMayAllow: true) == ["acl:uncovered"])
        #expect(try losses([], sourceMayAllow: false) + losses([read("orders")], sourceMayAllow: true) == [])
    }

    @Test("a source with ACLs and a standby that enforces none is a loss")
    func enforcement() throws {
        func isLoss(_ rules: [AccessControlEntry], _ policy: AccessPolicy?) throws -> Bool {
            var round = try LinkedPair().round
            SourceRules.listed(rules, omissions: []).checkEnforcement(by: policy, in: &round)
            return lacks(in: round) == ["acl:enforcement"]
        }
        let policies = [nil, AccessPolicy(isRehearsal: true), AccessPolicy()]
        #expect(try policies.map { try isLoss([read("orders")], $0) } == [true, true, false])
        #expect(try !isLoss([], nil))
    }

    @Test("a mirror that has taken over gets no new pattern, whose exceptions would not follow")
    func frozen() {
        var standby = MirroredRules.Standby(prefix: "", mirrors: ["pay.a": "pay.a", "pay.b": "pay.b"], others: [])
        standby.frozen = ["pay.a"]
        let rules = [read("pay.", .prefixed)]
        #expect(MirroredRules(from: rules, to: standby).entries == [read("pay.a"), read("pay.b")])
        standby.has = rules.contains
        #expect(MirroredRules(from: rules, to: standby).entries == Set(rules))
    }
}

/// Random rules, judged on both sides by the real authorizer.
///
/// The source's authorizer stands in for one that knows more than Myelin: a role plays a `Group:`, and an address a
/// network. The link is given those rules in a form that it cannot translate.
@Suite("Links: copied rules have the source's effect")
struct RuleEffectTests {
    private static let names = ["a", "ab", "abc", "abd", "ac", "b", "ba", "c"]
    private static let operations: [AccessOperation] = [
        .read, .readMasked, .write, .describe, .describeConfigs, .alterConfigs,
    ]
    private static let clients = [("ann", "10.0.0.1"), ("ann", "10.0.0.2"), ("bob", "10.0.0.1"), ("eve", "10.0.0.2")]
        .map { ClientIdentity(.user($0), host: $1, listener: "SASL") }

    private func authorizer(_ rules: some Sequence<AccessControlEntry>, members: [(String, String)]) -> Authorizer {
        var image = SecurityImage()
        for rule in Set(rules) { image.replay(.entryAdded(rule)) }
        for (user, role) in members { image.replay(.roleGranted(role, to: .user(user))) }
        return Authorizer(AccessPolicy(), image)
    }

    @Test("never more than the source allows, and on mirrors no less unless a rule is named", arguments: 0..<4)
    func sameEffect(seed: Int) {
        var entropy = Entropy(seed: UInt64(seed))
        var (allowedCount, futureDenialCount) = (0, 0)
        for _ in 0..<50 {
            func pick<Value>(_ values: [Value]) -> Value { values[entropy.index(below: values.count)] }
            let (prefix, rolesFollow, isExotic) = (
                pick(["", "", "dr.", "a"]), pick([true, false]), pick([true, false])
            )
            let principals: [Principal] = [.user("ann"), .user("bob"), .everybody, .everybody, .role("staff")]
            let rules = (0..<pick([3, 6, 10])).map { _ in
                let kind = pick([ResourceKind.topic, .topic, .topic, .group])
                let pattern = pick([
                    ResourcePattern(kind, "*"), ResourcePattern(kind, pick(Self.names)),
                    ResourcePattern(kind, pick(Self.names), .prefixed), ResourcePattern(kind, "a", .prefixed),
                ])
                return AccessControlEntry(
                    pick([.allow, .allow, .deny]),
                    pick(
                        (Self.operations + [.all, .all]).filter { $0 != .write && $0 != .readMasked || kind == .topic }),
                    on: pattern, to: pick(principals + (isExotic ? [.role("group")] : [])),
                    from: pick(["*", "*", "*", "10.0.0.1"] + (isExotic ? ["10.0.0.2"] : [])))
            }
            let foreign = rules.filter { $0.principal == .role("group") }.map {
                ForeignRule(
                    kind: $0.pattern.kind, name: $0.pattern.name, match: $0.pattern.match, principal: "Group:g",
                    host: $0.host, operation: $0.operation, isAllow: $0.permission == .allow, reason: "")
            }
            let listed = rules.filter { $0.principal != .role("group") }.map { rule in
                var rule = rule
                if rule.host == "10.0.0.2" { rule.host = "10.0.0.2/31" }
                return rule
            }
            let mirrored = Self.names.filter { _ in pick([true, false]) }
            let others = Self.names.filter { !mirrored.contains($0) && pick([true, false, false, false]) }.map {
                prefix + $0
            }
            var standby = MirroredRules.Standby(
                prefix: prefix, mirrors: Dictionary(uniqueKeysWithValues: mirrored.map { ($0, prefix + $0) }),
                others: others)
            standby.knowsRole = { _ in rolesFollow }
            standby.masking = Set(mirrored.map { prefix + $0 })
            let copy = MirroredRules(from: listed, besides: foreign, to: standby)
            let source = authorizer(rules, members: [("bob", "staff"), ("ann", "group")])
            let target = authorizer(copy.entries, members: rolesFollow ? [("bob", "staff")] : [])

            var faults: [String] = []
            for (kind, name) in Self.names.flatMap({ [(ResourceKind.topic, $0), (.topic, $0 + "z"), (.group, $0)] }) {
                let here = kind == .topic ? prefix + name : name
                let isNamed =
                    copy.withheld.contains { $0.rule.pattern.kind == kind && $0.rule.pattern.covers(here) }
                    || copy.untranslated.contains {
                        $0.isAllow && $0.pattern?.kind == kind && $0.pattern?.covers(name) == true
                    }
                let isMoved = kind == .group || mirrored.contains(name)
                let isReached = copy.entries.contains { $0.pattern.kind == kind && $0.pattern.covers(here) }
                if kind == .topic, others.contains(here), isReached { faults.append("reaches \(here)") }
                for client in Self.clients {
                    for operation in Self.operations where kind.ruleOperations.contains(operation) {
                        let was = source.allows(client, operation, kind, name)
                        let now = target.allows(client, operation, kind, here)
                        if now && !was || was && !now && isMoved && !isNamed {
                            faults.append("\(client.principal) \(operation) \(kind) \(name): \(was), now \(now)")
                        }
                        if now { allowedCount += 1 }
                        if !was, !isMoved, isReached { futureDenialCount += 1 }
                    }
                }
            }
            #expect(faults.isEmpty, "\(rules) with prefix '\(prefix)', mirrors \(mirrored), others \(others)")
        }
        #expect(allowedCount > 500 && futureDenialCount > 500)
    }
}

@Suite("Links: who can log in")
struct LoginCheckTests {
    private func lacking(hasOnlyPasswords: Bool = true, _ change: (inout LoginCheck) -> Void) throws -> [String] {
        var (check, round) = (LoginCheck(), try LinkedPair().round)
        change(&check)
        check.report(hasOnlyPasswords: hasOnlyPasswords, in: &round)
        return lacks(in: round)
    }

    @Test("a user with a password at the source is a loss, unless it is the link's or uses only other topics")
    func passwords() throws {
        let found = try lacking(hasOnlyPasswords: false) {
            ($0.passwordUsers, $0.linkUser, $0.rules) = (["ann", "bob", "link"], "link", [read("other")])
        }
        #expect(found == ["user:bob"])
    }

    @Test("a revocation is copied, unless it may cut off a node of this cluster")
    func revocations() throws {
        let revoked = [("0A", "CN=shop"), ("0B", "CN=anybody"), ("0C", "CN=broker-1"), ("0D", "CN=broker-2")].map {
            RevokedCertificate(CertificateID(issuer: "CN=ca", serialNumber: $0), subject: $1, revokedAt: .none)
        }
        let node = Admin.NodeReport.with {
            $0.material = [
                .with { ($0.subject, $0.issuer, $0.serialNumber) = ("CN=broker-1", "CN=ca", "0B") },
                // A node of the release before tells no serial number.
                .with { $0.subject = "CN=broker-2" },
            ]
        }
        var round = try LinkedPair().round
        let plan = RevocationPlan(for: revoked, besides: [node], in: &round)
        #expect(plan.copies.map(\.id.serialNumber) == ["0A", "0C"])
        #expect(lacks(in: round) == ["certificate:0b", "certificate:0d"])
    }

    @Test("a user with rules alone is a loss only if the source may take certificates or tokens, and this cluster none")
    func certificates() throws {
        #expect(try lacking { $0.rules = [read("ord", .prefixed)] } == ["user:ann"])
        #expect(try lacking(hasOnlyPasswords: false) { $0.rules = [read("orders")] }.isEmpty)
        #expect(try lacking { ($0.rules, $0.sourceHasOnlyPasswords) = ([read("orders")], true) }.isEmpty)
    }

    @Test("a user with rules is unknown if the source does not tell who has a password", arguments: [false, true])
    func untoldPasswords(isTold: Bool) throws {
        var (check, round) = (LoginCheck(), try LinkedPair().round)
        (check.rules, check.knowsPasswordUsers) = ([read("orders")], isTold)
        check.report(hasOnlyPasswords: false, in: &round)
        #expect(round.report(at: .none).findings.map(\.kind) == [isTold ? .note : .failure])
    }

    @Test("a user without any allow may be a super user of the source")
    func rightless() throws {
        var (check, round) = (LoginCheck(), try LinkedPair().round)
        (check.passwordUsers, check.rules) = (["ann", "bob", "root"], [read("orders")])
        check.reportRightless(under: AccessPolicy(superUsers: [.user("root")]), in: &round)
        #expect(round.report(at: .none).findings.map(\.resource) == ["user:bob"])
    }

    @Test("a copied password is of no use without a listener that takes it")
    func listener() throws {
        #expect(try lacking { ($0.passwordUsers, $0.copiedUsers) = (["ann"], ["ann"]) } == ["user:ann"])
    }
}
