// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ClusterControl
import FakePorts
import Groups
import KafkaClient
import Linking
import Metadata
import Primitives
import ShareGroups
import Testing
import WireProtocol

@Suite("Links: what groups need")
struct GroupInventoryTests {
    private let pair: LinkedPair
    /// The group `billing` and the share group `workers` read the mirror.
    private var source = LinkedPair.groups(at: 7)

    init() throws {
        pair = try LinkedPair()
        source.shares["workers"] = [.with { $0.topic = "orders" }]
        source.protocols = ["billing": "consumer", "workers": "share", "billing-eu": "streams", "others": "share"]
    }

    private func names(_ findings: [Admin.LinkFinding]) -> [String] { findings.map { "\($0.kind) \($0.resource)" } }

    private func names(by check: (inout LinkRound) -> Void) -> [String] {
        var round = pair.round
        check(&round)
        return names(round.report(at: .none).findings).sorted()
    }

    @Test("groups that cannot follow are named, if they read the link's topics")
    mutating func obstacles() {
        #expect(names { GroupInventory.check(source, in: &$0) } == [])
        #expect(names { GroupInventory.checkUncopied(source, in: &$0) } == ["lack queue:workers"])
        var doubt = SourceGroups.Doubt()
        doubt.repeatCount = 3
        (source.protocols["billing"], source.doubts["workers"]) = ("streams", doubt)
        source.groupFaults["others"] = RemoteFault(.unsupported, "no such request")
        let expected = ["failure queue:others", "lack group:billing", "lack queue:workers"]
        #expect(names { GroupInventory.check(source, in: &$0) } == expected)
    }

    @Test("a group's other topics and its Streams topics are named with the command that adds them")
    mutating func topics() {
        let topics = ["orders", "billing-eu-n-changelog", "billing-notes", "workers-n-changelog"]
        source.otherTopics["others"] = ["billing-notes"]
        #expect(GroupInventory.checkTopics(of: source, among: topics, in: pair.round).isEmpty)
        source.otherTopics["billing"] = ["refunds"]
        let found = GroupInventory.checkTopics(of: source, among: topics + ["billing-n-changelog"], in: pair.round)
        #expect(names(found) == ["lack group:billing"])
        #expect(found.first?.remedy == "Run 'myelin link alter west --add-topics billing-n-changelog,refunds'.")
    }

    @Test("a group is sent again if it has changed, was refused, or is in conflict")
    func news() {
        var (copied, round) = (CopiedOffsets(), pair.round)
        let all = source.messages
        let taken = Admin.MirroredGroupOutcome()
        _ = copied.settle(all.map { ($0, taken) }, of: all, in: &round)
        #expect(copied.news(among: all).isEmpty && copied.news(among: LinkedPair.groups(at: 5).messages).count == 1)
        #expect(names { copied.report(in: &$0) } == [])
        let refused = Admin.MirroredGroupOutcome.with { $0.error = RPCError(.unavailable, "no coordinator") }
        _ = copied.settle([(all[0], .with { $0.conflictCount = 1 }), (all[1], refused)], of: all, in: &round)
        #expect(copied.news(among: all) == all)
        #expect(names { copied.report(in: &$0) } == ["failure queue:workers", "lack group:billing"])
    }

    @Test("an offset beyond the end of its epoch is cut, and one that cannot be validated is not copied")
    mutating func epochs() {
        let epoch = SourceGroups.Epoch(LeaderEpoch(2), of: orders)
        source.epochs["billing"] = [orders: epoch]
        for (end, expected) in [(Offset(9), Offset(7)), (Offset(4), Offset(4))] {
            source.cut(at: [epoch: .success(end)])
            #expect(source.offsets["billing"]?.map(\.offset) == [expected])
        }
        source.cut(at: [epoch: .failure(RemoteFault(.unreachable, "no answer"))])
        #expect(source.offsets.isEmpty && names { GroupInventory.check(source, in: &$0) } == ["failure group:billing"])
    }

    @Test("a share state in records that the source has lost is cut where its epoch ends")
    func lostJobs() {
        var source = SourceGroups()
        let epoch = SourceGroups.Epoch(LeaderEpoch(2), of: orders)
        source.shares["workers"] = [.with { ($0.topic, $0.state) = ("orders", ShareState(end: Offset(9)).encoded()) }]
        source.epochs["workers"] = [orders: epoch]
        source.cut(at: [epoch: .success(Offset(4))])
        #expect(source.shares["workers"]?.map(\.state) == [ShareState(end: Offset(4)).encoded()])
    }

    // MARK: Settings

    private static let (reset, limit) = ("share.auto.offset.reset", "share.delivery.count.limit")

    private func plan(_ groups: [GroupID: Result<SourceGroupSettings.Values, RemoteFault>]) -> GroupSettingsPlan {
        var settings = SourceGroupSettings()
        settings.groups = groups
        let defaults = [Self.reset: "latest", Self.limit: "5", "errors.deadletterqueue.topic.name": ""]
        return GroupSettingsPlan(settings, of: source, defaults: defaults, in: pair.round)
    }

    private func words(_ plan: GroupSettingsPlan) -> [String] {
        plan.changes.map { "\($0.key.group) \($0.key.name)=\($0.value ?? "")" }
    }

    private func setHere(_ value: String) throws {
        let change = AlterConfigs.Change(.set, name: Self.reset, value: value)
        _ = try pair.cluster.run(AlterConfigs([(ConfigTarget(.group, name: "workers"), [change])]))[0].get()
    }

    @Test("own settings follow for every group, and a broker's default for the queues that read the link's topics")
    func settings() {
        let values: SourceGroupSettings.Values = [
            Self.reset: ("earliest", true), Self.limit: ("9", false), "streams.num.standby.replicas": ("1", true),
        ]
        let made = plan(["workers": .success(values), "others": .success(values)])
        let expected = ["others \(Self.reset)=earliest", "workers \(Self.reset)=earliest", "workers \(Self.limit)=9"]
        #expect(words(made) == expected && made.gained.count == 3 && made.findings.isEmpty)
        let buried = plan(["workers": .success(["errors.deadletterqueue.topic.name": ("dead", true)])])
        #expect(names(buried.findings) == ["lack queue:workers"])
    }

    @Test("a source that refuses to list the groups with settings is a loss, and one that has no such list is not")
    func unlisted() {
        let expectations = [
            (RemoteFault(code: 31, "the list"), ["lack groups:settings"]), (RemoteFault(.unsupported, "old"), []),
        ]
        for (fault, expected) in expectations {
            var settings = SourceGroupSettings()
            settings.listingFault = fault
            #expect(names(GroupSettingsPlan(settings, of: source, defaults: [:], in: pair.round).findings) == expected)
        }
    }

    @Test("the standby's own setting stays and is named, and the link's is removed only when the source says so")
    func ownership() throws {
        let gained = plan(["workers": .success([Self.reset: ("earliest", true)])]).gained
        try setHere("earliest")
        let unset = Result<SourceGroupSettings.Values, RemoteFault>.success([Self.reset: ("latest", false)])
        #expect(
            words(plan(["workers": unset])) == [] && names(plan(["workers": unset]).findings) == ["lack queue:workers"])
        _ = try pair.cluster.run(NoteCopiedItems(CopiedItemsChange(link: "west", .groups, added: gained))).get()
        #expect(
            words(plan(["workers": unset])) == ["workers \(Self.reset)="] && plan(["workers": unset]).lost == gained)
        let denied = plan(["workers": .failure(RemoteFault(code: 30, "the settings"))])
        #expect(words(denied) == [] && denied.lost == [] && names(denied.findings) == ["failure queue:workers"])
    }

    @Test("a group without members is seen by its commits")
    func committing() {
        func groups(_ offsets: [String: Int64]) -> SourceGroups {
            var found = SourceGroups()
            for (name, offset) in offsets { found.offsets[GroupID(name)] = [.with { $0.offset = Offset(offset) }] }
            return found
        }
        var earlier = groups(["idle": 1, "busy": 1])
        let later = groups(["idle": 1, "busy": 2, "new": 1])
        #expect(later.committing(since: earlier) == [GroupID("busy"), GroupID("new")])
        earlier.listingFaults = [RemoteFault(.timedOut, "no answer")]
        #expect(later.committing(since: earlier) == [GroupID("busy")])
    }
}
