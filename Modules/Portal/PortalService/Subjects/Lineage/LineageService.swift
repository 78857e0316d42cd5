// SPDX-License-Identifier: Apache-2.0

internal import Ledger
package import Metering
package import PortalAPI
internal import Primitives
internal import RowStore
package import Tenancy
package import Usage
internal import UsageStore

/// An edge of the lineage, as one account may see it.
package struct SeenLink: Sendable {
    package let link: LineageGraph.Link
    /// The tenant whose application the user is; empty for any other user.
    package let userTenant: String
    /// The tenant that owns the topic; empty if none does.
    package let topicTenant: String
    /// What went over the edge in the period; nil if the account may not see it.
    package let traffic: Traffic?
    /// Whether the user is an application of one of the account's tenants.
    package let showsApplication: Bool
    /// The systems beyond the user, if it runs connectors.
    package let systems: [LineageSystem]

    package var edge: LineageEdge { link.edge }
}

package struct TopicLineage: Sendable {
    package let topic: OwnedTopic
    /// The period of the volumes.
    package let days: ClosedRange<Day>
    /// Nearest first.
    package let links: [SeenLink]
    /// For each other topic and each user, the link by which it was first reached.
    package let firstLinks: [SeenLink]
    package let isTruncated: Bool
    /// Nil unless the topic is a mirror.
    package let origin: TopicMirror?
    package let mirrors: [MirrorLineage]
    package let table: LakeEntry?
    package let columns: [ColumnEdge]
    /// Where people have copied records, from the topic or into it.
    package let copies: [CopyArrow]

    package var producers: [SeenLink] { links.filter { $0.link.distance == -1 } }
    package var consumers: [SeenLink] { links.filter { $0.link.distance == 1 } }
}

/// The applications and topics that break if a topic is deleted.
package struct TopicImpact: Sendable {
    package let producers: [SeenLink]
    /// Direct and indirect ones, each with the edge by which the topic's data first reaches it. Nearest first.
    package let consumers: [SeenLink]
    /// The topics that those consumers write, likewise.
    package let topics: [SeenLink]
    package let mirrors: [MirrorLineage]
    /// The tenants of all these, sorted by name.
    package let tenants: [Tenant]
    package let isTruncated: Bool
    package let table: LakeTable?
}

/// The producers and consumers of a topic, as the brokers have seen it.
package struct LineageService: SubjectService {
    package let context: ServiceContext
    @Given var recordService: RecordService
    @Given var regionService: RegionService
    @Given var topicService: TopicService
    let connectors = ConnectorEndsCache()

    package static let lineageDepthMax = 10
    static let linkCountMax = 1_000

    /// The owner's members see all of it. A tenant with access to the topic sees where the data comes from, and where
    /// its own applications take it.
    ///
    /// - Parameters:
    ///   - dayCount: The period of the volumes, today included. Edges that were last seen earlier are listed too.
    ///   - depth: How many applications in a row to follow, upstream and downstream.
    package func trace(
        of name: String, in environment: String? = nil, dayCount: Int = 30, depth: Int = 2, for account: Account
    ) async throws -> TopicLineage {
        let view = try await topicService.entry(of: name, in: environment, for: account)
        let environment = try self.environment(environment)
        let viewer = try await store.read { try LineageViewer(account, in: $0) }
        if !view.showsRecords { try await requireAccess(to: view.topic, in: environment, by: viewer) }
        let showsConsumer: @Sendable (String) -> Bool = { viewer.seesConsumer($0, ofTopicOwnedBy: view.topic.tenant) }
        let graph = try await self.graph(
            around: name, in: environment, upstream: depth, downstream: depth, for: viewer, showsConsumer: showsConsumer
        )
        let days = clock.days(last: dayCount)
        let links = try await seen(graph, of: name, over: days, in: environment, for: account)
        let first = Set(graph.firstLinks(besides: name))
        return TopicLineage(
            topic: view.topic, days: days, links: links, firstLinks: links.filter { first.contains($0.link) },
            isTruncated: graph.isTruncated, origin: view.mirror,
            mirrors: try await lineage(
                of: view.mirrors, over: days, for: account, showsConsumer: showsConsumer),
            table: try await store.read { try $0.lake.entry(view.topic.id) },
            columns: try await columns(around: view.topic, for: account),
            copies: try await copyEdges(around: name, in: environment, for: viewer).edges.filter(\.isCopied).map(
                \.arrow))
    }

    /// For the members of the topic's owner.
    ///
    /// - Parameter dayCount: The period of the volumes, today included.
    package func impact(
        of name: String, in environment: String? = nil, dayCount: Int = 30, for account: Account
    ) async throws -> TopicImpact {
        let environment = try self.environment(environment)
        try await provisioner.catalog(name, in: environment)
        let copies = try await store.read {
            try $0.regions.mirrors(of: try $0.topics.ownedTopic(name, in: environment.name, for: account, as: .viewer))
        }
        let viewer = try await store.read { try LineageViewer(account, in: $0) }
        let graph = try await self.graph(
            around: name, in: environment, upstream: 0, downstream: Self.linkCountMax, for: viewer)
        let sources = try await self.graph(around: name, in: environment, upstream: 1, downstream: 0, for: viewer)
        let days = clock.days(last: dayCount)
        let first = Set(graph.firstLinks(besides: name))
        let reached = try await seen(graph, of: name, over: days, in: environment, for: account)
            .filter { first.contains($0.link) }
        let producers = try await seen(sources, of: name, over: days, in: environment, for: account)
            .filter { $0.edge.direction == .write }
        let mirrors = try await lineage(of: copies, over: days, for: account)
        let names = Set(
            (producers + reached + mirrors.flatMap(\.consumers)).flatMap { [$0.userTenant, $0.topicTenant] })
        return TopicImpact(
            producers: producers, consumers: reached.filter { $0.edge.direction == .read },
            topics: reached.filter { $0.edge.direction == .write }, mirrors: mirrors,
            tenants: try await store.read { rows in try names.sorted().compactMap { try rows.find(Tenant.self, $0) } },
            isTruncated: graph.isTruncated,
            table: try await store.read { try $0.find(LakeTable.self, OwnedTopic.id(environment.name, name)) })
    }

    /// Refuses unless the viewer's teams have access to the topic. No team grants access to a topic without an owner,
    /// so one of their applications must have been seen using it.
    private func requireAccess(
        to topic: OwnedTopic, in environment: ClusterEnvironment, by viewer: LineageViewer
    ) async throws {
        var users = try await store.read { try $0.access(to: topic).map(\.application) }
        if topic.tenant.isEmpty {
            let freed = try await freedNames()
            let starts = try await starts(ofTopics: [topic.name], in: environment)
            users += try await environment.usage.read {
                try $0.contacts(of: .topic(topic.name)).compactMap { $0.since(freed, starts)?.principal }
            }
        }
        guard users.contains(where: viewer.runs) else {
            throw TenancyRefusal.forbidden(needs: "access to topic '\(topic.name)'")
        }
    }

    /// Adds the tenants and the volumes. Beyond the topic's own edges, a volume is for the tenants at its two ends.
    func seen(
        _ graph: LineageGraph, of topic: String, over days: ClosedRange<Day>, in environment: ClusterEnvironment,
        for account: Account
    ) async throws -> [SeenLink] {
        let ends = try await store.read { rows in
            let viewer = try LineageViewer(account, in: rows)
            return try graph.links.map { link in
                let user = try rows.tenures.tenant(prefixing: link.edge.principal)
                let owner = try rows.tenures.owner(ofTopic: link.edge.topic, in: environment.name)
                let application = ClientApplication.id(environment.name, link.edge.principal)
                let showsApplication =
                    try viewer.hasRole(in: user) && rows.find(ClientApplication.self, application) != nil
                return (
                    link: link, user: user, owner: owner,
                    showsVolume: viewer.seesVolume(
                        between: user, and: owner, isOfTracedTopic: link.edge.topic == topic),
                    showsApplication: showsApplication, showsLocation: viewer.seesLocation(between: user, and: owner)
                )
            }
        }
        let outside = try await store.read { try connectors.ends(in: environment.name, of: $0) }
        let names = Set(ends.filter(\.showsVolume).map(\.link.edge.topic))
        let starts = try await starts(ofTopics: names, in: environment)
        let flows = try await environment.usage.read { usage in
            try names.flatMap { name in
                let first = starts[name].map { Day($0) } ?? days.lowerBound
                return try usage.flows(of: .topic(name), in: days).filter { $0.day >= first }
            }
        }
        let flowsOfUser = Dictionary(grouping: flows, by: \.principal)
        return ends.map { link, user, owner, showsVolume, showsApplication, showsLocation in
            let flows = link.distance.isMultiple(of: 2) ? [] : outside.flows(over: link.edge)
            return SeenLink(
                link: link, userTenant: user, topicTenant: owner,
                traffic: showsVolume ? link.edge.traffic(in: flowsOfUser[link.edge.principal] ?? []) : nil,
                showsApplication: showsApplication,
                systems: flows.map { LineageSystem($0, at: link.edge.topic, showsLocation: showsLocation) })
        }
    }

    /// The graph ends at a topic that an application of the viewer's teams has used, and may not use any more.
    func graph(
        around topic: String, in environment: ClusterEnvironment, upstream: Int, downstream: Int,
        for viewer: LineageViewer, showsConsumer: @escaping @Sendable (String) -> Bool = { _ in true }
    ) async throws -> LineageGraph {
        let freed = try await freedNames()
        func walk(_ starts: [String: Timestamp], leadsOn: @escaping @Sendable (LineageEdge) -> Bool) async throws
            -> LineageGraph
        {
            try await self.walk(
                around: [topic], in: environment, upstream: upstream, downstream: downstream,
                linkCountMax: Self.linkCountMax, showsConsumer: showsConsumer, leadsOn: leadsOn,
                counting: { $0.since(freed, starts) })
        }
        // The first walk finds the topics, and the second leaves out what earlier topics of their names did.
        let edges = try await walk([:]) { _ in true }.links.map(\.edge)
        let accessible = try await store.read { rows in
            try Set(edges.filter { viewer.runs($0.principal) }.map(\.topic)).filter { name in
                try rows.find(OwnedTopic.self, OwnedTopic.id(environment.name, name))
                    .map { try viewer.hasAccess(to: $0, in: rows) } ?? true
            }
        }
        return try await walk(try await starts(ofTopics: Set(edges.map(\.topic)), in: environment)) {
            viewer.isPlatformAdmin || !viewer.runs($0.principal) || accessible.contains($0.topic)
        }
    }

    /// The one walk over the lineage. The first of `topics` stands for all of them, since their lineages overlap.
    ///
    /// - Parameter counting: The part of a contact that counts; nil if none does.
    func walk(
        around topics: [String], in environment: ClusterEnvironment, upstream: Int, downstream: Int, linkCountMax: Int,
        showsConsumer: @escaping @Sendable (String) -> Bool = { _ in true },
        leadsOn: @escaping @Sendable (LineageEdge) -> Bool = { _ in true },
        counting: @escaping @Sendable (Contact) -> Contact? = { $0 }
    ) async throws -> LineageGraph {
        let middle = topics.first ?? ""
        let storage = try await store.read { try $0.storageTopics(in: environment.name) }
        let outside = try await store.read { try connectors.ends(in: environment.name, of: $0) }
        let isImport: @Sendable (LineageEdge) -> Bool = { !outside.flows(over: $0).isEmpty }
        return try await environment.usage.read { usage in
            try LineageGraph(
                around: middle, upstream: upstream, downstream: downstream, linkCountMax: linkCountMax,
                showsConsumer: showsConsumer, isImport: isImport, leadsOn: leadsOn
            ) { node in
                switch node {
                case .topic(middle): try topics.flatMap { try usage.contacts(of: .topic($0)) }.compactMap(counting)
                case .topic(let name): try usage.contacts(of: .topic(name)).compactMap(counting)
                case .user(let name):
                    try usage.contacts(of: .principal(name)).filter { !storage.contains($0.topic) }.compactMap(counting)
                }
            }
        }
    }

    /// All contacts of an environment, without those of earlier topics and tenants of the same names.
    func contacts(with topics: [String: CompanyCatalogue.Topic], in environment: ClusterEnvironment) async throws
        -> [Contact]
    {
        let contacts = try await environment.usage.read { try $0.contacts(of: .all) }
        let freed = try await freedNames()
        // Finding a topic's start is slow, and only a contact from around its creation or before can precede it.
        let doubtful = contacts.filter { contact in
            guard let createdAt = topics[contact.topic]?.createdAt else { return false }
            let earliest = min(contact.writtenAt ?? Timestamp(.max), contact.readAt ?? Timestamp(.max))
            return earliest < createdAt.advanced(byMilliseconds: Self.lateReportMilliseconds)
        }
        let starts = try await starts(ofTopics: Set(doubtful.map(\.topic)), in: environment)
        return contacts.compactMap { freed.isEmpty && starts[$0.topic] == nil ? $0 : $0.since(freed, starts) }
    }

    /// For each freed name of a tenant, when the last reports of its former bearer have surely arrived.
    private func freedNames() async throws -> [String: Timestamp] {
        let names = try await store.read { try $0.page(FreedName.self, atMost: .max) }
        return Dictionary(names.map { ($0.id, $0.freedAt.advanced(byMilliseconds: Self.lateReportMilliseconds)) }) {
            $1
        }
    }
}

extension Contact {
    /// The contact without what happened while its user or its topic was of a tenant whose name has been freed since,
    /// or before its topic's time in `starts`.
    fileprivate func since(_ freed: [String: Timestamp], _ starts: [String: Timestamp]) -> Contact? {
        let tenants = [principal.tenantPrefix, NameClaim.tenant(ofTopic: topic) ?? ""]
        guard let start = (tenants.map { freed[$0] } + [starts[topic]]).compactMap(\.self).max() else { return self }
        var contact = self
        contact.writtenAt = writtenAt.flatMap { $0 >= start ? $0 : nil }
        contact.readAt = readAt.flatMap { $0 >= start ? $0 : nil }
        return contact.usedAt == nil ? nil : contact
    }
}

extension StoredRows {
    /// Lineage leaves these out: a worker does not pass the records that it reads on to its own storage.
    func storageTopics(in environment: String) throws -> Set<String> {
        let prefix = OwnedTopic.id(environment, "")
        let ids = try rows.ids(WorkerTopic.kind, where: .idBegins(with: prefix), in: .byID)
        return Set(ids.map { String($0.dropFirst(prefix.count)) })
    }

    /// The tenants that the account is a member of.
    package func tenantNames(of account: Account) throws -> Set<String> {
        Set(try memberships(of: account).map(\.tenant))
    }

    /// The names under which requests and readers belong to the account: its tenants, and its own `party`.
    func parties(of account: Account) throws -> Set<String> { try tenantNames(of: account).union([account.party]) }
}

extension String {
    /// What precedes the first dot of a name; empty if it has no dot.
    var tenantPrefix: String { contains(".") ? String(prefix { $0 != "." }) : "" }
}

extension LineageGraph.Node {
    /// What people are shown.
    package var name: String {
        switch self {
        case .topic(let name): name
        case .user(let name): name.isEmpty ? "(unknown)" : name
        }
    }
}
