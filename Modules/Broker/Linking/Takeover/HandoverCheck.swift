// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import RecordBatch

/// Compares the last batch that a failback would keep with the successor's.
///
/// A former source can have lost records and written others after its mirror last fetched, as when it returns from a
/// backup. Nothing tells where the two logs began to differ, so such a partition is saved whole and copied again.
struct HandoverCheck: Sendable {
    private struct Probe: Sendable {
        let own, other: TopicPartition
        let leader: NodeID
        let offset: Offset
    }

    let host: LinkHost
    let source: any SourceCluster

    /// Moves the handover of each partition that differs to offset 0.
    ///
    /// - Returns: A warning for each such topic.
    func correct(_ known: inout [String: Admin.Succession], of successors: [Successor]) async throws -> [String] {
        var (warnings, named) = ([String](), Set<String>())
        for batch in try await probes(of: successors).batches(of: RecordsCheck.concurrentCount) {
            for (probe, result) in zip(batch, await RecordsCheck.each(batch, differs)) {
                guard try result.get() else { continue }
                known[probe.other.topic]?.handovers[Int(probe.other.partition.rawValue)] = Admin.Handover()
                guard named.insert(probe.own.topic).inserted else { continue }
                warnings.append(
                    "\(probe.own) has other records than its successor at offset \(probe.offset), so all its records "
                        + "count as unmirrored")
            }
        }
        return warnings
    }

    /// Leaves out a partition that has no leader on one side, which the check of the history names.
    private func probes(of successors: [Successor]) async throws -> [Probe] {
        let image = await host.cluster.image()
        let uncut = successors.filter { ![.mirroring, .savingTail].contains(image.mirror($0.topic)?.state) }
        guard !uncut.isEmpty else { return [] }
        let others = try await source.topics(named: uncut.map(\.name)).topics
        let places = uncut.flatMap { successor in
            zip(image.topic(successor.topic)?.places ?? [], successor.handovers).map {
                (own: $0, name: successor.name, cut: $1.stableEnd)
            }
        }
        return zip(places, await host.cluster.ends(of: places.map(\.own))).compactMap { place, answer in
            guard case .success(let ends) = answer, let leader = others[place.name]?.leaders[place.own.partition]
            else { return nil }
            let end = min(place.cut, ends.highWatermark)
            let other = TopicPartition(topic: place.name, partition: place.own.partition)
            return end > ends.logStartOffset
                ? Probe(own: place.own, other: other, leader: leader, offset: end - 1) : nil
        }
    }

    private func differs(_ probe: Probe) async throws -> Bool {
        guard let theirs = try await source.batchHeader(of: probe.other, at: probe.offset, from: probe.leader),
            theirs.baseOffset <= probe.offset
        else { return false }
        let bytes = try await host.mirrors.batchHeader(of: probe.own, at: probe.offset)
        guard !bytes.isEmpty else { return false }
        let verdict = BatchSample.compare(try BatchHeader(parsing: bytes), with: theirs, isThinned: true)
        return verdict == .different(at: theirs.baseOffset)
    }
}
