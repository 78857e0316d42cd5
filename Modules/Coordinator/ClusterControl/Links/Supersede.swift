// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// The topic of another cluster that has the right to write in place of one of this cluster.
public struct Successor: Hashable, Sendable, Codable {
    /// The topic in this cluster.
    public var topic: TopicID
    public var name: String
    public var id: TopicID
    public var generation: Int32
    /// Where its mirroring ended, by partition. A failback needs them; it reads missing ones as offset 0.
    public var handovers: [Handover]

    public init(of topic: TopicID, name: String, id: TopicID, generation: Int32, handovers: [Handover] = []) {
        (self.topic, self.name, self.id, self.generation, self.handovers) = (topic, name, id, generation, handovers)
    }
}

/// Takes topics a step on their way from being written here to being mirrors of their successors.
///
/// All topics take the step, or none. A topic that has taken it before stays as it is.
public struct Supersede: ControllerCommand {
    public static var name: String { "Supersede" }
    /// Only promotions that were interrupted add up, and the oldest of them is forgotten.
    private static let attemptCountMax = 16

    public enum Step: String, Sendable, Codable {
        /// The topics refuse producers.
        case stopWrites
        /// The topics take writes again, because the promotion was given up, unless another one has closed them too.
        case resumeWrites
        /// The leaders save what only these topics have, and report with `ReportMirrors`. The link becomes active.
        case failBack
    }

    public var step: Step
    /// The link to the successors' cluster. It is created, idle, unless a link of its name exists.
    public var link: Link
    public var successors: [Successor]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool
    /// Tells one promotion from another. Nil from a failover.
    public var attempt: Int64?

    public init(_ step: Step, link: Link, _ successors: [Successor], validateOnly: Bool = false) {
        (self.step, self.link, self.successors, self.validateOnly) = (step, link, successors, validateOnly)
    }

    public typealias Outcome = Result<Done, LinkRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        state.decideWhole(validateOnly: validateOnly) { draft throws(LinkRefusal) in
            var link = state.image.link(named: link.name) ?? link
            guard link.sourceCluster == self.link.sourceCluster else { throw .exists(link.name) }
            if state.image.link(named: link.name) == nil { link.state = .idle }
            if step == .failBack { link.state = .active }
            try draft.set(link)
            let configs = EffectiveConfigs(settings: state.settings, image: state.image, node: .none)
            for successor in successors {
                let topic = try state.topic(successor.topic)
                // The name goes into Kafka's requests, whose strings are limited.
                guard TopicName.problem(of: successor.name) == nil else { throw .invalidTopics(successor.name) }
                switch step {
                case .stopWrites:
                    try stopWrites(to: topic, for: successor, configs, in: &draft)
                    noteAttempt(on: topic, in: &draft)
                case .resumeWrites: resumeWrites(to: topic, for: successor, in: &draft)
                case .failBack:
                    try stopWrites(to: topic, for: successor, configs, in: &draft)
                    try failBack(topic, to: successor, in: &draft)
                }
            }
            return Done()
        }
    }

    private func stopWrites(
        to topic: TopicImage, for successor: Successor, _ configs: EffectiveConfigs, in draft: inout Draft
    ) throws(LinkRefusal) {
        let old = draft.image.mirror(topic.id)
        if let old, old.sourceID == successor.id, old.generation == successor.generation, old.state != .writable {
            return
        }
        guard old == nil || old?.state == .writable || old?.state == .superseded, !InternalTopic.isInternal(topic.name)
        else { throw .wrongState(topic: topic.name, old?.state) }
        let own = draft.image.generation(of: topic.id)
        guard own < successor.generation else {
            throw .staleGeneration(topic: topic.name, own: own, other: successor.generation)
        }
        var mirror = Mirror(
            topic: topic.id, link: link.name, sourceTopic: successor.name, sourceID: successor.id,
            generation: successor.generation, state: .superseded)
        // The successor still reads them while it drains, and the promotion may be given up.
        mirror.changedSettings = old?.changedSettings
        mirror.wasCompacted = old?.wasCompacted ?? configs.cleanupTerms(of: topic.name).compacts
        draft.add(.link(.mirrorSet(mirror)))
    }

    private func noteAttempt(on topic: TopicImage, in draft: inout Draft) {
        guard let attempt, var mirror = draft.image.mirror(topic.id),
            mirror.state == .superseded, mirror.attempts?.contains(attempt) != true
        else { return }
        mirror.attempts = (mirror.attempts ?? []).suffix(Self.attemptCountMax - 1) + [attempt]
        draft.add(.link(.mirrorSet(mirror)))
    }

    private func resumeWrites(to topic: TopicImage, for successor: Successor, in draft: inout Draft) {
        guard var mirror = draft.image.mirror(topic.id), mirror.state == .superseded, mirror.sourceID == successor.id,
            mirror.generation == successor.generation
        else { return }
        if let others = mirror.attempts?.filter({ $0 != attempt }), !others.isEmpty {
            mirror.attempts = others
            return draft.add(.link(.mirrorSet(mirror)))
        }
        (mirror.state, mirror.generation, mirror.attempts) = (.writable, successor.generation - 1, nil)
        mirror.wasCompacted = nil
        draft.add(.link(mirror.generation == 0 ? .mirrorRemoved(topic.id) : .mirrorSet(mirror)))
    }

    private func failBack(_ topic: TopicImage, to successor: Successor, in draft: inout Draft) throws(LinkRefusal) {
        guard var mirror = draft.image.mirror(topic.id), mirror.state == .superseded else { return }
        let running = draft.image.openErasures().first {
            $0.progress.stage == .running && $0.order.scopes.contains { $0.id == topic.id }
        }
        if let running { throw .erasureRuns(topic: topic.name, id: running.order.id) }
        (mirror.state, mirror.link, mirror.changedSettings, mirror.attempts) = (.savingTail, link.name, nil, nil)
        draft.add(.link(.mirrorSet(mirror)))
        for (place, id) in topic.partitionIDs.enumerated() {
            let handover = place < successor.handovers.count ? successor.handovers[place] : Handover(end: .zero)
            draft.add(.link(.mirrorPartitionSet(id, MirrorPartition(handover: handover))))
        }
    }
}
