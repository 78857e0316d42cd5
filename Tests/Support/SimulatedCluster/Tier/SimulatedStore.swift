// SPDX-License-Identifier: Apache-2.0

import ObjectStorage
package import Primitives
package import Shard

/// The object store of a run. Requests overtake each other, and take effect also if their broker has ended meanwhile.
package final class SimulatedStore {
    private static let deadline = Nanoseconds.seconds(2)
    /// Short pages, so that listings need several.
    private static let pageCount = 20

    private let world: World
    private let disturbedLatency: Nanoseconds
    package private(set) var objects: [String: SharedBytes] = [:]
    /// Whether the store keeps what is deleted or overwritten, as a bucket with versioning does.
    package var keepsVersions = false
    /// While this is true, the store refuses to delete a version, as under an object lock.
    package var locksVersions = false
    /// By the name of their object, the oldest first. A delete marker has no bytes.
    package private(set) var oldVersions: [String: [(id: String, bytes: SharedBytes?)]] = [:]
    private var versionCount = 0
    /// PUTs and DELETEs that have yet to take effect.
    private(set) var lateWriteCount = 0
    private var outage = (until: Nanoseconds(0), kind: ObjectStoreFault.Kind.away)
    private var slowness = (until: Nanoseconds(0), span: Nanoseconds(0))
    /// While this is true, every request fails at once.
    package var isAway = false
    /// Called before each PUT or DELETE takes effect; a DELETE has no bytes.
    package var willWrite: (_ name: String, _ bytes: SharedBytes?) -> Void = { _, _ in }

    package init(world: World, isFast: Bool = false) {
        self.world = world
        disturbedLatency = .milliseconds(isFast ? 1 : world.streams.store.pick([1, 10, 40]))
    }

    /// A slow store would need most of the time for recovery to compact hundreds of tiny pieces.
    private var latency: Nanoseconds { world.isDisturbed ? disturbedLatency : .milliseconds(1) }

    package func beginOutage() {
        let span = world.streams.store.span(.milliseconds(100), world.options.faultInterval / 3)
        outage = (world.now + span, world.streams.store.pick([.away, .slow, .full, .refused]))
        world.note("store fails", nil, span / .milliseconds(1))
    }

    package func delayRelayRequests(byUpTo span: Nanoseconds, for duration: Nanoseconds) {
        slowness = (world.now + duration, span)
        world.note("store is slow", nil, span / .milliseconds(1))
    }

    /// Loses an object, or changes one of its bits for good.
    func spoil(_ name: String) {
        guard let object = objects.removeValue(forKey: name), world.streams.store.chance(1, in: 2) else { return }
        objects[name] = flippingBit(of: object)
    }

    package func send(_ request: StoreRequest, reply: @escaping (StoreOutcome) -> Void) {
        world.after(world.streams.store.tailed(latency) + holdup(of: request)) { [self] in
            var (outcome, delay) = (StoreOutcome.failure(ObjectStoreFault(.slow, "no answer")), Self.deadline)
            if isAway {
                (outcome, delay) = (.failure(ObjectStoreFault(.away, "the store is away")), 0)
            } else if isFailing(request) {
                outcome = .failure(ObjectStoreFault(outage.kind, "an outage"))
                if outage.kind != .slow { delay = 0 }
            } else if request.isWrite, strikes(.storeLateWrite) {
                performLate(request)
            } else if strikes(.storeLostAnswer) {
                _ = perform(request)
            } else {
                (outcome, delay) = (perform(request), world.streams.store.tailed(latency))
            }
            world.after(delay) { reply(outcome) }
        }
    }

    /// The lease's requests stay fast, because without a lease no batch would wait for the store.
    private func holdup(of request: StoreRequest) -> Nanoseconds {
        guard world.isDisturbed, world.now < slowness.until, request.isOfRelay else { return 0 }
        return world.streams.store.span(0, slowness.span)
    }

    private func isFailing(_ request: StoreRequest) -> Bool {
        guard world.isDisturbed, world.now < outage.until else { return false }
        if case .put = request { return true }
        return outage.kind != .full
    }

    private func strikes(_ fault: Fault) -> Bool {
        guard world.has(fault), world.streams.store.chance(1, in: fault == .storeBitFlip ? 15 : 40) else {
            return false
        }
        world.tally[fault] += 1
        return true
    }

    private func performLate(_ request: StoreRequest) {
        lateWriteCount += 1
        world.after(Self.deadline + world.streams.store.span(0, .seconds(6))) { [self] in
            lateWriteCount -= 1
            _ = perform(request)
        }
    }

    private func perform(_ request: StoreRequest) -> StoreOutcome {
        switch request {
        case .put(let name, let object): write(SharedBytes(joining: object.parts), as: name)
        case .delete(let name): write(nil, as: name)
        case .get(let name, let range): get(name, range)
        case .list(let prefix, let last): .success(list(prefix, after: last ?? ""))
        case .oldVersions(let prefix, let last): .success(StoreAnswer(versions: versions(prefix, after: last ?? "")))
        case .deleteVersion(let version): delete(version)
        case .hazards: .success(StoreAnswer())
        }
    }

    private func write(_ bytes: SharedBytes?, as name: String) -> StoreOutcome {
        willWrite(name, bytes)
        if keepsVersions {
            if let replaced = objects[name] { keep(replaced, of: name) }
            if bytes == nil { keep(nil, of: name) }
        }
        objects[name] = bytes
        return .success(StoreAnswer())
    }

    private func keep(_ bytes: SharedBytes?, of name: String) {
        versionCount += 1
        oldVersions[name, default: []].append(("v\(versionCount)", bytes))
    }

    private func versions(_ prefix: String, after last: String) -> VersionPage {
        let names = oldVersions.keys.filter { $0.utf8.starts(with: prefix.utf8) && $0 > last }.sorted()
        let page = names.prefix(Self.pageCount)
        let versions = page.flatMap { name in
            oldVersions[name, default: []].map { ObjectVersion(name: name, id: $0.id, isMarker: $0.bytes == nil) }
        }
        return .versions(versions, last: page.count < names.count ? page.last : nil)
    }

    private func delete(_ version: ObjectVersion) -> StoreOutcome {
        guard version.isMarker || !locksVersions else {
            return .failure(ObjectStoreFault(.refused, "the version is locked"))
        }
        var rest = oldVersions[version.name, default: []].filter { $0.id != version.id }
        // An object comes back when the marker above its latest version goes.
        if objects[version.name] == nil, let uncovered = rest.last?.bytes {
            objects[version.name] = uncovered
            rest.removeLast()
        }
        oldVersions[version.name] = rest.isEmpty ? nil : rest
        return .success(StoreAnswer())
    }

    private func get(_ name: String, _ range: Range<Int>?) -> StoreOutcome {
        guard let object = objects[name], range?.upperBound ?? 0 <= object.count else {
            return .failure(ObjectStoreFault(.missing, "\(name) does not exist"))
        }
        let bytes = range.map { object.slice(from: $0.lowerBound, count: $0.count) } ?? object
        guard !bytes.isEmpty, strikes(.storeBitFlip) else { return .success(StoreAnswer(bytes: bytes)) }
        return .success(StoreAnswer(bytes: flippingBit(of: bytes)))
    }

    private func flippingBit(of bytes: SharedBytes) -> SharedBytes {
        var flipped = bytes.array
        flipped[world.streams.store.index(below: flipped.count)] ^= 1 << world.streams.store.index(below: 8)
        return SharedBytes(flipped)
    }

    private func list(_ prefix: String, after last: String) -> StoreAnswer {
        let names = objects.keys.filter { $0.utf8.starts(with: prefix.utf8) && $0 > last }.sorted()
        let page = names.prefix(Self.pageCount).map { StoredObject(name: $0, byteCount: objects[$0]?.count ?? 0) }
        return StoreAnswer(objects: page, isLastPage: page.count == names.count)
    }
}

extension StoreRequest {
    fileprivate var isOfRelay: Bool {
        switch self {
        case .put(let name, _), .get(let name, _): name.hasPrefix(StoredObject.relayPrefix)
        case .delete, .deleteVersion, .list, .oldVersions, .hazards: false
        }
    }

    fileprivate var isWrite: Bool {
        switch self {
        case .put, .delete, .deleteVersion: true
        case .get, .list, .oldVersions, .hazards: false
        }
    }
}

/// Stands in for the threads between one life of a broker and the store.
final class SimulatedStoreWorker: StoreWorker, @unchecked Sendable {
    // Proof of @unchecked: one thread runs everything.
    private let process: SimulatedProcess
    private unowned let scene: any BrokerHost
    private let store: SimulatedStore

    init(of process: SimulatedProcess, in scene: any BrokerHost, to store: SimulatedStore) {
        (self.process, self.scene, self.store) = (process, scene, store)
    }

    func send(_ request: StoreRequest, for shard: Int, then: @escaping @Sendable (BrokerShard, StoreOutcome) -> Void) {
        store.send(request) { [self] outcome in run(on: shard) { then($0, outcome) } }
    }

    func compute<Value: Sendable>(
        _ work: @escaping @Sendable () -> Value, for shard: Int,
        then: @escaping @Sendable (BrokerShard, Value) -> Void
    ) {
        process.after(process.world.streams.store.tailed(.milliseconds(1))) { [self] in
            run(on: shard) { then($0, work()) }
        }
    }

    private func run(on shard: Int, _ body: @escaping (BrokerShard) -> Void) {
        process.run { [self] in scene.broker(at: process)?.round(on: shard, body) }
    }
}
