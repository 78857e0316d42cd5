// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Replication
internal import Settings
internal import WireProtocol

/// Collects the batches of all shards into relay objects, uploads them, and has their readers load them.
///
/// It runs on the controller's shard, so that the store's requests grow with neither partitions nor shards.
final class RelayShipper {
    typealias Reply = (RelayReceipt?) -> Void

    struct Parcel: Sendable {
        let batch: SharedBytes
        let topic: TopicID
        let readers: [NodeID]
        /// When the batch was handed over. The age of an object counts from its oldest batch.
        let time: Timestamp
    }

    /// An object that is being filled, or is under way.
    private final class Flight {
        var shipment = RelayShipment<Reply>()
        var time = Timestamp(.max)
        /// The topics share the cost of the requests.
        var shares: [(topic: TopicID, byteCount: Int)] = []
        let deadline: Instant

        init(deadline: Instant) { self.deadline = deadline }
    }

    /// An object that is ready for its upload.
    private struct Sealed: Sendable {
        let encrypted: ChecksummedBytes
        let secret: RelaySecret
        /// Empty unless this broker is among the readers.
        let content: SharedBytes

        init(_ parts: [SharedBytes], keepsContent: Bool) {
            let whole = SharedBytes(joining: parts)
            let result = RelaySecret.encrypt(whole)
            encrypted = [result.object]
            secret = result.secret
            content = keepsContent ? whole : SharedBytes.empty
        }

        var heldByteCount: Int { encrypted.count + content.count }
    }

    private struct Reader {
        var breaker: RelayBreaker
        var lastFailure = ""
    }

    /// A larger object would save few requests, and take too long over one connection.
    private static let objectByteCountMax = 8 << 20
    /// This bounds the work of the round that hands out an object's receipts.
    private static let waiterCountMax = 8_192
    /// The pause after a failed attempt to get the store's lease.
    private static let leasePauseMilliseconds: Int64 = 5_000

    let detours: RelayDetours
    private unowned let shard: BrokerShard
    private let uploads: HedgedRequests
    private let lingerMilliseconds: Int64
    private let bufferByteCount: Int
    private var filling: Flight?
    /// The linger counts from the previous object. That bounds the requests just as well as counting from the first
    /// batch, and a producer that has waited for its answers does not wait for a whole linger on top.
    private var lingerEnd = Instant(nanoseconds: .min)
    private let newReader: Reader
    private var readers: [NodeID: Reader] = [:]
    /// Of the sealed objects whose upload has not ended, even if their batches have stopped waiting.
    private var uploadingByteCount = 0
    private var nextLeaseAttempt = Instant(nanoseconds: .min)

    init(shard: BrokerShard) {
        self.shard = shard
        detours = RelayDetours(shard: shard)
        newReader = Reader(breaker: RelayBreaker(restMillisecondsMin: shard.limits.relayRestMillisecondsMin))
        uploads = HedgedRequests(shard: shard)
        let settings = shard.node.settings
        lingerMilliseconds = min(Int64(settings[.relayLingerMilliseconds]), shard.relay.timeoutMilliseconds / 2)
        bufferByteCount = settings[.relayBufferBytes]
    }

    /// Makes a cluster that has not used its store so far the owner. From then on the `LeaseDriver` runs by itself.
    func seekLease() {
        guard shard.image.storeOwnership == nil, nextLeaseAttempt <= shard.now, shard.relay.isAvailable else { return }
        nextLeaseAttempt = .distantFuture
        // A refusal becomes the reason of the next batch's detour.
        shard.store?.pursue(.use) { [self] _ in
            nextLeaseAttempt = shard.now.advanced(byMilliseconds: Self.leasePauseMilliseconds)
        }
    }

    // MARK: Filling

    func ship(_ parcel: Parcel, reply: @escaping Reply) {
        if let obstacle {
            detours.note(obstacle)
            seekLease()
            return reply(nil)
        }
        let now = shard.now
        var awaited: [NodeID] = []
        var addressed: [NodeID] = []
        for id in parcel.readers {
            let reader = readers[id] ?? newReader
            let state = reader.breaker.state(at: now)
            if state == .closed { awaited.append(id) } else { detours.note(reader.lastFailure) }
            if state != .open { addressed.append(id) }
        }
        // An object that only this broker loads saves nothing, because the leader then needs the bytes.
        let own = shard.node.id
        let waits = awaited.contains { $0 != own }
        if addressed.contains(where: { $0 != own }) {
            add(parcel, for: addressed, wait: waits ? (reply, awaited) : nil)
        }
        if !waits { reply(nil) }
    }

    /// Why nothing can be uploaded now.
    private var obstacle: String? {
        guard let store = shard.store else { return "this broker has no myelin.store.url" }
        if let refusal = store.refusal { return refusal.description }
        return uploadingByteCount < bufferByteCount / 2
            ? nil : "unfinished uploads have filled their half of myelin.replication.store.buffer.bytes"
    }

    private func add(_ parcel: Parcel, for readers: [NodeID], wait: (waiter: Reply, readers: [NodeID])?) {
        let flight = filling ?? beginFlight()
        flight.shipment.add(parcel.batch, for: readers, wait: wait)
        flight.time = min(flight.time, parcel.time)
        flight.shares.append((parcel.topic, parcel.batch.count))
        // A reader's cache must have room for the objects of several brokers.
        let isFull = flight.shipment.byteCount >= min(Self.objectByteCountMax, bufferByteCount / 16)
        if isFull || flight.shipment.waiterCount >= Self.waiterCountMax { seal(flight) }
    }

    private func beginFlight() -> Flight {
        let timeout = shard.relay.timeoutMilliseconds
        let flight = Flight(deadline: shard.now.advanced(byMilliseconds: timeout))
        filling = flight
        // The requests that a producer sends together should share an object.
        let burstEnd = shard.now.advanced(byMilliseconds: lingerMilliseconds / 5)
        shard.schedule(at: max(lingerEnd, burstEnd)) { [self] in seal(flight) }
        shard.schedule(at: flight.deadline) { [self] in
            for reader in flight.shipment.pendingReaders {
                settle(reader, of: flight, failure: "an object has not reached broker \(reader) within \(timeout) ms")
            }
        }
        return flight
    }

    // MARK: Uploading

    private func seal(_ flight: Flight) {
        guard filling === flight, let store = shard.store else { return }
        filling = nil
        lingerEnd = shard.now.advanced(byMilliseconds: lingerMilliseconds)
        let parts = flight.shipment.seal()
        uploadingByteCount += flight.shipment.byteCount
        let isReader = flight.shipment.pendingReaders.contains(shard.node.id)
        store.compute({ Sealed(parts, keepsContent: isReader) }) { [self] object in
            uploadingByteCount -= flight.shipment.byteCount
            if shard.now < flight.deadline { upload(object, of: flight, to: store) }
        }
    }

    private func upload(_ object: Sealed, of flight: Flight, to store: ShardStore) {
        uploads.send(until: flight.deadline) { [self] done in
            // Each attempt has its own name, because the store's names are written once.
            let key = shard.entropy.next() ^ shard.node.incarnation.low
            let name = RelayObjectName(time: flight.time, broker: shard.node.id, key: key)
            shard.usage?.transfers.shared(.write, by: flight.shares)
            uploadingByteCount += object.heldByteCount
            store.put(name.path, object.encrypted) { [self] result in
                uploadingByteCount -= object.heldByteCount
                done(result.map { name })
            }
        } reply: { [self] (result: Result<RelayObjectName, ObjectStoreFault>) in
            switch result {
            case .success(let name):
                shard.relay.counters.objectCount += 1
                flight.shipment.uploaded(as: name.key)
                for reader in flight.shipment.pendingReaders { announce(object, as: name, of: flight, to: reader) }
            case .failure(let fault):
                for reader in flight.shipment.pendingReaders { settle(reader, of: flight, failure: fault.reason) }
            }
        }
    }

    // MARK: Delivering

    private func announce(_ object: Sealed, as name: RelayObjectName, of flight: Flight, to reader: NodeID) {
        guard reader != shard.node.id else {
            shard.relay.loader.keep(object.content, as: name.key)
            return settle(reader, of: flight, failure: nil)
        }
        guard let endpoint = shard.image.broker(reader)?.rpc, let calls = shard.peerCalls else {
            return settle(reader, of: flight, failure: "broker \(reader) cannot be reached")
        }
        var request = Replicas.LoadRelayObjectRequest()
        request.path = name.path
        request.byteCount = Int32(object.encrypted.count)
        request.secret = object.secret.bytes
        shard.usage?.transfers.shared(.read, by: flight.shares)
        calls.call(
            reader, at: endpoint, Replicas.loadRelayObject, request, withinMilliseconds: shard.relay.timeoutMilliseconds
        ) { [self] result in
            let failure: String? =
                switch result {
                case .success(let response): response.failure
                case .failure(let error): error.message
                }
            settle(reader, of: flight, failure: failure.map { "broker \(reader) has not loaded an object: \($0)" })
        }
    }

    private func settle(_ reader: NodeID, of flight: Flight, failure: String?) {
        guard flight.shipment.pendingReaders.contains(reader) else { return }
        readers[reader, default: newReader].breaker.note(hasArrived: failure == nil, at: shard.now)
        if let failure { readers[reader]?.lastFailure = failure }
        if failure == nil, reader != shard.node.id { detours.noteDelivery() }
        for (reply, receipt) in flight.shipment.settle(reader, hasLoaded: failure == nil) { reply(receipt) }
    }
}
