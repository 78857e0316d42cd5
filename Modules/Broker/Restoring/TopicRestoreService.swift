// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Erasing
package import Metadata
internal import Primitives
internal import SchemaRegistry
internal import Settings
internal import Text
internal import WireProtocol

/// Gives the records of one restored topic their meaning: schemas, keys, erasures, and the ends of transactions.
package struct TopicRestoreService {
    package enum Origin {
        /// This cluster has deleted the topic, which had this name.
        case deleted(String, TierRetirement)
        case lost(cluster: String)
    }

    private let host: RestoreHost

    package init(_ host: RestoreHost) { self.host = host }

    package func plan(
        _ topic: RemoteTopic, from origin: Origin, _ request: Admin.TopicRestoreRequest
    ) async throws -> TopicRestorePlan {
        let metadata = await host.cluster.metadata()
        guard !metadata.image.isRestoring else { throw RPCError.unfinishedRestore }
        var inventory = TopicRestorePlan.Inventory(topic: topic, now: host.runtime.wallClock)
        (inventory.defaults, inventory.orderRoom) = (metadata.configs.defaults, OrderErasure.room(in: metadata.image))
        let archive = ErasureArchive(of: host.cluster)
        let own = try await archive.all()
        let missed: [ErasureOrder]
        switch origin {
        case .deleted(let name, let retirement):
            let configs = retirement.remains?.configs ?? [:]
            let returning = ReturningTopic(name, configs: configs, in: metadata.image, deletedAt: retirement.time)
            missed = returning.missed(among: own)
            inventory.topic.noteFormerName(name)
        case .lost(let cluster):
            let folder = try await SnapshotFolder(of: cluster, on: host)
            let lost = try await folder.lostCluster([.metadata, .credentials, .ends, .schemas, .keys])
            let tier = topic.folder.flatMap { lost.image.tier(inFolder: $0.id) }
            inventory.topic.knownEnds = tier?.topic.flatMap { lost.ends[$0] } ?? []
            let there = ReturningTopic(
                request.name, configs: topic.configs, in: lost.image, deletedAt: tier?.retirement?.time)
            let theirs = try await folder.erasures(of: lost)
            inventory.orders = try await folder.restoringSubjects(of: there.missed(among: theirs), in: lost)
            let finished = Set(theirs.filter { $0.progress.finishedAt != nil }.map(\.order.rootID))
            let links =
                metadata.image.links().filter { $0.sourceCluster == lost.id }.map(\.name)
                + lost.image.copies().filter { $0.cluster == host.cluster.broker.clusterID }.map(\.link)
            missed = ReturningTopic(request.name, configs: topic.configs, in: metadata.image).missed(
                among: own, settled: finished.subtracting(inventory.orders.map(\.rootID)), links: links,
                id: tier?.topic ?? tier?.retirement?.remains?.id)
            inventory.schemas =
                try await StateTopic(.schemas, in: metadata.image, on: host)?.schemaIDs().ids ?? SchemaIDs()
            inventory.keys = try await StateTopic(.encryptionKeys, in: metadata.image, on: host)?.keys() ?? KeyImage()
            let name = tier?.topic.flatMap { lost.image.topic($0)?.name } ?? tier?.retirement?.remains?.name
            inventory.formerCopies = lost.copies(ofTopicsNamed: name ?? request.name).filter {
                $0.cluster != host.cluster.broker.clusterID || metadata.image.topic(named: $0.name) != nil
            }
            inventory.lost = lost
        }
        inventory.orders += try await archive.restoringSubjects(of: missed)
        for place in inventory.orders.indices where inventory.orders[place].subjects != nil {
            inventory.orders[place] = inventory.orders[place].repeated(by: "a restore", host.runtime)
        }
        return TopicRestorePlan(inventory, request)
    }

    /// Does all that must precede the topic's creation.
    ///
    /// - Returns: The topic with the pointers to adopt.
    package func prepare(_ plan: TopicRestorePlan) async throws -> RemoteTopic {
        if !plan.erasures.isEmpty { _ = try await StateTopic(creating: .erasures, on: host) }
        if !plan.keys.isEmpty { try await writeKeys(of: plan) }
        if plan.reservation != nil || plan.schemaSource != nil { try await writeSchemas(of: plan) }
        return try await host.store.seal([plan.topic])[0]
    }

    /// The append fails if a key has been stored since the plan was made, so it overwrites none.
    private func writeKeys(of plan: TopicRestorePlan) async throws {
        var appender = StateTopic.Appender(
            to: try await StateTopic(creating: .encryptionKeys, on: host), at: plan.keysEnd)
        for key in plan.keys {
            let (name, value) = (SharedBytes(key.key.text), SharedBytes(key.value?.text ?? ""))
            try await appender.add(SavedRecord(timestamp: host.runtime.wallClock, key: name, value: value))
        }
        try await appender.flush()
    }

    /// The reservation comes first, so a schema that is registered meanwhile takes none of the ids.
    private func writeSchemas(of plan: TopicRestorePlan) async throws {
        let topic = try await StateTopic(creating: .schemas, on: host)
        let (ids, end) = try await topic.schemaIDs()
        guard ids.count == plan.schemaCount else {
            throw RPCError(.refused, "a schema was registered a moment ago", remedy: "Run the command again.")
        }
        var appender = StateTopic.Appender(to: topic, at: end)
        if let id = plan.reservation {
            try await appender.add(SchemaIDs.record(reserving: id, at: host.runtime.wallClock))
        }
        if let index = plan.schemaSource {
            try await SnapshotFolder(of: index.name.cluster, on: host).forEachEntry(of: .schemas, in: index) { entry in
                let record = try SavedRecord(decoding: entry)
                // After compaction the lost cluster's own reservation would replace the new one.
                if !SchemaIDs.isReservation(record) { try await appender.add(record) }
            }
        }
        try await appender.flush()
    }
}
