// SPDX-License-Identifier: Apache-2.0

internal import Dispatch
package import ObjectStorage
internal import Primitives
internal import Transport

/// The `StoreWorker` of a real broker. It has no thread until its first request.
package final class TaskStoreWorker: StoreWorker {
    private let store: any ObjectStore
    private let shards: ShardSet

    /// - Parameter store: It bounds the requests in flight, and gives each a deadline.
    package init(_ store: any ObjectStore, for shards: ShardSet) { (self.store, self.shards) = (store, shards) }

    package func send(
        _ request: StoreRequest, for shard: Int, then: @escaping @Sendable (BrokerShard, StoreOutcome) -> Void
    ) {
        // The task needs no owner, because the request's deadline ends it.
        Task {
            let outcome = await outcome(of: request)
            post(to: shard) { then($0, outcome) }
        }
    }

    package func compute<Value: Sendable>(
        _ work: @escaping @Sendable () -> Value, for shard: Int,
        then: @escaping @Sendable (BrokerShard, Value) -> Void
    ) {
        DispatchQueue.global(qos: .utility).async { [self] in
            let value = work()
            post(to: shard) { then($0, value) }
        }
    }

    private func outcome(of request: StoreRequest) async -> StoreOutcome {
        do {
            switch request {
            case .put(let name, let object): try await store.put(name, object)
            case .delete(let name): try await store.delete(name)
            case .get(let name, let range): return .success(StoreAnswer(bytes: try await store.get(name, range)))
            case .list(let prefix, let last):
                let page = try await store.page(prefix, after: last)
                return .success(StoreAnswer(objects: page.objects, isLastPage: page.last == nil))
            case .oldVersions(let prefix, let last):
                return .success(StoreAnswer(versions: try await store.oldVersions(prefix, after: last)))
            case .deleteVersion(let version): try await store.delete(version)
            case .hazards: return .success(StoreAnswer(hazards: try await store.hazards()))
            }
            return .success(StoreAnswer())
        } catch { return .failure(error) }
    }

    private func post(to shard: Int, _ work: @escaping @Sendable (BrokerShard) -> Void) {
        shards.loops[shard].execute { [shards] in shards[shard].receive([ShardWork(run: work)]) }
    }
}
