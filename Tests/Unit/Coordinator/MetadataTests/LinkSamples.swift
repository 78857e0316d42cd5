// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Settings

private let partition = PartitionID(topic: topicID, index: PartitionIndex(2))
private let sourceID = TopicID(high: 7, low: 8)
private let handover = Handover(end: Offset(90), aborted: [.init(producer: ProducerID(0), firstOffset: Offset(0))])
private let tail = ReplicaAccount(replica: NodeID(1), from: Offset(80), end: Offset(95), recordCount: 12)
private let items = CopiedItemsChange(
    link: "west", .acls, added: [CopiedItem(.min), CopiedItem(5)], removed: [CopiedItem(.max)])

private let link = {
    var link = Link(name: "west", source: ["a:9092", "[::1]:9093"], sourceConfig: "/etc/west", topics: ["pay.*", "t"])
    (link.sourceCluster, link.excluded, link.prefix) = ("there", ["pay.test"], "west.")
    (link.parts, link.state) = ([.acls, .portal], .paused)
    link.lastDrill = LinkDrill(time: Timestamp(1_700_000_000_000), checks: ["c"], findings: ["grün"], findingCount: 300)
    return link
}()

private let linkWithSettings = {
    var link = Link(name: "l", source: ["a:1"], topics: [])
    link.mirrorSettings = ["retention.ms": "5", "cleanup.policy": ""]
    return link
}()

private let linkWithLosses = {
    var link = Link(name: "l", source: ["a:1"], topics: [])
    link.failoverLosses = [LinkLoss("user:mkt", "the user is missing")]
    return link
}()

private let changedMirror = {
    var mirror = Mirror(
        topic: topicID, link: "l", sourceTopic: "t", sourceID: sourceID, generation: 1, state: .writable)
    mirror.changedSettings = ["retention.ms"]
    return mirror
}()

private let failbackLoss = {
    var loss = LossManifest(
        partition: partition, leaderEpoch: LeaderEpoch(4), electedLeader: NodeID(1), lastKnownLeader: .none,
        inSyncReplicas: [], eligibleLeaderReplicas: [], time: Timestamp(1_700_000_000_000), logEnd: Offset(80))
    (loss.cause, loss.accounts) = (.failback, [tail])
    return loss
}()

private let continuityChanges: [Continuity.Change] = [
    .endsWith(.init(offsets: Offset(88)..<Offset(90), checksum: .max)),
    .caughtUp(.init(end: Offset(90), time: Timestamp(1_700_000_000_000))), .keepsHistory(below: .zero),
    .skips(.init(Offset(5)..<Offset(9), isTrim: true)), .skips(.init(Offset(20)..<Offset(30), isTrim: false)),
    .agreesAgain, .diverged(at: Offset(89)), .mayMissDeletes(from: Offset(40)),
]

private let continuity = {
    var continuity = continuityChanges.reduce(into: Continuity()) { $0.apply($1) }
    (continuity.startMin, continuity.acceptsMissedDeletes) = (Offset(3), true)
    return continuity
}()

private let datedHandover = {
    var handover = Handover(end: Offset(90))
    (handover.time, handover.start) = (Timestamp(1_700_000_000_000), Offset(7))
    return handover
}()

/// The part of `sampleRecords` that is about links.
let sampleLinkRecords: [(name: String, record: MetadataRecord)] = [
    ("link-set", .link(.linkSet(link))),
    ("link-set-plain", .link(.linkSet(Link(name: "l", source: ["a:1"], topics: [])))),
    ("link-set-settings", .link(.linkSet(linkWithSettings))),
    ("link-set-losses", .link(.linkSet(linkWithLosses))),
    ("mirror-set-changed", .link(.mirrorSet(changedMirror))),
    ("link-removed", .link(.linkRemoved("west"))),
    ("link-items-copied", .link(.itemsCopied(items))),
    (
        "mirror-set",
        .link(
            .mirrorSet(
                Mirror(
                    topic: topicID, link: "west", sourceTopic: "t", sourceID: sourceID, generation: 3,
                    state: .savingTail)))
    ),
    ("mirror-removed", .link(.mirrorRemoved(topicID))),
    (
        "mirror-partition-sealed",
        .link(.mirrorPartitionSet(partition, MirrorPartition(handover: handover, isSealed: true)))
    ),
    (
        "mirror-partition-saved",
        .link(.mirrorPartitionSet(partition, MirrorPartition(handover: Handover(end: .zero), savedTail: tail)))
    ),
    (
        "mirror-partition-cut",
        .link(.mirrorPartitionSet(partition, MirrorPartition(cut: LogCut(offset: .zero, epoch: LeaderEpoch(4)))))
    ),
    (
        "copy-set",
        .link(.copySet(TopicCopy(topic: topicID, cluster: "c", link: "l", region: "eu-north", name: "west.t")))
    ),
    ("copy-protected", .link(.copySet(protectedCopy))),
    ("copy-removed", .link(.copyRemoved(topicID, cluster: "c", link: "l"))),
    ("mirror-partition-dated", .link(.mirrorPartitionSet(partition, MirrorPartition(handover: datedHandover)))),
    ("continuity-set", .link(.continuitySet(partition, continuity))),
    ("loss-failback", .lossRecorded(failbackLoss)),
]

/// One of every command about links, with every field at a value of its own.
let sampleLinkCommands: [any ControllerCommand] = [
    AlterLink(
        "west",
        [
            .create(link), .state(.idle), .source(["b:1"]), .sourceConfig(nil), .addTopics(["a"]), .removeTopics(["b"]),
            .excluded(["c"]), .parts([.users]), .drill(LinkDrill(time: Timestamp(1), checks: [], findings: [])),
            .mirrorSettings(["retention.ms": "5"]), .delete,
        ], validateOnly: true),
    AnnounceCopies(
        cluster: "c", link: "l", region: "eu", [.init(of: topicID, named: "t")], keeping: [sourceID], validateOnly: true
    ),
    NoteContinuity([.init(continuityChanges, of: partition, in: LeaderEpoch(2))]),
    AcceptMirrorGaps(missedDeletes: [topicID], skips: [sourceID]),
    NoteCopiedItems(items), RaiseGenerations([topicID: 4]),
    ReportMirrors(
        [MirrorReport.Step.stopped(handover), .sealed, .saved(tail)].map {
            MirrorReport($0, of: partition, in: LeaderEpoch(2), generation: 3)
        }),
    StartMirrors(link: "west", [NewMirror(NewTopic(name: "west.t"), of: "t", id: sourceID)], validateOnly: true),
    Supersede(
        .failBack, link: link, [Successor(of: topicID, name: "t", id: sourceID, generation: 2, handovers: [handover])],
        validateOnly: true),
    TakeOver(link: "west", topics: [topicID], sourceGenerations: [topicID: 5], supersedes: false),
]

let sampleLinkRefusals: [LinkRefusal] = [
    .invalidName("x"), .exists("x"), .unknown("x"), .tooMany(countMax: 1),
    .invalidSource(["x"]),
    .invalidTopics("x"), .tooManyPatterns(countMax: 1), .invalidPrefix("x"), .hasMirrors(["t"]),
    .isNotActive("x", .idle),
    .unknownTopic("t"), .topicIsTaken("t"), .wrongState(topic: "t", .takingOver), .wrongState(topic: "t", nil),
    .staleGeneration(topic: "t", own: 2, other: 1), .topic("t", .duplicate),
]

private let protectedCopy: TopicCopy = {
    var copy = TopicCopy(topic: topicID, cluster: "c", link: "l", region: nil, name: "t")
    copy.protection = Protection(classification: .personal, maskedFields: ["card"])
    copy.places = [
        ReportedPlace(.topic, cluster: "d", name: "t", region: "eu-north", parent: nil, route: .mirror),
        ReportedPlace(.tier, cluster: "d", name: "t", region: nil, parent: 0, route: .tier),
    ]
    return copy
}()
