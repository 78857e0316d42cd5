// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Metadata
package import Primitives
package import WireProtocol

/// Whether a promotion may go on, at each of its steps. An obstacle may pass, and an error ends the promotion.
package struct PromotionPlan: Sendable {
    /// Producers are stopped only when the mirrors are this close, so that their pause is short.
    private static let lagMillisecondsMax: Int64 = 2_000

    package let takeover: TakeoverPlan
    /// The topics that still copy. An earlier attempt has promoted the others.
    let mirrors: [LinkedTopic]
    let request: Admin.LinkTakeOverRequest

    package init(_ request: Admin.LinkTakeOverRequest, of link: Link, in image: MetadataImage) throws(RPCError) {
        self.request = request
        takeover = try TakeoverPlan(of: link, named: request.topics, in: image)
        mirrors = takeover.topics.filter { $0.mirror.state == .mirroring }
        guard link.state == .active || mirrors.isEmpty else {
            throw RPCError(
                .refused, "link '\(link.name)' is \(link.state.rawValue), so its mirrors cannot catch up",
                remedy: "Run 'myelin link resume \(link.name)' first.")
        }
    }

    var sourceNames: [String] { mirrors.map(\.mirror.sourceTopic) }

    /// The topics that an earlier promotion or failover has made writable.
    var promoted: [LinkedTopic] { takeover.topics.filter(\.mirror.hasTakenOver) }

    /// The topics whose producers a source that is not Myelin has to refuse. Those that are promoted already count,
    /// because an operator may have opened them again.
    func topicsToFence() throws(RPCError) -> [String] {
        guard !request.reverse else {
            throw RPCError(
                .refused, "only a Myelin source can mirror the promoted topics", remedy: "Leave out --reverse.")
        }
        return request.producersAreStopped ? [] : takeover.topics.map(\.mirror.sourceTopic)
    }

    /// - Throws: If a mirror has stopped, since it could never catch up.
    package func check(_ progress: [Admin.MirrorPartition]) throws(RPCError) {
        for row in progress {
            guard let trouble = row.trouble, request.validateOnly || !trouble.mayPass else { continue }
            throw RPCError(.refused, row.obstacle("has stopped"), remedy: trouble.remedy)
        }
    }

    /// The obstacle to closing the source.
    static func lag(in progress: [Admin.MirrorPartition]) -> String? {
        progress.first { $0.lagMilliseconds ?? .max > lagMillisecondsMax }?.obstacle("lags behind")
    }

    /// The source's partitions of the mirrors.
    ///
    /// - Throws: If the source has more than a mirror.
    package func partitions(_ counts: [String: Int]) throws -> [TopicPartition] {
        try mirrors.flatMap { linked in
            let name = linked.mirror.sourceTopic
            guard let count = counts[name], count > 0, count <= linked.topic.partitions.count else {
                throw RPCError(
                    .refused, "the source's topic '\(name)' has other partitions than its mirror",
                    remedy: "'myelin link status \(takeover.link.name)' tells why.")
            }
            return (0..<count).map { TopicPartition(topic: name, partition: PartitionIndex(Int32($0))) }
        }
    }

    /// The obstacle to taking over from a closed source with these ends.
    package func obstacle(in progress: [Admin.MirrorPartition], below ends: [TopicPartition: Offset]) -> String? {
        let sourceNames = Dictionary(mirrors.map { ($0.name, $0.mirror.sourceTopic) }) { $1 }
        for row in progress {
            let end = ends[TopicPartition(topic: sourceNames[row.topic] ?? "", partition: row.partition)] ?? .zero
            guard let stable = row.stableOffset, row.highWatermark ?? .zero >= end else {
                return row.obstacle("has not reached offset \(end)")
            }
            guard stable >= end else { return row.obstacle("has an open transaction at offset \(stable)") }
        }
        return nil
    }

    /// - Parameter reports: Of the duties, behind the closed source.
    static func checkDrained(_ reports: [Admin.LinkDutyReport]) throws(RPCError) {
        guard let lag = reports.flatMap(\.findings).first(where: \.isLag) else { return }
        throw RPCError(.refused, "the \(lag.duty) have not caught up: \(lag.problem)", remedy: lag.remedy)
    }

    /// The name of a mirror that another command has taken over since the plan was made.
    func overtaken(in image: MetadataImage) -> String? {
        mirrors.first { [.takingOver, .writable].contains(image.mirror($0.topic.id)?.state) }?.name
    }

    /// - Throws: If a mirror has started since the plan was made.
    package func checkNoNewcomer(in image: MetadataImage) throws(RPCError) {
        guard let new = newcomers(in: image).first else { return }
        throw RPCError(
            .refused, "topic '\(new.name)' has got its mirror during the promotion", remedy: "Promote again.")
    }

    /// The topics that a takeover of the whole link would take along, although their sources are not closed.
    package func newcomers(in image: MetadataImage) -> [LinkedTopic] {
        guard request.topics.isEmpty else { return [] }
        let known = Set(takeover.topics.map(\.topic.id))
        return ((try? LinkedTopic.all(of: takeover.link, in: image)) ?? []).filter {
            $0.mirror.state != .superseded && !known.contains($0.topic.id)
        }
    }
}
