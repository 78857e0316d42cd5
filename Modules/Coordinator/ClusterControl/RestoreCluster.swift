// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
public import Metadata
public import Primitives
internal import Settings

/// A topic of a lost cluster. It keeps its id, by which ACLs, share groups, mirrors and the portal know it.
public struct RestoredTopic: Hashable, Sendable, Codable {
    public var id: TopicID
    public var topic: NewTopic
    /// nil unless it is tiered.
    public var folder: TierFolder?
    /// By partition; nil for one that has never uploaded.
    public var pointers: [TierPointer?] = []
    /// The highest leader epoch that is known of it.
    public var lastEpoch: LeaderEpoch

    public init(id: TopicID, _ topic: NewTopic, lastEpoch: LeaderEpoch) {
        (self.id, self.topic, self.lastEpoch) = (id, topic, lastEpoch)
    }
}

public enum RestoreClusterRefusal: Error, Hashable, Sendable, Codable {
    case notEmpty
    /// Another run of the command has taken over, or has finished.
    case superseded
    /// A record cannot be read, or is of a kind that no restore writes.
    case invalidRecord
}

/// One step of the restore of a lost cluster. Each can be repeated.
public struct RestoreCluster: ControllerCommand {
    public static var name: String { "RestoreCluster" }

    public enum Step: Hashable, Sendable, Codable {
        /// Closes the cluster to clients. No producer id below the given one is handed out afterwards.
        case begin(firstProducerID: ProducerID)
        /// An internal topic replaces the one that this cluster has made for itself.
        case topics([RestoredTopic])
        /// Encoded metadata records of settings, quotas, policies, security, links, erasures and deleted topics.
        case records([[UInt8]])
        /// Opens the cluster, and stores the stage of `restore`.
        case finish
        /// The cluster has a snapshot of its own.
        case forget
    }

    public var restore: ClusterRestore
    public var step: Step

    public init(_ step: Step, of restore: ClusterRestore) { (self.step, self.restore) = (step, restore) }

    /// The topics that were refused, by name.
    public typealias Outcome = Result<[String: RestoreRefusal], RestoreClusterRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        let image = state.image
        if case .begin(let first) = step { return begin(on: image, firstProducerID: first) }
        guard image.restore?.attempt == restore.attempt, step == .finish || image.isRestoring == (step != .forget)
        else { return Decision(.failure(.superseded)) }
        switch step {
        case .topics(let topics): return create(topics, on: state, using: &entropy)
        case .records(let records): return replay(records, on: image)
        case .begin, .finish:
            let life = ClusterLife(token: image.life.token, restoredFrom: restore.source)
            let lake = LakeSetting.records(after: restore, in: image)
            return Decision(.success([:]), records: [.restoreSet(restore), .lifeSet(life)] + lake)
        case .forget: return Decision(.success([:]), records: [.restoreSet(nil)])
        }
    }

    private func begin(on image: MetadataImage, firstProducerID first: ProducerID) -> Decision<Outcome> {
        if let begun = image.restore {
            guard image.isRestoring, (begun.source, begun.snapshot) == (restore.source, restore.snapshot) else {
                return Decision(.failure(.superseded))
            }
        } else if image.hasWorkload {
            return Decision(.failure(.notEmpty))
        }
        var records = [MetadataRecord.restoreSet(restore)]
        if first > image.producerIDs.next {
            records.append(.producerIDsAllocated(ProducerIDsRecord(broker: .none, next: first)))
        }
        return Decision(.success([:]), records: records)
    }

    private func create(
        _ topics: [RestoredTopic], on state: ControllerState, using entropy: inout Entropy
    ) -> Decision<Outcome> {
        var topics = topics.filter { state.image.topic($0.id) == nil }
        var draft = Draft(state)
        for (place, restored) in topics.enumerated() where InternalTopic(rawValue: restored.topic.name) != nil {
            guard let own = draft.image.topic(named: restored.topic.name) else { continue }
            // Its readers notice the exchange by the new epoch.
            topics[place].lastEpoch = own.partitions.reduce(restored.lastEpoch) { max($0, $1.leaderEpoch) }
            draft.add(.topicRemoved(own.id))
        }
        var plan = TopicPlan(state.on(draft.image), ignoresPolicies: true)
        var refusals: [String: RestoreRefusal] = [:]
        var adoptions: [MetadataRecord] = []
        for restored in topics {
            guard restored.lastEpoch < RestoreTopic.epochMax else {
                refusals[restored.topic.name] = .noEpochLeft
                continue
            }
            let epoch = LeaderEpoch(max(restored.lastEpoch, .zero).rawValue + RestoreTopic.epochGap)
            do throws(CreateTopicRefusal) {
                _ = try plan.add(
                    restored.topic, as: restored.id, in: restored.folder, firstEpoch: epoch, using: &entropy)
                adoptions += restored.folder?.commits(of: restored.pointers) ?? []
            } catch {
                refusals[restored.topic.name] = .topic(error)
            }
        }
        // Nothing is written unless all are accepted, so that no internal topic is removed without its successor.
        return Decision(.success(refusals), records: refusals.isEmpty ? draft.records + plan.records + adoptions : [])
    }

    private func replay(_ encoded: [[UInt8]], on image: MetadataImage) -> Decision<Outcome> {
        var (image, records) = (image, [MetadataRecord]())
        for bytes in encoded {
            guard let record = try? MetadataRecord(decoding: SharedBytes(bytes)), record.isRestorable,
                (try? image.replay(record)) != nil
            else { return Decision(.failure(.invalidRecord)) }
            records.append(record)
        }
        return Decision(.success([:]), records: records)
    }
}

extension MetadataRecord {
    fileprivate var isRestorable: Bool {
        switch self {
        // A floor follows from the settings of this cluster's own nodes.
        case .security(.floorSet): false
        case .configSet, .clientQuotaChanged, .security, .policySet, .link, .erasure, .tierSet(_, .retired),
            .tierCommitted:
            true
        default: false
        }
    }
}

extension MetadataImage {
    /// Whether the cluster has more than a first start and its administrator's login give it. A deleted topic that
    /// has uploaded nothing does not count.
    public var hasWorkload: Bool {
        topicCount > InternalTopic.allCases.count { topic(named: $0.name) != nil } || hasLinks || hasErasures
            || tiers().contains { $0.retirement?.remains == nil || !$0.pointers().isEmpty }
    }
}
