// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
package import ObjectStorage
package import Primitives
internal import Replication
internal import Synchronization
package import Tiering
internal import Transport

/// The object store of a broker. All its shards share this value.
package final class NodeStore: Sendable {
    /// The store's URL, for messages.
    package let location: String
    /// Whether the store is inside the data folder, so that the node need not wait for a lease.
    package let isPrivate: Bool
    let worker: any StoreWorker
    let relayCache = Mutex(RelayCache())
    fileprivate let health = Mutex(StoreHealth())
    fileprivate let access = Mutex(StoreAccess())

    package init(location: String, isPrivate: Bool = false, worker: any StoreWorker) {
        (self.location, self.isPrivate, self.worker) = (location, isPrivate, worker)
    }

    func publish(_ new: StoreAccess) { access.withLock { $0 = new } }
}

/// The object store as one shard uses it. `ObjectStore` says what each request means.
///
/// Each reply runs once, on the shard, in a later round. A request is tried once. The store's faults are logged here,
/// once for the whole broker, so a caller only has to pause and try again. A caller bounds the memory of its own bytes.
///
/// Every write and deletion of the broker passes here, and fails without a request unless the cluster has the lease.
package struct ShardStore {
    /// What the names of the objects of `myelin tier check` begin with. They are random, so a probe needs no lease, but
    /// it is refused where another cluster is the owner.
    package static let probePrefix = "checks/"

    let shard: BrokerShard
    let node: NodeStore

    package var location: String { node.location }
    /// The same on all shards; nil while the store works, or is not used. Reading it sends no request.
    package var outage: StoreOutage? { node.health.withLock { $0 }.outage(at: shard.wallClock) }

    package var access: StoreAccess { node.access.withLock { $0 } }
    /// It can change at any time, so a caller that has waited asks again.
    package var standing: StoreStanding { access.standing(at: shard.now) }

    /// Why the broker may not write, commit or free its disk at present; nil if it may.
    package var refusal: StoreRefusal? {
        let standing = standing
        return standing.mayWrite ? nil : standing == .reader ? .owned(by: owner) : .noLease
    }

    /// The cluster that the store's record names.
    package var owner: StoreRefusal.Owner {
        let id = access.sighting?.record?.clusterID
        return StoreRefusal.Owner(id: id, isSame: id == shard.node.clusterID)
    }

    /// Until then the cluster deletes nothing, because it may be a clone of the owner.
    package var graceEnd: Timestamp? {
        shard.image.storeGraceEnd(after: shard.node.clock.expiryTime(at: shard.machineTime))
    }
    var mayDelete: Bool { graceEnd == nil && access.mayDelete(at: shard.now) }

    /// Looks at the store's owner, or waits to become it. `standing` and `access` are current when this replies.
    package func pursue(_ intent: StoreIntent, reply: @escaping (Result<Void, StoreRefusal>) -> Void) {
        shard.ask(
            BrokerShard.controllerShard,
            { shard, reply in
                guard let driver = shard.duties?.leaseDriver(on: shard) else { return reply(.failure(.noLease)) }
                driver.request(intent, reply: reply)
            }, then: reply)
    }

    package func put(
        _ name: String, _ object: ChecksummedBytes, reply: @escaping (Result<Void, ObjectStoreFault>) -> Void
    ) {
        send(.put(name, object)) { reply($0.map { _ in }) }
    }

    /// - Parameter range: Nil for the whole object.
    package func get(
        _ name: String, _ range: Range<Int>? = nil, reply: @escaping (Result<SharedBytes, ObjectStoreFault>) -> Void
    ) {
        send(.get(name, range)) { reply($0.map(\.bytes)) }
    }

    package func list(
        _ prefix: String, after last: String?, reply: @escaping (Result<[StoredObject], ObjectStoreFault>) -> Void
    ) {
        send(.list(prefix: prefix, after: last)) { reply($0.map(\.objects)) }
    }

    func page(_ prefix: String, after last: String?, reply: @escaping (Result<ObjectPage, ObjectStoreFault>) -> Void) {
        send(.list(prefix: prefix, after: last)) { reply($0.map(\.page)) }
    }

    package func delete(_ name: String, reply: @escaping (Result<Void, ObjectStoreFault>) -> Void) {
        send(.delete(name)) { reply($0.map { _ in }) }
    }

    /// Runs `work` on another thread. It must do no I/O, and should take less than a tenth of a second.
    package func compute<Value: Sendable>(_ work: @escaping @Sendable () -> Value, reply: @escaping (Value) -> Void) {
        let carried = LoopConfined(reply, home: shard.index)
        node.worker.compute(work, for: shard.index) { shard, value in carried.value(on: shard)(value) }
    }

    func send(_ request: StoreRequest, reply: @escaping (StoreOutcome) -> Void) {
        guard let refusal = refusal(of: request) else { return transmit(request, reply: reply) }
        let fault = ObjectStoreFault(refusal == .noLease ? .away : .refused, "\(refusal)")
        shard.schedule(afterMilliseconds: 0) { reply(.failure(fault)) }
    }

    /// The one write that needs no lease, because it is how a cluster gets one.
    func putOwnerRecord(_ bytes: SharedBytes, reply: @escaping (StoreOutcome) -> Void) {
        transmit(.put(StoredObject.ownerName, [bytes]), reply: reply)
    }

    private func refusal(of request: StoreRequest) -> StoreRefusal? {
        switch request {
        case .get, .list, .oldVersions, .hazards: nil
        case .deleteVersion: mayDelete ? nil : refusal ?? .inGracePeriod
        case .delete where mayDelete: nil
        case .delete(let name) where !name.hasPrefix(Self.probePrefix): refusal ?? .inGracePeriod
        case .put(let name, _), .delete(let name):
            name.hasPrefix(Self.probePrefix) && standing == .waiting ? nil : refusal
        }
    }

    private func transmit(_ request: StoreRequest, reply: @escaping (StoreOutcome) -> Void) {
        let carried = LoopConfined(reply, home: shard.index)
        let (operation, uploadByteCount, begin) = (request.operation, request.uploadByteCount, shard.now)
        let charge = shard.usage?.transfers.charge(for: request)
        let healthEpoch = node.health.withLock { $0.epoch }
        node.worker.send(request, for: shard.index) { [node] shard, outcome in
            // A team does not pay for the retries during an outage.
            if let charge, case .success = outcome { shard.usage?.transfers.bill(charge.request, to: charge.topic) }
            if let operation {
                let fault: ObjectStoreFault? = if case .failure(let fault) = outcome { fault } else { nil }
                shard.metrics.tier.completed(
                    operation, fault: fault?.kind.rawValue,
                    byteCount: uploadByteCount + ((try? outcome.get().bytes.count) ?? 0),
                    afterNanoseconds: shard.now.nanoseconds - begin.nanoseconds)
                ShardStore(shard: shard, node: node).report(fault, of: operation, sentIn: healthEpoch)
            }
            carried.value(on: shard)(outcome)
        }
    }

    private func report(_ fault: ObjectStoreFault?, of operation: TierCounters.Operation, sentIn epoch: Int) {
        let now = shard.wallClock
        switch node.health.withLock({ $0.note(fault, of: operation, sentIn: epoch, at: now) }) {
        case .began(let fault):
            shard.logger.error(
                "the object store \(location) fails, so new records stay on the local disk: \(fault.sentence)",
                limitedBy: "store \(fault.kind)")
        case .ended(let outage):
            let seconds = max(0, now.rawValue - outage.since.rawValue) / 1_000
            shard.logger.notice(
                "the object store \(location) works again after \(seconds) s",
                limitedBy: "store no longer \(outage.fault.kind)")
        case nil: break
        }
    }
}
