// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// Makes mirrors stop copying. Their leaders then seal the logs and report with `ReportMirrors`.
///
/// A topic that has taken over, or is doing so, stays as it is, so the command can be repeated.
public struct TakeOver: ControllerCommand {
    public static var name: String { "TakeOver" }

    public var link: String
    /// nil: all mirrors of the link, which becomes idle.
    public var topics: [TopicID]?
    /// The generations of the source's topics, as far as the caller could ask for them.
    public var sourceGenerations: [TopicID: Int32]
    /// Whether the topics claim the right to write. If not, they part from their sources, which go on as they are.
    public var supersedes: Bool
    /// What a failover loses besides records; nil if nothing.
    public var losses: [LinkLoss]?
    /// True for a failover, and otherwise nil.
    public var isFailover: Bool?

    public init(link: String, topics: [TopicID]?, sourceGenerations: [TopicID: Int32] = [:], supersedes: Bool = true) {
        (self.link, self.topics, self.sourceGenerations, self.supersedes) = (
            link, topics, sourceGenerations, supersedes
        )
    }

    public typealias Outcome = Result<Done, LinkRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        state.decideWhole { draft throws(LinkRefusal) in
            var link = try state.link(named: link)
            // A superseded topic of the link has nothing to take over from: it has never followed its successor.
            let all = state.image.mirrors(of: link.name).filter { $0.state != .superseded }.map(\.topic)
            for id in topics ?? all { try begin(try state.topic(id), in: &draft) }
            if topics == nil { link.state = .idle }
            if (topics ?? all).contains(where: { state.image.mirror($0)?.state == .mirroring }) {
                link.failoverLosses = losses
            }
            try draft.set(link)
            return Done()
        }
    }

    private func begin(_ topic: TopicImage, in draft: inout Draft) throws(LinkRefusal) {
        guard var mirror = draft.image.mirror(topic.id), mirror.link == link else {
            throw .wrongState(topic: topic.name, nil)
        }
        switch mirror.state {
        case .takingOver, .writable: return
        case .superseded, .savingTail: throw .wrongState(topic: topic.name, mirror.state)
        case .mirroring: break
        }
        mirror.state = .takingOver
        mirror.changedSettings = []
        mirror.hasFailedOver = isFailover
        // A source that has deleted its own link is back at generation 0, so any higher one would supersede it.
        mirror.generation = supersedes ? max(mirror.generation, sourceGenerations[topic.id] ?? 0).successor : 0
        draft.add(.link(.mirrorSet(mirror)))
    }
}

extension Int32 {
    /// The next generation. It saturates, because the number may come from another cluster.
    package var successor: Int32 { self == .max ? self : self + 1 }
}
