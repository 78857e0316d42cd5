// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import WireProtocol

/// Uploads tiered topics before their deletion, so that a restore brings back all their records.
struct FinalUpload {
    /// No further flush begins after this time, so that the caller gets its answer before its deadline.
    private static let patienceMilliseconds: Int64 = 10_000

    let node: NodeHandle

    /// Why each of these topics cannot be deleted yet. A topic without an entry can be.
    ///
    /// - Parameter validateOnly: Uploads nothing, and reports only what no upload would cure.
    func obstacles(toDeleting names: [String], validateOnly: Bool) async -> [String: RPCError] {
        guard !names.isEmpty else { return [:] }
        let image = await node.image()
        let topics = Set(names).sorted().compactMap { image.topic(named: $0) }.filter { image.tier(of: $0.id) != nil }
        guard !topics.isEmpty else { return [:] }
        let view = await node.view(of: Set(topics.map(\.name)))
        // Without a time for a restore, the objects go with the topic.
        guard view.configs.settings[.tierDeletedRetentionMilliseconds] > 0 else { return [:] }
        let deadline = node.runtime.now.advanced(byMilliseconds: Self.patienceMilliseconds)
        var obstacles: [String: RPCError] = [:]
        for topic in topics {
            let behind = topic.partitionIDs.filter { !isStored($0, in: view) }
            guard !behind.isEmpty else { continue }
            var cause: RPCError?
            if view.configs[.tierCopyIsDisabled, of: topic.name] {
                cause = RPCError(.refused, "\(TopicSetting.tierCopyIsDisabled.name) pauses its uploads")
            } else if !validateOnly {
                cause =
                    node.runtime.now < deadline
                    ? await flush(behind, of: topic, in: view)
                    : RPCError(.unavailable, "other topics were uploaded first", isRetryable: true)
            }
            guard let cause else { continue }
            obstacles[topic.name] = await refusal(toDelete: topic, in: view, because: cause)
        }
        return obstacles
    }

    private func isStored(_ id: PartitionID, in view: NodeView) -> Bool {
        guard let state = view.state(of: id) else { return false }
        return state.logEndOffset <= max(state.logStartOffset, view.image.tierPointer(of: id)?.end ?? .zero)
    }

    /// - Returns: nil if the store has all that was committed at the time of `view`.
    private func flush(_ ids: [PartitionID], of topic: TopicImage, in view: NodeView) async -> RPCError? {
        let request = Admin.TierFlushRequest.with { ($0.topic, $0.partitions) = (topic.name, ids.map(\.index)) }
        do {
            let rows = try await TierStatusService(node: node).tierFlush(request).partitions
            if let error = rows.lazy.compactMap(\.error).first { return error }
            let isWhole = rows.allSatisfy { row in
                guard let state = view.state(of: PartitionID(topic: topic.id, index: row.partition)) else {
                    return false
                }
                return state.highWatermark <= max(state.logStartOffset, row.endOffset)
            }
            return isWhole
                ? nil : RPCError(.unavailable, "a transaction or an election is under way", isRetryable: true)
        } catch {
            return error as? RPCError ?? RPCError(.unavailable, "\(error)", isRetryable: true)
        }
    }

    private func refusal(toDelete topic: TopicImage, in view: NodeView, because cause: RPCError) async -> RPCError {
        let image = await node.image()
        let states = view.states(of: topic).compactMap(\.self)
        let count = states.clampedSum {
            max(0, $0.highWatermark.distance(from: max($0.logStartOffset, image.tierPointer(of: $0.id)?.end ?? .zero)))
        }
        let amount = states.count == topic.partitions.count && count > 0 ? "\(count) of its" : "some of its"
        var error = RPCError(
            .refused,
            "topic '\(topic.name)' is not deleted, because the object store lacks \(amount) records: \(cause.message)",
            remedy: "Try again when 'myelin tier flush \(topic.name)' succeeds. To give up these records: "
                + "myelin topic delete \(topic.name) --skip-upload", isRetryable: cause.isRetryable)
        error.reason = Admin.TopicDeleteRequest.uploadPendingReason
        return error
    }
}
