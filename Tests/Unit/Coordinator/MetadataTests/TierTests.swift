// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Governance
import Metadata
import Primitives
import Settings
import Testing

private let on = ["remote.storage.enable": "true"]
private let off = ["remote.storage.enable": "false", "remote.log.delete.on.disable": "true"]

extension Deciding {
    init(stores: [String?]) throws {
        try self.init(brokers: [])
        for (place, store) in stores.enumerated() {
            _ = try register(Int32(place + 1), store: store).get()
            try beat(Int32(place + 1))
        }
    }

    fileprivate mutating func register(_ id: Int32, store: String?) throws -> RegisterBroker.Outcome {
        var registration = Self.registration(id)
        registration.store = store
        return try run(registration)
    }

    mutating func create(_ name: String = "t", _ configs: [String: String] = ["remote.storage.enable": "true"]) throws
        -> CreateTopics.Outcome.Element
    {
        let configs = configs.map { NewTopic.Config(name: $0.key, value: $0.value) }
        return try run(CreateTopics([NewTopic(name: name, partitionCount: 2, configs: configs)]))[0]
    }

    fileprivate mutating func alter(_ configs: [String: String]) throws -> AlterConfigRefusal? {
        let changes = configs.map { AlterConfigs.Change(.set, name: $0.key, value: $0.value) }
        return try run(AlterConfigs([(ConfigTarget(.topic, name: "t"), changes)]))[0].refusal
    }

    /// The first commit of partition 0 of the topic `t`.
    func firstCommit() throws -> TierCommit {
        let topic = try #require(image.topic(named: "t"))
        let pointer = TierPointer(
            epoch: topic.partitions[0].leaderEpoch, sequence: 1, manifestByteCount: 100, start: Offset(5),
            end: Offset(50), lastEpoch: .zero, byteCount: 1_000)
        let folder = try #require(image.tier(of: topic.id)).folder
        return TierCommit(partition: topic.partitionIDs[0], folder: folder.id, previousSequence: 0, pointer: pointer)
    }

    /// Runs a command, and compares the two ways to a delta and the image with its snapshot.
    @discardableResult
    mutating func checked<Command: ControllerCommand>(
        _ command: Command, changing tiers: [PartitionID]? = nil
    ) throws -> Command.Outcome {
        var (recorder, chance, before) = (MetadataDeltaRecorder(from: image), entropy, image)
        for record in command.decide(on: state, using: &chance).records { try recorder.replay(record) }
        let outcome = try run(command)
        #expect(recorder.delta() == MetadataDelta(from: before, to: image))
        #expect(tiers == nil || recorder.delta().tiers == tiers)
        before = try MetadataSnapshot(
            decoding: MetadataSnapshot(image: image, nextOffset: nextOffset, term: Term(1)).encoded()
        ).image
        #expect(before == image)
        return outcome
    }
}

@Suite("the tier in the metadata")
struct TierTests {
    @Test("the tier needs one store, which a later broker must share")
    func stores() throws {
        func refusal(_ stores: [String?], name: String = "t") throws -> CreateTopicRefusal? {
            var deciding = try Deciding(stores: stores)
            return try deciding.create(name).refusal
        }
        #expect(try refusal(["a", nil]) == .config(.tier(.noStore(broker: 2))))
        #expect(
            try refusal(["a", "b"]) == .config(.tier(.storesDiffer(broker: 1, store: "a", other: 2, otherStore: "b"))))
        #expect(try refusal(["a"], name: "_schemas") == .config(.tier(.internalTopic)))

        var deciding = try Deciding(stores: ["a"])
        _ = try deciding.create().get()
        #expect(try deciding.register(2, store: nil).refusal == .noStore)
        #expect(try deciding.register(2, store: "b").refusal == .otherStore(of: NodeID(1), store: "a"))
        // A stopped cluster can move to a copy of its store.
        try deciding.fence(1)
        #expect(try deciding.register(2, store: "b").refusal == nil)
    }

    @Test("replication through the store needs one store for all brokers")
    func relay() throws {
        let relayed = ["myelin.replication.via": "store"]
        let problem = SettingError.tier(.relayWithoutSharedStore(broker: 2))
        for other in [nil, "b"] as [String?] {
            var apart = try Deciding(stores: ["a", other])
            #expect(try apart.create("t", relayed).refusal == .config(problem))
            _ = try apart.create("t", [:]).get()
            #expect(try apart.alter(relayed) == .setting(problem))
        }
        var deciding = try Deciding(stores: ["a"])
        #expect(try deciding.create("_schemas", relayed).refusal == .config(.tier(.relayOfInternalTopic)))
        _ = try deciding.create("t", relayed).get()
        #expect(try deciding.register(2, store: nil).refusal == .noStore)
    }

    @Test("the settings of a tiered topic follow Kafka's rules")
    func settings() throws {
        let cases: [([String: String], TierProblem?)] = [
            (["local.retention.ms": "1h"], nil),
            (["local.retention.ms": "-1", "retention.ms": "-1"], nil),
            (["local.retention.ms": "-1"], .localExceedsTotal(name: "retention.ms", local: -1, total: 604_800_000)),
            (
                ["local.retention.bytes": "9", "retention.bytes": "8"],
                .localExceedsTotal(name: "retention.bytes", local: 9, total: 8)
            ),
            (["remote.log.copy.disable": "true"], nil),
            (
                ["remote.log.copy.disable": "true", "local.retention.ms": "1h"],
                .localLimitWithoutCopy(name: "retention.ms")
            ),
            (["remote.storage.enable": "false"], .disableWithoutDelete),
            (["cleanup.policy": "compact"], nil),
        ]
        for (configs, problem) in cases {
            var deciding = try Deciding(stores: ["a"])
            _ = try deciding.create().get()
            #expect(try deciding.alter(configs) == problem.map { .setting(.tier($0)) }, "\(configs)")
        }
        var deciding = try Deciding(stores: ["a"])
        _ = try deciding.create().get()
        let forgetful = ReplaceConfigs([(ConfigTarget(.topic, name: "t"), [])])
        #expect(try deciding.run(forgetful)[0].refusal == .setting(.tier(.disableWithoutDelete)))
    }

    @Test("the token in the store is never forgotten, and only a claim adds another's")
    func tokens() throws {
        var deciding = try Deciding(stores: ["s"])
        #expect(try deciding.run(RotateStoreToken(seen: 7)))
        let first = try #require(deciding.image.storeOwnership)
        #expect(first.tokens.count == 1 && first.claim == 0)
        #expect(first.tokens[0].offset.rawValue > deciding.epoch(of: 1).rawValue)
        #expect(try deciding.run(RotateStoreToken(seen: 7, claims: true)))
        for _ in 0..<40 { _ = try deciding.run(RotateStoreToken(seen: 7)) }
        let last = try #require(deciding.image.storeOwnership)
        #expect(last.tokens.count == 16 && last.tokens[0] == .init(7, at: .zero) && last.claim != 0)
    }

    @Test("a broker's folder and the grace period are recorded apart, and a claim of a known token gives a new mark")
    func folders() throws {
        var deciding = try Deciding(stores: ["s"])
        let (broker, mark) = (NodeID(1), FolderMark(files: 3, mount: -4))
        #expect(try !deciding.run(ConfirmStoreUse(by: broker, in: mark)))
        _ = try deciding.run(RotateStoreToken(seen: nil))
        #expect(try deciding.run(ConfirmStoreUse(by: broker, in: mark, graceMilliseconds: 1_000)))
        _ = try deciding.run(ConfirmStoreUse(by: broker, in: mark))
        let end = try #require(deciding.image.storeOwnership?.graceEnd)
        #expect(deciding.image.storeGraceEnd(after: end.advanced(byMilliseconds: -1)) == end)
        #expect(deciding.image.storeGraceEnd(after: end) == nil)
        _ = try deciding.run(ConfirmStoreUse(by: broker, graceMilliseconds: 0))
        let token = try #require(deciding.image.storeOwnership?.tokens.first).value
        _ = try deciding.run(RotateStoreToken(seen: token, claims: true))
        let last = try #require(deciding.image.storeOwnership)
        #expect(last.folders == [broker: mark] && last.graceEnd == nil)
        #expect(last.claim != 0 && last.tokens.count == 2 && last.tokens[0] == .init(token, at: .zero))
    }

    @Test("only the leader moves a pointer, from the one in effect and in the present folder")
    func commits() throws {
        var deciding = try Deciding(stores: ["a"])
        _ = try deciding.create().get()
        let first = try deciding.firstCommit()
        func next(_ change: (inout TierCommit) -> Void) -> TierCommit {
            var commit = first
            (commit.previousSequence, commit.pointer.sequence) = (1, 3)
            change(&commit)
            return commit
        }
        let commits = [
            first, first, next { $0.pointer.epoch = LeaderEpoch(1) }, next { $0.previousSequence = 0 },
            next { $0.pointer.end = Offset(49) }, next { $0.pointer.start = Offset(4) }, next { _ in },
        ]
        let outcome = try deciding.checked(CommitTier(broker: NodeID(1), commits: commits), changing: [first.partition])
        let expected: [TierCommitRefusal?] = [
            nil, nil, .notLeader, .staleSequence(current: 1), .invalidPointer, .invalidPointer, nil,
        ]
        #expect(outcome.map(\.refusal) == expected)
        #expect(try deciding.run(CommitTier(broker: NodeID(2), commits: [first]))[0].refusal == .notLeader)

        #expect(try deciding.alter(off) == nil)
        #expect(try deciding.alter(on) == nil)
        #expect(deciding.image.tierPointer(of: first.partition) == nil)
        #expect(try deciding.run(CommitTier(broker: NodeID(1), commits: [first]))[0].refusal == .notTiered)
        let retired = deciding.image.retiredTiers()
        #expect(retired.map(\.folder.id) == [first.folder] && retired[0].retirement.remains == nil)
    }

    @Test("a deleted topic comes back once, like a new topic, and never after its folder is discarded")
    func restore() throws {
        var deciding = try Deciding(stores: ["a"])
        let old = try deciding.create().get()
        let commit = try deciding.firstCommit()
        try deciding.run(CommitTier(broker: NodeID(1), commits: [commit]))
        try deciding.checked(DeleteTopics([.name("t")]), changing: [])
        let tier = try #require(deciding.image.tier(inFolder: commit.folder))
        #expect(tier.retirement?.remains?.id == old.id && tier.pointer(of: PartitionIndex(0)) == commit.pointer)
        let namesake = try deciding.create().get()
        #expect(try deciding.firstCommit().folder != commit.folder)
        func restore(as name: String) -> RestoreTopic {
            RestoreTopic(
                tier.folder, isDeleted: true, as: name, replicationFactor: 1, configs: [:],
                pointers: [commit.pointer, nil], lastEpoch: LeaderEpoch(7))
        }
        #expect(try deciding.run(restore(as: "t")).refusal == .topic(.exists(namesake.id)))
        try deciding.run(AlterPolicies(setting: [policy("small", topics: "u", ["partitions": "1..1"])]))
        #expect(try deciding.run(restore(as: "u")).refusal != nil)

        let new = try deciding.checked(restore(as: "v")).get()
        let topic = try #require(deciding.image.topic(new.id))
        #expect(new.id != old.id && topic.partitions.map(\.leaderEpoch) == [LeaderEpoch(10_007), LeaderEpoch(10_007)])
        #expect(topic.partitionIDs.map { deciding.image.tierPointer(of: $0)?.isAdopted } == [true, nil])
        #expect(try deciding.run(restore(as: "w")).refusal == .inUse(by: "v"))
        #expect(try deciding.run(RemoveTiers(.discard, [commit.folder])) == [commit.folder])

        try deciding.run(DeleteTopics([.name("v")]))
        #expect(try deciding.run(RemoveTiers(.forget, [commit.folder])) == [commit.folder])
        for step in [RemoveTiers.Step.discard, .forget] {
            #expect(try deciding.checked(RemoveTiers(step, [commit.folder])) == [])
            #expect(try deciding.run(restore(as: "w")).refusal == .discarded)
        }
        #expect(!deciding.image.hasRetiredTiers)
    }
}
