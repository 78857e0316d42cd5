// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import Erasing
internal import Metadata
internal import NodeRuntime
internal import ObjectStorage
internal import Primitives
internal import RecordPrivacy
internal import Restoring
internal import SchemaRegistry
internal import Shard
internal import StorageEngine
internal import Transport
internal import WireProtocol

/// The shards of a broker, as its `Eraser` sees them.
struct ShardErasure: ErasureHost {
    let shards: ShardSet
    let broker: LocalBroker
    let restores: RestoreHost
    let peers: PeerBrokers

    func saveOrders() async -> String? { await restores.saveErasures() }

    func watchErasures(_ wake: @escaping @Sendable () -> Void) async {
        try? await ask { shard, reply in
            shard.duties?.erasuresAreOpen = wake
            reply(shard.image.hasOpenErasures ? wake() : ())
        }
    }

    func currentImage() async throws -> MetadataImage { try await ask { $1($0.image) } }

    func report(_ fact: ReportErasure.Fact, about id: String) async throws -> Bool {
        try await ask { shard, reply in shard.command(ReportErasure(id, fact)) { reply((try? $0.get()) != nil) } }
    }

    func passes(of order: ErasureOrder) async throws -> [TopicID: any ErasurePass]? {
        let (cleaner, image, registry) = try await ask { $1(($0.duties?.cleanerWorker, $0.image, $0.node.registry)) }
        guard let worker = cleaner else { return nil }
        // Another broker may have registered a schema that this one has yet to read.
        var isCurrent = true
        if order.subjects?.decodes == true { isCurrent = (try? await registry.port?.latestImage()) != nil }
        return order.scopes.reduce(into: [:]) { passes, scope in
            passes[scope.id] = order.rule(for: scope, in: image, registry, isCurrent: isCurrent).map {
                Pass(
                    host: self, scope: scope, cutoff: order.cutoff, rule: $0,
                    witness: ErasureWitness(of: order.id, in: scope),
                    isPassedOn: order.id != order.rootID, worker: worker)
            }
        }
    }

    func topicsWithSchemasThatNameSubjects(of order: ErasureOrder) async throws -> [String]? {
        let (image, slot) = try await ask { $1(($0.image, $0.node.registry)) }
        guard let subjects = order.subjects, let port = slot.port else { return [] }
        guard let registry = try? await port.latestImage() else { return nil }
        let search = SchemaNameSearch(for: subjects, in: registry)
        return try? await search.matches(among: order.scopes.map { SchemaScope($0.name, in: image) })
    }

    func objectStore() async throws -> (any ObjectStore)? {
        // It fails only when the shards have stopped.
        do { return try await shards.objectStore() } catch { throw CancellationError() }
    }

    func hasSeenRelay() async throws -> Bool { try await ask { $1($0.duties?.hasSeenRelay ?? false) } }

    func awaitStoreLease() async throws -> String? {
        try await ask { shard, reply in
            guard let store = shard.store else { return reply("it has no object store") }
            store.pursue(.use) { result in
                if case .failure(let refusal) = result { return reply("\(refusal)") }
                reply(store.graceEnd == nil ? nil : "\(StoreRefusal.inGracePeriod)")
            }
        }
    }

    func renewJournals() async throws -> String? {
        let faults: [String?] = try await ask { $0.askAll({ $0.eraser.renewJournal(reply: $1) }, then: $1) }
        return faults.lazy.compactMap(\.self).first
    }

    func archive(_ id: String, as document: String) async throws -> Bool {
        try await ask { $0.eraser.archiveErasure(id, as: document, reply: $1) }
    }

    func announce(_ notice: String, _ event: AuditEvent) async throws {
        try await ask { shard, reply in
            shard.logger.notice(notice)
            shard.audit(event) { reply(()) }
        }
    }

    func warn(_ message: String, limitedBy key: String) async throws {
        try await ask { $1($0.logger.warning(message, limitedBy: key)) }
    }

    /// Asks the controller's shard. A cancelled task does not wait for the answer.
    fileprivate func ask<Answer: Sendable>(
        _ question: @escaping @Sendable (BrokerShard, @escaping (Answer) -> Void) -> Void
    ) async throws -> Answer {
        try Task.checkCancellation()
        let (answers, sink) = AsyncStream.makeStream(of: Answer.self)
        let index = BrokerShard.controllerShard
        shards.loops[index].execute { [shards] in question(shards[index]) { sink.yield($0) } }
        for await answer in answers { return answer }
        throw CancellationError()
    }
}

extension ShardErasure: FolderHost {
    func passedErasures() async throws -> PassedErasures? { try await ask { $1($0.erasureHold.passed) } }

    func withhold(forgotten: Set<TopicID>, unchecked: Set<TopicID>) async throws {
        try await ask { shard, reply in
            shard.askAll({ $1($0.erasureHold.withhold(forgotten: forgotten, unchecked: unchecked)) }) { (_: [Void]) in
                reply(())
            }
        }
    }

    func isVouchedFor() async throws -> Bool {
        let image = try await currentImage()
        guard broker.isRegistered(in: image), let own = image.broker(broker.id) else { return false }
        let others = image.brokers().filter { $0.id != broker.id && !$0.isFenced }.map(\.id)
        let request = Admin.ErasureVouchRequest.with {
            ($0.broker, $0.incarnation) = (broker.id, "\(own.incarnation)")
        }
        let answers = await peers.askEach(others, in: image, Admin.erasureVouch) { _ in request }
        return answers.values.contains { (try? $0.get().vouches) == true }
    }

    func noteDroppedOrdersPlaced() async throws {
        try await ask { shard, reply in
            shard.askAll({ $1($0.erasureHold.noteDroppedOrdersPlaced(on: $0)) }) { (_: [Void]) in reply(()) }
        }
    }
}

private struct Pass: ErasurePass {
    let host: ShardErasure
    let scope: ErasureScope
    let cutoff: Timestamp
    let rule: ErasureRule
    let witness: ErasureWitness
    /// Whether the order has the ends of another one, which a mirror may not have reached.
    let isPassedOn: Bool
    let worker: any CompactionWorker

    func reasonToWait(for id: PartitionID) async throws -> String? {
        try await ask(about: id) { $2($0.eraser.reasonToWait(for: id, before: $1.end, isSourcesEnd: isPassedOn)) }
    }

    func eraseReplica(of id: PartitionID) async throws -> ErasureAttempt {
        ErasureAttempt(try await ask(about: id) { $0.eraser.eraseReplica(id, $1, witness, with: worker, reply: $2) })
    }

    func eraseTier(of id: PartitionID) async throws -> ErasureAttempt {
        ErasureAttempt(try await ask(about: id) { $0.eraser.eraseTier(id, $1, witness, reply: $2) })
    }

    func awaitReplacedPieces(of id: PartitionID) async throws -> String? {
        try await ask(about: id) { $0.eraser.awaitReplacedPieces(of: id, before: $1.end, reply: $2) }
    }

    func eraseStrays() async throws -> ErasureAttempt? {
        let outcome = try await host.ask {
            $0.eraser.eraseStrays(ofTopic: scope.name, rule, witness, with: worker, reply: $1)
        }
        return outcome.map(ErasureAttempt.init)
    }

    /// Asks the partition's shard, with the rule that ends where the order does.
    private func ask<Answer: Sendable>(
        about id: PartitionID,
        _ question: @escaping @Sendable (BrokerShard, ErasureRule, @escaping (Answer) -> Void) -> Void
    ) async throws -> Answer {
        let ending = rule.limited(to: id.index, of: scope, cutoff: cutoff)
        return try await host.ask { shard, reply in
            shard.ask(shard.shard(of: id), { question($0, ending, $1) }, then: reply)
        }
    }
}

extension ErasureAttempt {
    fileprivate init(_ outcome: ErasureOutcome) {
        self.init(
            erasedCount: outcome.erasedCount, scannedCount: outcome.scannedCount, unreadCount: outcome.unreadCount,
            obstacle: outcome.obstacle)
    }
}
