// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import ControllerNode
internal import Metadata
internal import Primitives
internal import Settings
internal import Synchronization
internal import Transport
internal import WireProtocol

/// The metadata in a broker's memory, which may be the newest that is left after the loss of a controller quorum.
struct HeldMetadata: Sendable {
    /// The snapshot that is being sent. It is encoded once, and kept until its last piece has gone.
    final class Transfer: Sendable {
        fileprivate let encoded = Mutex<(nextOffset: Offset, bytes: SharedBytes)?>(nil)
    }

    private static let pieceByteCountMax = 4 << 20

    private let snapshot: MetadataSnapshot
    private let isRegistered: Bool
    private let hasController: Bool
    private let seen: HistoryPosition

    /// - Precondition: `shard` is the controller's shard.
    private init(on shard: BrokerShard) {
        let heartbeat = Int64(shard.node.settings[.brokerHeartbeatIntervalMilliseconds])
        snapshot = MetadataSnapshot(
            image: shard.image, nextOffset: shard.imageOffset, term: shard.duties?.metadataTerm ?? .zero)
        isRegistered = shard.isRegistered
        seen = shard.duties?.membership?.unmatchedPosition ?? (isRegistered ? shard.image.history.position : .init())
        hasController =
            shard.duties?.membership?.acknowledgedAt.map { shard.now.milliseconds(since: $0) < 3 * heartbeat } ?? false
    }

    /// The broker's end of `Replicas.heldMetadata`. The snapshot is encoded off the shards.
    static func serve(
        _ request: Replicas.HeldMetadataRequest, to client: ClientIdentity, from shards: ShardSet, in transfer: Transfer
    ) async throws -> Replicas.HeldMetadataResponse {
        guard client.node == .controller else {
            throw RPCError(.unauthorized, "only a controller may read a broker's metadata, which has the users' keys")
        }
        let held = try await shards.run(on: BrokerShard.controllerShard) { HeldMetadata(on: $0) }
        var response = Replicas.HeldMetadataResponse()
        (response.term, response.nextOffset) = (held.snapshot.term, held.snapshot.nextOffset)
        (response.isRegistered, response.hasController) = (held.isRegistered, held.hasController)
        response.seen = held.seen
        guard let position = request.position else { return response }
        let kept = transfer.encoded.withLock { $0?.nextOffset == held.snapshot.nextOffset ? $0?.bytes : nil }
        let bytes = kept ?? held.snapshot.encoded()
        let start = min(max(0, Int(position)), bytes.count)
        response.byteCount = Int64(bytes.count)
        response.piece = bytes.slice(from: start, count: min(pieceByteCountMax, bytes.count - start))
        let isLast = start + response.piece.count == bytes.count
        transfer.encoded.withLock { $0 = isLast ? nil : (held.snapshot.nextOffset, bytes) }
        return response
    }
}
