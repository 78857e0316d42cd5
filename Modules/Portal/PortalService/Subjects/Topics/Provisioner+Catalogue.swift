// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Governance
internal import OrderedCollections
internal import Primitives
internal import Tenancy
internal import WireProtocol

extension Provisioner {
    /// Adds a topic that was made without the portal to the catalogue. Otherwise the worker adds it within seconds.
    func catalog(_ name: String, in environment: ClusterEnvironment) async throws {
        // If the cluster does not answer, the caller finds no row and says so.
        if try await !isCatalogued(name, in: environment) { try? await refresh([name], in: environment) }
    }

    /// Like `catalog`, and also notices that a topic was deleted or replaced. If the cluster does not answer, the
    /// caller goes on with the row as it is, which is safe because rules are bound to the topic's id.
    package func lookAgain(at name: String, in environment: ClusterEnvironment) async throws {
        guard try await isCatalogued(name, in: environment) else { return try await catalog(name, in: environment) }
        try? await environment.within(.topicNews) { try await refresh([name], in: environment) }
    }

    package func isCatalogued(_ name: String, in environment: ClusterEnvironment) async throws -> Bool {
        try await store.read { try $0.find(OwnedTopic.self, OwnedTopic.id(environment.name, name)) != nil }
    }

    /// Brings the catalogue up to date with what the cluster has under these names.
    package func refresh(_ topics: [String], in environment: ClusterEnvironment) async throws {
        var names = Set(topics).filter { !TopicNamespace.isPlatform($0) }.sorted()[...]
        while !names.isEmpty {
            let batch = Array(names.prefix(PortalWorker.batchCount))
            names = names.dropFirst(batch.count)
            let seen = try await store.read { rows in
                try batch.map { try rows.find(OwnedTopic.self, OwnedTopic.id(environment.name, $0)) }
            }
            let sightings = try await environment.topics.tracing(environment.topics.sightings(of: batch), to: seen)
            let takeover = environment.name == environments[0].name ? store.standing.takeover : nil
            let note: ChangeTerms.Decision<Void> = { draft in
                for (name, topic) in zip(batch, seen) {
                    try draft.catalogue.note(
                        sightings[name], of: name, in: environment.name, seen: topic, takeover: takeover)
                }
            }
            // Mostly nothing has changed, which a read finds out without waiting for the turn to write.
            let isCurrent = try await store.read { rows in
                var draft = Draft(rows, at: rows.now)
                try note(&draft)
                return draft.changes.isEmpty
            }
            if !isCurrent { try await store.change(note) }
        }
    }
}

extension ClusterTopics {
    /// Those of the topics that exist, by name.
    ///
    /// The dry run of an empty change is answered by the controller. A broker may lag, and a topic that it has not
    /// heard of must not lose its grants.
    func sightings(of topics: [String]) async throws -> [String: TopicSighting] {
        var sightings: [String: TopicSighting] = [:]
        let askedAt = clock.uptime
        let outcomes = try await admin.alterTopics(topics.map { name in .with { $0.name = name } }, validateOnly: true)
        RequestScope.current?.note(outcomes, in: cluster, askedAt: askedAt)
        for outcome in outcomes where outcome.error?.code != .notFound {
            let settings = Dictionary(outcome.configs)
            sightings[outcome.name] = TopicSighting(
                id: try outcome.checked().topicID, owner: settings["myelin.owner"], settings: settings)
        }
        return sightings
    }

    /// Adds the source's id to the sightings of mirrors whose rows stand for another topic.
    fileprivate func tracing(
        _ sightings: [String: TopicSighting], to rows: [OwnedTopic?]
    ) async throws -> [String: TopicSighting] {
        let replaced = rows.compactMap(\.self).filter { row in
            row.topicID != nil && sightings[row.name].map { $0.id != row.topicID } ?? false
        }
        guard !replaced.isEmpty else { return sightings }
        var sightings = sightings
        for topic in try await admin.describeTopics(replaced.map(\.name))
        where topic.topicID == sightings[topic.name]?.id {
            sightings[topic.name]?.sourceID = topic.mirror?.sourceTopicID
        }
        return sightings
    }
}
