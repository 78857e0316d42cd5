// SPDX-License-Identifier: Apache-2.0

package import ObjectStorage
internal import Primitives
internal import Transport

extension ShardSet {
    /// The broker's object store for code outside the shards, with their bounds, counts and log lines. Nil if it has
    /// none.
    package func objectStore() async throws -> (any ObjectStore)? {
        try await run(on: BrokerShard.controllerShard) { $0.store != nil } ? AwaitedStore(shards: self) : nil
    }
}

/// Sends each request through the controller's shard.
private struct AwaitedStore: ObjectStore {
    let shards: ShardSet

    func put(_ name: String, _ object: ChecksummedBytes) async throws(ObjectStoreFault) {
        _ = try await send(.put(name, object))
    }

    func get(_ name: String, _ range: Range<Int>?) async throws(ObjectStoreFault) -> SharedBytes {
        try await send(.get(name, range)).bytes
    }

    func list(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> [StoredObject] {
        try await send(.list(prefix: prefix, after: last)).objects
    }

    func page(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> ObjectPage {
        try await send(.list(prefix: prefix, after: last)).page
    }

    func delete(_ name: String) async throws(ObjectStoreFault) { _ = try await send(.delete(name)) }

    func oldVersions(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> VersionPage {
        try await send(.oldVersions(prefix: prefix, after: last)).versions
    }

    func delete(_ version: ObjectVersion) async throws(ObjectStoreFault) { _ = try await send(.deleteVersion(version)) }

    func hazards() async throws(ObjectStoreFault) -> [String] { try await send(.hazards).hazards }

    private func send(_ request: StoreRequest) async throws(ObjectStoreFault) -> StoreAnswer {
        guard !Task.isCancelled else { throw ObjectStoreFault(.cancelled, "the request was cancelled") }
        let home = BrokerShard.controllerShard
        let outcome: StoreOutcome = await withCheckedContinuation { caller in
            shards.loops[home].execute {
                guard let store = shards[home].store else { preconditionFailure("the broker has lost its store") }
                store.send(request) { caller.resume(returning: $0) }
            }
        }
        return try outcome.get()
    }
}
