// SPDX-License-Identifier: Apache-2.0

package import BrokerPorts
package import ClusterControl
package import ClusterSecurity
package import Metadata
package import Primitives
internal import Settings
package import Synchronization
package import WireProtocol

/// A cluster of one broker without disks or sockets. The real controller decides its commands, and sleeping takes no
/// time, but advances the clock.
package final class MemoryCluster: LocalCluster, TaskRuntime {
    package struct State: Sendable {
        package var image = MetadataImage()
        /// What the broker has until its next command, if it lags behind the controller.
        package var staleMetadata: LocalMetadata?
        /// Where every partition ends.
        package var end = Offset.zero
        package var audit: [AuditEvent] = []
        /// The values of `__erasures`.
        package var archivedErasures: [String] = []
        /// Called with each new image.
        package var published: @Sendable (MetadataImage) -> Void = { _ in }
        var nextOffset = Offset.zero
        var entropy = Entropy(seed: 1)
        var milliseconds: Int64 = 0
    }

    package let state = Mutex(State())
    package let broker = LocalBroker(
        id: NodeID(1), clusterID: "here", incarnation: IncarnationID(high: 1, low: 1), settings: BrokerSettings(),
        isAudited: true)

    /// - Parameter store: The location of the broker's object store.
    package init(store: String? = nil) throws {
        _ = try run(UpdateFeatures([FeatureUpdate(name: Features.metadata.name, level: Features.metadata.levelMax)]))[0]
            .get()
        let listener = BrokerListener(name: "PLAINTEXT", host: "here", port: 9092, securityProtocol: .plaintext)
        let registration = RegisterBroker(
            id: broker.id, incarnation: IncarnationID(high: 1, low: 1), listeners: [listener], store: store)
        let epoch = try run(registration).get()
        let offset = snapshot.offset
        _ = try run(
            BrokerHeartbeat(
                broker: broker.id, epoch: epoch, metadataOffset: offset, wantsFence: false, wantsShutdown: false)
        ).get()
    }

    package var snapshot: LocalMetadata {
        let (image, offset) = state.withLock { ($0.image, $0.nextOffset) }
        let configs = EffectiveConfigs(settings: broker.settings, image: image, node: broker.id)
        return LocalMetadata(image: image, configs: configs, offset: offset)
    }

    package func run<Command: ControllerCommand>(_ command: Command) -> Command.Outcome {
        let time = wallClock
        return state.withLock { state in
            let controller = ControllerState(
                image: state.image, settings: broker.settings, node: broker.id, nextOffset: state.nextOffset, time: time
            )
            let decision = command.decide(on: controller, using: &state.entropy)
            do { for record in decision.records { try state.image.replay(record) } } catch {
                preconditionFailure("\(Command.name) does not replay: \(error)")
            }
            state.nextOffset = state.nextOffset + Int64(decision.records.count)
            state.staleMetadata = nil
            state.published(state.image)
            return decision.outcome
        }
    }

    /// Lets the other tasks run until `condition` holds. The test's time limit ends the wait.
    package func until(_ condition: (MetadataImage) -> Bool) async throws {
        while !condition(await image()) { try await sleep(milliseconds: 0) }
    }

    // MARK: Ports

    package func metadata() -> LocalMetadata { state.withLock { $0.staleMetadata } ?? snapshot }

    package func command<Command: ControllerCommand>(_ command: Command) -> Command.Outcome { run(command) }

    package func ends(of partitions: [TopicPartition]) -> [Result<PartitionEnds, RPCError>] {
        let end = state.withLock { $0.end }
        return partitions.map { _ in
            .success(PartitionEnds(start: .zero, lastStable: end, highWatermark: end, end: end))
        }
    }

    package func audit(_ events: [AuditEvent]) { state.withLock { $0.audit += events } }

    package func forEachArchivedErasure(_ body: (String, Timestamp) -> Void) {
        for document in state.withLock({ $0.archivedErasures }) { body(document, wallClock) }
    }

    package var now: Instant { Instant(nanoseconds: state.withLock { $0.milliseconds } * 1_000_000) }
    package var wallClock: Timestamp { Timestamp(1_700_000_000_000 + state.withLock { $0.milliseconds }) }

    package func sleep(milliseconds: Int64) async throws {
        state.withLock { $0.milliseconds += milliseconds }
        await Task.yield()
        try Task.checkCancellation()
    }

    package func randomNumbers() -> any RandomNumberGenerator { Entropy(seed: state.withLock { $0.entropy.next() }) }

    package func spawn<Value: Sendable>(_ operation: @escaping @Sendable () async -> Value) -> Task<Value, Never> {
        Task(operation: operation)
    }
}
