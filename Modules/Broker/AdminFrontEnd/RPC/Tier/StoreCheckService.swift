// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Shard
internal import Transport
internal import WireProtocol

/// Tests the object store.
struct StoreCheckService: RPCSubject {
    /// How long a broker may take to try the store. Requests of the tier may take longer.
    private static let checkMilliseconds: Int64 = 15_000
    private static let checkPrefix = ShardStore.probePrefix

    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.tierCheck, .cluster(.alter)) { request, _ in try await tierCheck(request) }
    }

    /// Writes an object that every other broker must find, which shows that all share one store. Folders of one name on
    /// different machines do not pass.
    func tierCheck(_ request: Admin.TierCheckRequest) async throws -> Admin.TierStatusResponse {
        guard !request.localOnly else { return await checkHere(finding: request.probe) }
        let (image, probe) = (await node.image(), await freshID())
        let store = try await node.shards.objectStore().map { RetryingStore($0, milliseconds: Self.checkMilliseconds) }
        let written = await within(milliseconds: Self.checkMilliseconds) {
            if store != nil { try await checkOwner() }
            return try await store?.put(Self.checkPrefix + "\(probe)", [SharedBytes(Array("\(probe)".utf8))])
        }
        let shared: TopicID? = if case .success(.some) = written { probe } else { nil }
        async let own = checkHere(finding: shared)
        var answers = await node.peers.askEach(
            image.brokers().map(\.id).filter { $0 != node.identity.id }, in: image, Admin.tierCheck,
            withinMilliseconds: PeerBrokers.workMilliseconds
        ) { _ in
            .with { ($0.probe, $0.localOnly) = (shared, true) }
        }
        answers[node.identity.id] = .success(await own)
        // The check of this broker has reported a store that refuses to delete.
        if shared != nil {
            _ = await within(milliseconds: Self.checkMilliseconds) {
                try await store?.delete(Self.checkPrefix + "\(probe)")
            }
        }
        return Admin.TierStatusResponse(of: [], in: image, answers)
    }

    /// Nil if the store answers a listing, or the broker has no store.
    func listingError(withinMilliseconds milliseconds: Int64) async -> RPCError? {
        let outcome: Result<Void, RPCError> = await within(milliseconds: milliseconds) {
            guard try await node.shards.objectStore() != nil else { return }
            _ = try await node.tierObjects(withinMilliseconds: milliseconds).store.list(Self.checkPrefix, after: nil)
        }
        return if case .failure(let error) = outcome { error } else { nil }
    }

    /// Asks the store for its hazards, and so learns whether it answers. It writes nothing.
    func storeHazards(withinMilliseconds milliseconds: Int64) async -> Result<[String], RPCError> {
        await within(milliseconds: milliseconds) {
            let store = try await node.tierObjects(withinMilliseconds: milliseconds).store
            _ = try await store.list(Self.checkPrefix, after: nil)
            // A broker that has just started does not know the store's owner yet.
            try await StoreOwnerService(node: node).pursue(.look, withinMilliseconds: milliseconds)
            return try await store.hazards()
        }
    }

    private func checkHere(finding probe: TopicID?) async -> Admin.TierStatusResponse {
        var state: Admin.StoreState = await node.ask { $1(ShardTier(shard: $0).storeState) }
        let (name, begin) = (await freshID(), ContinuousClock.now)
        let result = await within(milliseconds: Self.checkMilliseconds) {
            let store = try await node.tierObjects(withinMilliseconds: Self.checkMilliseconds).store
            try await checkOwner()
            try await Self.exercise(store, Self.checkPrefix + "\(name)")
            let time = ContinuousClock.now - begin
            if let probe, try await store.list(Self.checkPrefix + "\(probe)", after: nil).isEmpty {
                throw RPCError(
                    .refused, "it does not find what another broker has written",
                    remedy: "Give every broker the same myelin.store.url and endpoint. A folder must be a shared one.")
            }
            return (time, try await store.hazards())
        }
        switch result {
        case .success((let time, let hazards)):
            (state.error, state.failingSince) = (nil, nil)
            (state.checkMilliseconds, state.hazards) = (Int64(time / .milliseconds(1)), hazards)
        case .failure(let error): state.error = error
        }
        state.owner = await node.ask { $1(ShardTier(shard: $0).storeState.owner) }
        return .with { $0.brokers = [state] }
    }

    /// A cluster that may only read writes no probe, and so cannot pass.
    private func checkOwner() async throws(RPCError) {
        let owner = try await StoreOwnerService(node: node).pursue(.look, withinMilliseconds: Self.checkMilliseconds)
        if let refusal = owner.refusal { throw refusal }
    }

    /// Makes each kind of request that the tier needs.
    private static func exercise(_ store: any ObjectStore, _ path: String) async throws {
        let bytes = Array(path.utf8)
        try await store.put(path, [SharedBytes(bytes)])
        let read = try await store.get(path, 1..<bytes.count).array
        let listed = try await store.list(path, after: nil)
        try await store.delete(path)
        guard read == Array(bytes.dropFirst()) else {
            throw RPCError(.storageFault, "it returns other bytes than it was given")
        }
        guard listed.map(\.name) == [path] else { throw RPCError(.storageFault, "it does not list a new object") }
    }

    private func freshID() async -> TopicID {
        await node.ask { shard, reply in
            var entropy = shard.entropy.split()
            reply(TopicID.random(using: &entropy))
        }
    }

    /// Gives up on work with the store after a time. A request in flight cannot be cancelled, so the work has a task of
    /// its own, which ends with that request.
    func within<Value: Sendable>(
        milliseconds: Int64, _ work: @escaping @Sendable () async throws -> Value
    ) async -> Result<Value, RPCError> {
        let late = RPCError(ObjectStoreFault(.slow, "no answer within \(milliseconds / 1_000) s"))
        let (results, continuation) = AsyncStream<Result<Value, RPCError>>.makeStream()
        let worker = Task {
            do {
                continuation.yield(.success(try await work()))
            } catch {
                let known = error as? RPCError ?? (error as? ObjectStoreFault).map { RPCError($0) }
                continuation.yield(.failure(known ?? RPCError(.storageFault, "\(error)")))
            }
        }
        let timer = Task { [runtime = node.runtime] in
            try await runtime.sleep(milliseconds: milliseconds)
            continuation.finish()
        }
        defer {
            worker.cancel()
            timer.cancel()
        }
        for await result in results { return result }
        return .failure(late)
    }
}
