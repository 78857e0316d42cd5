// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Metering
internal import Primitives
internal import Settings
internal import Tenancy
internal import Usage
internal import WireProtocol

/// Lists the places of a request in one environment.
struct PrivacyPlanner: SubjectService {
    let context: ServiceContext
    @Given var lineageService: LineageService
    let cluster: ClusterEnvironment

    private static let lettersSetting = OwnedTopic.deadLetterSetting
    private static let queueLettersSetting = TopicSetting.takesDeadLetters.name
    private static let contextSetting = TopicSetting.schemaContext.name
    private static let describedCountMax = 500

    func plan(_ request: PrivacyRequest) async throws {
        let status = try await cluster.admin.call(Admin.linkStatus, .init())
        let inventory = try await inventory(for: request, status)
        let own = inventory.places(of: request, in: cluster.name)
        let (heads, tables) = try await store.read { [name = cluster.name] rows in
            let heads = try request.environments.flatMap { try rows.lake.heads(in: $0) }.filter { $0.state != .dropped }
            let byTopic = Dictionary(heads.filter { $0.environment == name }.map { ($0.topic, $0) }) { $1 }
            return (
                heads,
                own.filter { !$0.isDeleted }.compactMap { topic in
                    byTopic[topic.topic].map { topic.place(ofTable: $0, in: request) }
                }
            )
        }
        let outside = OutsideMirrors(
            request: request, cluster: cluster, status: status, covered: clusters(of: request),
            tables: Set(heads.map(\.copyName)))
        let places = own + tables + (try await outside.places(besides: own, in: inventory))
        for start in stride(from: 0, to: places.count, by: PortalWorker.batchCount) {
            try await store.changeIfNeeded {
                try $0.privacy.add(places.dropFirst(start).prefix(PortalWorker.batchCount))
            }
        }
        try await store.change { try $0.privacy.endPlanning(of: request, in: cluster.name) }
    }

    /// Asks the cluster itself, because the catalogue may lag, and lacks the topics that operators have made.
    private func inventory(for request: PrivacyRequest, _ status: Admin.LinkStatusResponse) async throws
        -> PrivacyInventory
    {
        let summaries = try await cluster.admin.topicsWithoutSizes(includingInternal: true)
            .filter { InternalTopic(rawValue: $0.name) == nil }
        let settings = try await settings(of: summaries.map(\.name))
        var topics: [String: PrivacyInventory.Topic] = [:]
        for summary in summaries {
            topics[summary.name] = settings[summary.name].map { Self.topic(summary.name, id: summary.topicID, $0) }
        }
        // A copy that was made below metadata level 12 has no edge.
        for (name, settings) in settings.sorted(by: { $0.key < $1.key }) {
            if let letters = settings[Self.lettersSetting] {
                topics[letters]?.origins.append(name)
                topics[letters]?.holdsLetters = true
            }
            topics[UnmirroredTopic.name(of: name)]?.origins.append(name)
        }
        for (name, source) in sources(for: request, status) { topics[name]?.source = source }
        let deleted = try await cluster.tier.restorableTopics().map { topic in
            let settings = Dictionary(topic.configs.map { ($0.name, $0.value) }) { $1 }
            return Self.topic(topic.name, id: topic.folderID, settings)
        }
        var inventory = try await store.read { [topics] in
            try $0.completing(topics, deleted: deleted, in: cluster.name)
        }
        inventory.derived = try await derived(from: inventory.marked)
        return inventory
    }

    /// Leaves out a topic that was deleted meanwhile.
    private func settings(of topics: [String]) async throws -> [String: [String: String]] {
        let names = [
            Protection.classificationName, Protection.subjectName, CopyOrigin.settingName, Self.lettersSetting,
            Self.queueLettersSetting, Self.contextSetting,
        ]
        var settings: [String: [String: String]] = [:]
        for start in stride(from: 0, to: topics.count, by: Self.describedCountMax) {
            let resources = topics.dropFirst(start).prefix(Self.describedCountMax).map(Admin.ConfigResource.topic)
            for described in try await cluster.admin.describeConfigs(resources, names: names) {
                if described.error?.code == .notFound { continue }
                if let error = described.error { throw error }
                settings[described.resource.name] = Dictionary(described.entries.map { ($0.name, $0.value ?? "") }) {
                    $1
                }
            }
        }
        return settings
    }

    private static func topic(_ name: String, id: TopicID, _ settings: [String: String]) -> PrivacyInventory.Topic {
        var topic = PrivacyInventory.Topic(name, id: id)
        let (protection, origins) = (Protection(settings: settings), CopyOrigin.list(settings[CopyOrigin.settingName]))
        topic.field = protection.subject == .unnamed ? nil : protection.subject.description
        topic.isPersonal = protection.classification == .personal
        // A scan tells single dead letters by their headers, in any topic.
        topic.origins = origins.filter { $0 != .anyDeadLetters && $0.kind != .headers }.map(\.topic)
        topic.isDerived = origins.contains { $0.kind == .derived }
        topic.takesAnyLetters =
            origins.contains(.anyDeadLetters) || settings[queueLettersSetting]?.lowercased() == "true"
        topic.holdsLetters = topic.takesAnyLetters || origins.contains { $0.kind == .deadLetters }
        topic.schemaContext = settings[contextSetting].flatMap { ["", "default"].contains($0) ? nil : $0 }
        return topic
    }

    /// The request's environments, by the ids of their clusters. One that has never answered has no id.
    private func clusters(of request: PrivacyRequest) -> [String: ClusterEnvironment] {
        let all = environments.filter { request.environments.contains($0.name) }.map { ($0.health.info.clusterID, $0) }
        return Dictionary(all.filter { !$0.0.isEmpty }) { $1 }
    }

    /// The sources of the cluster's mirrors, by the mirror's name.
    private func sources(
        for request: PrivacyRequest, _ status: Admin.LinkStatusResponse
    ) -> [String: PrivacyInventory.Topic.Source] {
        let clusters = Dictionary(status.links.map { ($0.name, $0.sourceClusterID) }) { $1 }
        let known = self.clusters(of: request)
        return LinkSighting(status).mirrors.mapValues { mirror in
            known[clusters[mirror.link] ?? ""] != nil
                ? .reachable : .foreign("'\(mirror.sourceTopic)' at the source of link '\(mirror.link)'")
        }
    }

    /// The topics that applications write which were seen reading these, and so on.
    private func derived(from topics: [String]) async throws -> Set<String> {
        // What an application has made of an earlier topic of a name counts too.
        let graph = try await lineageService.walk(
            around: topics, in: cluster, upstream: 0, downstream: .max / 2, linkCountMax: .max)
        return Set(graph.links.filter { $0.edge.direction == .write }.map(\.edge.topic))
    }
}

extension StoredRows {
    /// Adds what the rows know and the cluster may lack, as after it has refused a classification.
    fileprivate func completing(
        _ found: [String: PrivacyInventory.Topic], deleted: [PrivacyInventory.Topic], in environment: String
    ) throws -> PrivacyInventory {
        var topics = found
        for topic in try all(OwnedTopic.self, where: "classification", is: OwnedTopic.Classification.personal.rawValue)
        where topic.environment == environment {
            topics[topic.name]?.isPersonal = true
        }
        for retirement in try all(Retirement.self, where: "environment", is: environment) {
            guard var archive = topics[retirement.archive] else { continue }
            let former = Protection(settings: retirement.entry?.settings ?? [:]).subject
            archive.origins.append(retirement.topic)
            archive.formerField = former == .unnamed ? nil : former.description
            archive.isPersonal = archive.isPersonal || retirement.entry?.classification == .personal
            topics[archive.name] = archive
        }
        var inventory = PrivacyInventory()
        inventory.topics = topics.values.sorted { $0.name < $1.name }
        inventory.deleted = try deleted.map { topic in
            var topic = topic
            let entry = try find(DeletedTopic.self, DeletedTopic.id(environment, topic.id))?.entry
            topic.isPersonal = topic.isPersonal || entry?.classification == .personal
            return topic
        }
        return inventory
    }
}
