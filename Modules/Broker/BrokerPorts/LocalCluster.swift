// SPDX-License-Identifier: Apache-2.0

package import ClusterControl
package import ClusterSecurity
package import Metadata
package import Primitives
package import Settings
package import WireProtocol

/// The cluster that this broker belongs to.
package protocol LocalCluster: Sendable {
    var broker: LocalBroker { get }

    func metadata() async -> LocalMetadata

    /// Submits a command to the controller. On return, its records are durable and this broker has applied them.
    func command<Command: ControllerCommand>(_ command: Command) async throws(RPCError) -> Command.Outcome

    /// Asks the leader of each partition. The answers are in the order of the questions.
    func ends(of partitions: [TopicPartition]) async -> [Result<PartitionEnds, RPCError>]

    /// Returns when the events are stored.
    func audit(_ events: [AuditEvent]) async

    /// Passes on the last record of each order in `__erasures`, with the time at which it was written.
    func forEachArchivedErasure(_ body: (_ document: String, Timestamp) -> Void) async throws
}

extension LocalCluster {
    package func image() async -> MetadataImage { await metadata().image }

    /// The metadata for an answer that the caller takes for complete. A starting broker has little or none of it. This
    /// does not ask the controller, so it also works while none is active.
    package func imageOfMember() async throws(RPCError) -> MetadataImage {
        let image = await image()
        guard broker.isRegistered(in: image) else {
            throw RPCError(.unavailable, "broker \(broker.id) is starting, and has not joined its cluster yet")
        }
        return image
    }

    /// The metadata with all that the controller had decided before this call, which `image` may lack.
    package func currentImage() async throws(RPCError) -> MetadataImage {
        // This command writes nothing, and returns when this broker has caught up.
        _ = try await command(RaiseGenerations([:]))
        return await image()
    }
}

/// What does not change while a broker's process runs.
package struct LocalBroker: Sendable {
    package let id: NodeID
    package let clusterID: String
    package let settings: BrokerSettings
    package let isAudited: Bool
    private let incarnation: IncarnationID

    package init(id: NodeID, clusterID: String, incarnation: IncarnationID, settings: BrokerSettings, isAudited: Bool) {
        (self.id, self.clusterID, self.incarnation, self.settings) = (id, clusterID, incarnation, settings)
        self.isAudited = isAudited
    }

    /// Until this process has registered, its metadata may be stale and name the broker's former self.
    package func isRegistered(in image: MetadataImage) -> Bool { image.broker(id)?.incarnation == incarnation }
}

/// The metadata that a broker has at one moment.
package struct LocalMetadata: Sendable {
    package let image: MetadataImage
    package let configs: EffectiveConfigs
    /// How far the broker has read the metadata log.
    package let offset: Offset

    package init(image: MetadataImage, configs: EffectiveConfigs, offset: Offset) {
        (self.image, self.configs, self.offset) = (image, configs, offset)
    }
}

/// What the leader of a partition says of its log.
package struct PartitionEnds: Sendable {
    package let logStartOffset: Offset
    package let lastStableOffset: Offset
    package let highWatermark: Offset
    package let logEndOffset: Offset

    package init(start: Offset, lastStable: Offset, highWatermark: Offset, end: Offset) {
        (logStartOffset, lastStableOffset, self.highWatermark, logEndOffset) = (start, lastStable, highWatermark, end)
    }
}
