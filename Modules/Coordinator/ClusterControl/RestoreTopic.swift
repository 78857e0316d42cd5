// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

public enum RestoreRefusal: Error, Hashable, Sendable, Codable {
    /// This topic has the folder.
    case inUse(by: String)
    /// The folder's objects are gone, or are being removed.
    case discarded
    case topic(CreateTopicRefusal)
    /// An object has so high a leader epoch that elections would run out of epochs.
    case noEpochLeft
}

/// Creates a topic that takes over a folder of the object store. It is checked like any other new topic.
///
/// The topic gets a new id, so that no replica mistakes an old log for one of its own.
public struct RestoreTopic: ControllerCommand {
    public static var name: String { "RestoreTopic" }

    /// How far the leader epochs begin above the last known one. Consumers may have seen later epochs than the tier
    /// has, and a cluster that was thought lost may still be raising them.
    public static let epochGap: Int32 = 10_000
    static let epochMax = LeaderEpoch(1_000_000_000)

    public var folder: TierFolder
    /// Whether the folder is that of a topic which this cluster has deleted.
    public var isDeleted: Bool
    public var topic: NewTopic
    /// One for each partition; nil if it has never uploaded.
    public var pointers: [TierPointer?]
    /// The highest leader epoch of any object in the folder.
    public var lastEpoch: LeaderEpoch
    /// Returns the outcome without writing anything.
    public var validateOnly = false
    /// Skips the policy checks for an approved exception.
    public var ignoresPolicies = false
    /// Orders that have not reached the folder, each with one scope. They are placed together with the topic, so no
    /// consumer gets their records.
    public var erasures: [ErasureOrder]?
    /// Whether the folder stays another cluster's. Its pointers are then not adopted: if this cluster ever owns the
    /// store, the other's later commits stop the leaders, and are not taken for garbage.
    public var isReadOnly: Bool?
    /// The mirrors that the topic had in a lost cluster. Certificates of erasure name them from now on.
    public var formerCopies: [TopicCopy]?

    /// - Parameter configs: The topic's own settings, to which the tier is added.
    public init(
        _ folder: TierFolder, isDeleted: Bool, as name: String, replicationFactor: Int16, configs: [String: String],
        pointers: [TierPointer?], lastEpoch: LeaderEpoch
    ) {
        (self.folder, self.isDeleted, self.pointers, self.lastEpoch) = (folder, isDeleted, pointers, lastEpoch)
        var configs = FormerValidationSettings.replaced(in: configs)
        configs[TopicSetting.isTiered.name] = "true"
        // These name brokers of moves that are over.
        configs[TopicSetting.leaderThrottledReplicas.name] = nil
        configs[TopicSetting.followerThrottledReplicas.name] = nil
        topic = NewTopic(
            name: name, partitionCount: Int32(pointers.count), replicationFactor: replicationFactor,
            configs: configs.sorted { $0.key < $1.key }.map { NewTopic.Config(name: $0.key, value: $0.value) })
    }

    public typealias Outcome = Result<CreatedTopic, RestoreRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var (last, topic, copies) = (lastEpoch, topic, formerCopies ?? [])
        switch folderState(on: state.image) {
        case .live(let id)?:
            guard let owner = state.image.topic(id) else { return Decision(.failure(.discarded)) }
            return Decision(.failure(.inUse(by: owner.name)))
        case .retired(let retirement)?:
            guard let former = retirement.remains?.name else { return Decision(.failure(.discarded)) }
            if former != topic.name { topic.add(CopyOrigin(.archive, of: former)) }
            copies += state.image.formerCopies(ofTopicNamed: former)
            last = max(last, retirement.leaderEpoch)
        case nil:
            guard !isDeleted else { return Decision(.failure(.discarded)) }
            last = max(last, .zero)
        }
        guard last < Self.epochMax else { return Decision(.failure(.noEpochLeft)) }
        let epoch = LeaderEpoch(last.rawValue + Self.epochGap)
        var plan = TopicPlan(state, ignoresPolicies: ignoresPolicies)
        var created: CreatedTopic
        do throws(CreateTopicRefusal) {
            created = try plan.add(topic, in: folder, firstEpoch: epoch, using: &entropy)
        } catch {
            return Decision(.failure(.topic(error)))
        }
        guard !validateOnly else {
            created.id = .zero
            return Decision(.success(created))
        }
        var records = [.tierRemoved(folder: folder.id)] + plan.records
        records += folder.commits(of: pointers, isAdopted: isReadOnly != true)
        records += (erasures ?? []).records(placedOn: created.id, named: created.name, in: state.image)
        for place in copies.indices { copies[place].topic = created.id }
        records += copies.records(asFormerOf: created.name)
        return Decision(.success(created), records: records)
    }

    /// Not inlined: the optimizer of Swift 6.3 crashes ("Found ownership error") if `decide` reads the `TierImage`.
    @inline(never)
    private func folderState(on image: MetadataImage) -> TierState? { image.tier(inFolder: folder.id)?.state }
}

extension NewTopic {
    /// A topic that comes back under another name stays within reach of erasures and masks on its former name.
    fileprivate mutating func add(_ origin: CopyOrigin) {
        let edges = CopyOrigin.list(configs.first { $0.name == CopyOrigin.settingName }?.value) + [origin]
        configs.removeAll { $0.name == CopyOrigin.settingName }
        configs.append(Config(name: CopyOrigin.settingName, value: CopyOrigin.text(of: edges)))
    }
}

extension TierFolder {
    /// The records that put the manifests of a restored topic into effect.
    func commits(of pointers: [TierPointer?], isAdopted: Bool = true) -> [MetadataRecord] {
        pointers.enumerated().compactMap { index, pointer in
            guard var pointer else { return nil }
            pointer.isAdopted = isAdopted
            return .tierCommitted(folder: id, PartitionIndex(Int32(index)), pointer)
        }
    }
}
