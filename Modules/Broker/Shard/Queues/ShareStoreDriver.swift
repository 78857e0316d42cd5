// SPDX-License-Identifier: Apache-2.0

internal import Groups
internal import Metadata
internal import NodeRuntime
package import Primitives
package import RecordBatch
internal import Settings
package import ShareGroups
package import WireProtocol

/// Drives the store of share state in one partition of `__consumer_offsets`, beside that partition's group coordinator.
typealias ShareStoreDriver = CoordinatorDriver<ShareStore>

extension ShareStore.Event: CoordinatorEvent {
    package typealias Request = ShareStore.Request
}

extension ShareStore: DrivenCoordinator {
    package var nextDeadline: Instant? { nil }

    /// Nothing in the store expires.
    package func holdExpiry(byMilliseconds hold: Int64) {}

    package mutating func step(_ event: Event, at now: Instant, wall: Timestamp, into effects: inout [Effect]) {
        step(event, into: &effects)
    }

    package mutating func replay(_ batch: Batch, on shard: BrokerShard) throws {
        guard !batch.header.isControl else { return }
        var records = try Records(batch, using: shard.codecs.storedDecompressor)
        // A batch has either share state alone or none.
        while let record = try records.next(), let key = record.key {
            if let decoded = try ShareRecord(key: key, value: record.value) {
                replay(decoded)
            } else if let decoded = try ShareCopyRecord(key: key, value: record.value) {
                replay(decoded)
            } else {
                return
            }
        }
    }

    package static func beginServing(_ driver: CoordinatorDriver<ShareStore>) {
        driver.step(.loaded)
        driver.forgetDeletedTopics()
    }

    package static func perform(_ effect: Effect, by driver: CoordinatorDriver<ShareStore>) {
        switch effect {
        case .reply(let token, let reply): driver.deliver(reply, to: token)
        case .append(let records, let copies, let ticket):
            let encoded = records.map { $0.encoded() } + copies.map { $0.encoded() }
            driver.shard.appendInternal(encoded, in: driver.partition) { [weak driver] failure in
                driver?.step(.appended(ticket, isDurable: failure == nil))
            }
        }
    }
}

extension ShareStoreDriver {
    /// If the log refuses the removals, the next coordinator finds the states again and repeats them.
    fileprivate func forgetDeletedTopics() {
        for (group, topics) in coordinator.topicsByGroup {
            let gone = topics.filter { shard.image.topic($0) == nil }
            if !gone.isEmpty { submit(.remove(group, topics: gone)) { _ in } }
        }
    }
}

// MARK: On the coordinator's shard

extension Queues {
    func makeStore(in partition: Partition) -> ShareStoreDriver {
        let store = ShareStore(epoch: partition.leaderEpoch, countMax: shard.node.settings[.sharePartitionCountMax])
        let driver = CoordinatorDriver(store, of: partition, on: shard)
        stores[partition.id.index] = driver
        return driver
    }

    /// Where a group stands in each partition that it has read. Empty unless this shard coordinates the group.
    package func progress(of group: ShareGroupID) -> [(partition: PartitionID, state: ShareState)] {
        let states = store(of: group)?.coordinator.states(of: group) ?? [:]
        return states.map { (partition: $0.key, state: $0.value) }.sorted { $0.partition < $1.partition }
    }

    /// Like `progress(of:)`, with what a link needs to know.
    package func standings(of group: ShareGroupID) -> [PartitionID: ShareStanding] {
        store(of: group)?.coordinator.standings(of: group) ?? [:]
    }

    /// Passes a request to the store of `group`, which this shard must coordinate.
    package func submit(
        _ request: ShareStore.Request, of group: ShareGroupID, reply: @escaping (ShareStore.Reply) -> Void
    ) {
        guard let store = store(of: group), store.isLoaded else { return reply(.failure(.unavailable)) }
        // Nothing would ever remove the state of a group or topic that does not exist.
        if case .open(let key, _, _) = request {
            // A node that stops still saves what members acknowledge, but its coordinators have forgotten their groups.
            guard !shard.isDraining else { return reply(.failure(.unavailable)) }
            let summary = shard.groups[store.partition.id.index]?.coordinator.summary(of: GroupID(group.rawValue))
            guard let summary, summary.type == .share, summary.state != .dead else {
                return reply(.failure(.groupNotFound))
            }
            guard shard.image.partition(key.partition) != nil else { return reply(.failure(.unavailable)) }
        }
        store.submit(request, reply: reply)
    }

    /// Removes the states of a group. The coordinator calls this before it appends the group's own tombstone, so a log
    /// that has that tombstone has these too.
    func remove(_ group: ShareGroupID) { submit(.remove(group, topics: nil), of: group) { _ in } }

    func forgetDeletedTopics() {
        for (_, store) in stores.sorted(by: { $0.key < $1.key }) where store.isLoaded { store.forgetDeletedTopics() }
    }

    private func store(of group: ShareGroupID) -> ShareStoreDriver? {
        shard.groups.coordinatorPartition(of: GroupID(group.rawValue)).flatMap { stores[$0.index] }
    }
}

// MARK: From a partition's leader

extension Queues {
    /// A little longer than the coordinator waits for its replicas.
    private static let shareStateMilliseconds: Int64 = 6_000

    /// Opens or saves the state of a share partition, on whichever broker coordinates its group.
    func keep(_ request: Replicas.KeepShareStateRequest, reply: @escaping (ShareStore.Reply) -> Void) {
        let id = shard.groups.coordinatorPartition(of: GroupID(request.group))
        guard let leader = id.flatMap(shard.image.partition)?.leader else { return reply(.failure(.unavailable)) }
        guard leader != shard.node.id else { return keepHere(request, reply: reply) }
        guard let peerCalls = shard.peerCalls, let endpoint = shard.image.broker(leader)?.rpc else {
            return reply(.failure(.unavailable))
        }
        peerCalls.call(
            leader, at: endpoint, Replicas.keepShareState, request, withinMilliseconds: Self.shareStateMilliseconds
        ) { reply((try? $0.get())?.reply ?? .failure(.unavailable)) }
    }

    private func keepHere(_ message: Replicas.KeepShareStateRequest, reply: @escaping (ShareStore.Reply) -> Void) {
        let group = ShareGroupID(message.group)
        let key = ShareKey(group, PartitionID(topic: message.topicID, index: message.partitionIndex))
        let request: ShareStore.Request
        if let state = try? ShareState(decoding: message.state) {
            request =
                message.lease == 0
                ? .open(key, message.leaderEpoch, initial: state)
                : .save(key, Lease(message.lease), revision: message.revision, state)
        } else if message.state.isEmpty, message.lease == 0 {
            request = .open(key, message.leaderEpoch, initial: nil)
        } else {
            shard.logger.error("another broker sends share state that this one cannot read", limitedBy: "share state")
            return reply(.failure(.unavailable))
        }
        guard let id = shard.groups.coordinatorPartition(of: GroupID(message.group)) else {
            return reply(.failure(.unavailable))
        }
        shard.ask(shard.shard(of: id), { $0.queues.submit(request, of: group, reply: $1) }, then: reply)
    }

    /// The coordinator's end of `Replicas.keepShareState`.
    package func serve(
        _ request: Replicas.KeepShareStateRequest, reply: @escaping (Replicas.KeepShareStateResponse) -> Void
    ) {
        keepHere(request) { reply(Replicas.KeepShareStateResponse($0)) }
    }
}

extension Replicas.KeepShareStateRequest {
    /// Without a lease it asks for an opening, and without a state too for one that creates nothing.
    init(_ key: ShareKey, _ state: ShareState?, in epoch: LeaderEpoch, lease: Lease = .none, revision: Int64 = 0) {
        self.init()
        (group, topicID, partitionIndex) = (key.group.rawValue, key.partition.topic, key.partition.index)
        (leaderEpoch, self.lease, self.revision) = (epoch, lease.rawValue, revision)
        self.state = state?.encoded() ?? .empty
    }
}

extension Replicas.KeepShareStateResponse {
    fileprivate init(_ reply: ShareStore.Reply) {
        self.init()
        switch reply {
        case .failure(let reason): refusal = reason.rawValue
        case .success(let stored?): (lease, state) = (stored.lease.rawValue, stored.state.encoded())
        case .success(nil): break
        }
    }

    fileprivate var reply: ShareStore.Reply {
        guard refusal == 0 else { return .failure(ShareRefusal(rawValue: refusal) ?? .unavailable) }
        guard lease != 0 else { return .success(nil) }
        guard let state = try? ShareState(decoding: state) else { return .failure(.unavailable) }
        var stored = StoredShare(state)
        stored.lease = Lease(lease)
        return .success(stored)
    }
}
