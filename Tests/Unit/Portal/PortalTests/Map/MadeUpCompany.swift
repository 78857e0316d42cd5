// SPDX-License-Identifier: Apache-2.0

import PortalService
import Primitives
import Tenancy
import Usage

/// A random company, and a slow and plain model of what its lineage pages show to a viewer.
struct MadeUpCompany {
    struct Key: Hashable {
        let topic, user: String
        let isWrite: Bool
    }

    /// What the lineages of all topics that a viewer may trace show together.
    struct Lineages: Equatable {
        var tracedTopics: Set<String> = []
        var edges: Set<Key> = []
        var volumes: Set<Key> = []
    }

    /// Earlier uses are no flows.
    static let start = Timestamp(1_000)

    var entropy: Entropy
    var catalogue = CompanyCatalogue()
    var uses: [Key: CompanyGraph.Use] = [:]
    var failures: Set<CompanyGraph.Failure> = []
    let teams, topics, users: [String]

    init(seed: UInt64, teamCount: Int, usesPerTeam: Int, domainCount: Int = 3) {
        entropy = Entropy(seed: seed)
        let teams = (0..<teamCount).map { "team\($0)" }
        self.teams = teams
        topics = teams.flatMap { team in (0..<4).map { "\(team).topic\($0)" } } + ["unowned"]
        // A derived topic's application has the name of its output.
        users =
            teams.flatMap { team in ["app0", "app1", "app2", "topic0"].map { "\(team).\($0)" } } + ["", "ANONYMOUS"]
        for team in teams {
            let domain = entropy.index(below: domainCount + 1)
            catalogue.domains[team] = domain == 0 ? "" : "Domain \(domain)"
        }
        for name in topics {
            let isAdopted = entropy.chance(1, in: 10)
            var topic = CompanyCatalogue.Topic(team: isAdopted ? pick(teams) : claimant(name), createdAt: Timestamp(0))
            topic.isPersonal = entropy.chance(1, in: 5)
            topic.productState = pick([nil, nil, .published, .deprecated])
            catalogue.topics[name] = topic
            rollSecrets(ofTopic: name)
            rollTable(of: name)
        }
        for user in users { rollSecrets(ofUser: user) }
        for team in teams { rollGrants(of: team) }
        for _ in 0..<teamCount * usesPerTeam { addUse() }
    }

    var graph: CompanyGraph {
        let sorted = uses.sorted {
            ($0.key.topic, $0.key.user, $0.key.isWrite ? 0 : 1) < ($1.key.topic, $1.key.user, $1.key.isWrite ? 0 : 1)
        }
        return CompanyGraph(catalogue, uses: sorted.map(\.value), since: Self.start, failures: failures)
    }

    func owner(of topic: String) -> String { catalogue.topics[topic]?.team ?? "" }

    /// Asks `LineageGraph` about each topic in turn, as a viewer would open one page after the other.
    func lineages(seenBy own: Set<String>) -> Lineages {
        let contacts = uses.map { key, use in
            Contact(
                topic: key.topic, principal: key.user, group: "", writtenAt: key.isWrite ? use.edge.lastSeen : nil,
                readAt: key.isWrite ? nil : use.edge.lastSeen)
        }
        var seen = Lineages()
        seen.tracedTopics = Set(topics.filter { own.contains(owner(of: $0)) })
            .union(own.flatMap { catalogue.grants[$0] ?? [] })
            .union(uses.keys.filter { own.contains(claimant($0.user)) && owner(of: $0.topic).isEmpty }.map(\.topic))
        let recent = contacts.filter { $0.usedAt ?? .none >= Self.start }
        let ofTopic = Dictionary(grouping: recent, by: \.topic)
        let ofUser = Dictionary(grouping: recent, by: \.principal)
        for topic in seen.tracedTopics {
            let lineage = LineageGraph(
                around: topic, upstream: 10, downstream: 10, linkCountMax: 1_000,
                showsConsumer: { own.contains(owner(of: topic)) || own.contains(claimant($0)) },
                isImport: { uses[Key($0)]?.system != nil },
                leadsOn: { [traced = seen.tracedTopics] in
                    !own.contains(claimant($0.principal)) || traced.contains($0.topic)
                }
            ) { node in
                switch node {
                case .topic(let name): ofTopic[name] ?? []
                case .user(let name): ofUser[name] ?? []
                }
            }
            for key in lineage.links.map({ Key($0.edge) }) {
                seen.edges.insert(key)
                if key.topic == topic || isAtAnEnd(of: key, own) { seen.volumes.insert(key) }
            }
        }
        return seen
    }

    /// Changes everything that the members of these teams may not see.
    mutating func changeSecrets(keptFrom own: Set<String>) {
        let seen = lineages(seenBy: own)
        let kept = Set(uses.keys.filter { seen.edges.contains($0) || isOwnPast($0, own) })
        uses = uses.filter { kept.contains($0.key) }
        for _ in 0..<teams.count * 4 { addUse() }
        uses = uses.filter { kept.contains($0.key) || !isAtAnEnd(of: $0.key, own) }
        for key in lineages(seenBy: own).edges.subtracting(kept) { uses[key] = nil }
        for key in uses.keys.sorted(by: { "\($0)" < "\($1)" }) {
            guard var use = uses[key] else { continue }
            if !seen.volumes.contains(key) { use.rate = rate() }
            if !isAtAnEnd(of: key, own) { use.system?.location = "host-\(entropy.next())" }
            if !own.contains(owner(of: key.topic)) {
                use.lags = use.lags.filter { own.contains($0.team) } + lags(of: key).filter { !own.contains($0.team) }
            }
            uses[key] = use
        }
        for topic in topics where !own.contains(owner(of: topic)) {
            rollSecrets(ofTopic: topic)
            if !seen.tracedTopics.contains(topic) { rollTable(of: topic) }
        }
        for user in users where !own.contains(claimant(user)) { rollSecrets(ofUser: user) }
        for team in teams where !own.contains(team) { rollGrants(of: team) }
    }

    private func isAtAnEnd(of key: Key, _ own: Set<String>) -> Bool {
        own.contains(claimant(key.user)) || own.contains(owner(of: key.topic))
    }

    private func isOwnPast(_ key: Key, _ own: Set<String>) -> Bool {
        isAtAnEnd(of: key, own) && uses[key]?.edge.lastSeen ?? .none < Self.start
    }

    private mutating func pick<Element>(_ elements: [Element]) -> Element {
        elements[entropy.index(below: elements.count)]
    }

    private mutating func rate() -> Double { pick([0, 1, 10, 1_000]) * Double(1 + entropy.index(below: 90)) }

    private mutating func addUse() {
        let user = pick(users)
        let isWrite = entropy.chance(1, in: 2)
        let isAtHome = isWrite && !claimant(user).isEmpty && entropy.chance(3, in: 4)
        let key = Key(
            topic: isAtHome ? "\(claimant(user)).topic\(entropy.index(below: 4))" : pick(topics), user: user,
            isWrite: isWrite)
        guard uses[key] == nil else { return }
        let time = Timestamp(entropy.chance(1, in: 8) ? 500 : 2_000)
        let contact = Contact(topic: key.topic, principal: user, group: "", writtenAt: time, readAt: time)
        var use = CompanyGraph.Use([contact].edges(isWrite ? .write : .read)[0], rate: rate())
        if user.hasSuffix("app2"), entropy.chance(1, in: 2) {
            use.system = CompanyGraph.System(product: "PostgreSQL", location: "host-\(entropy.next())")
        }
        use.lags = lags(of: key)
        uses[key] = use
    }

    private mutating func lags(of key: Key) -> [CompanyGraph.Lag] {
        guard !key.isWrite, entropy.chance(1, in: 2) else { return [] }
        let team = entropy.chance(1, in: 5) ? "" : claimant(key.user)
        return [
            CompanyGraph.Lag(
                group: "\(team).group\(entropy.index(below: 3))", team: team, milliseconds: Int64(rate()),
                recordCount: Int64(rate()), trouble: pick([nil, nil, "stopped"]))
        ]
    }

    private mutating func rollSecrets(ofTopic name: String) {
        guard var topic = catalogue.topics[name] else { return }
        if topic.productState ?? .draft == .draft { topic.productState = pick([nil, .draft]) }
        topic.holdsDeadLetters = entropy.chance(1, in: 5)
        topic.tableLagMilliseconds = Int64(rate())
        catalogue.topics[name] = topic
        failures.remove(.table(ofTopic: name))
        if entropy.chance(1, in: 4) { failures.insert(.table(ofTopic: name)) }
    }

    private mutating func rollTable(of name: String) {
        let table = entropy.chance(1, in: 4) ? name : nil
        catalogue.topics[name]?.table = table
    }

    private mutating func rollSecrets(ofUser user: String) {
        guard !claimant(user).isEmpty else { return }
        let kind: CompanyCatalogue.Application? = pick([nil, .client, user.hasSuffix("topic0") ? .derived : .sender])
        catalogue.applications[user] = kind
        failures.remove(.application(user))
        if entropy.chance(1, in: 5) { failures.insert(.application(user)) }
    }

    private mutating func rollGrants(of team: String) {
        let granted = entropy.chance(1, in: 2) ? [pick(topics)] : []
        catalogue.grants[team] = granted
    }
}

extension MadeUpCompany.Key {
    init(_ edge: LineageEdge) { self.init(topic: edge.topic, user: edge.principal, isWrite: edge.direction == .write) }
}

/// The team that a name begins with; empty if it has none.
private func claimant(_ name: String) -> String { name.contains(".") ? String(name.prefix { $0 != "." }) : "" }
