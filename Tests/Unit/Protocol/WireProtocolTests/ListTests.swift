// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Testing
import WireProtocol

@Suite("Lists of the admin RPC")
struct ListTests {
    /// Why each list that is not paged fits into a message. A method's name alone stands for all of its lists.
    private static let bounds: [String: [String]] = [
        "one item for each node": [
            "ClusterInfo.brokers", "ClusterInfo.controllers", "Balance.brokers", "VoterChange", "NodeList.nodes",
            "NodeList.lakeWorkers", "PortalAnnounce", "TierStatus.brokers", "TierCheck", "TierFlush.brokers",
            "TopicList.unreachable", "PartitionMoveList.unreachable", "GroupList.unreachable", "GroupLag.unreachable",
            "TransactionList.unreachable", "SuccessionList.listeners",
        ],
        "one item for each that the request names": [
            "TopicDescribe", "TopicCreate", "TopicAlter", "TopicDelete", "TopicTrim", "PartitionMove", "GroupDescribe",
            "GroupDelete", "ConfigDescribe", "ConfigAlter", "TransactionDescribe", "TransactionAbort", "OffsetLookup",
            "LinkOffsets", "ShareExport", "CopyAnnounce", "SuccessionList.topics",
        ],
        "the partitions of one page of topics, which the asking broker names": ["BrokerState"],
        "what one topic or one group has": [
            "CopyGraph", "GroupOffsetReset", "TierFlush.partitions", "TopicRestore", "TierPurge",
        ],
        "the features, settings, checks or parts that the code declares": [
            "ClusterInfo.features", "FeatureUpdate", "Health", "Doctor.checksRun", "ConfigList",
            "SecurityDescribe.safeguards", "TierClaim", "LinkDuties", "LinkDrill", "ClusterSnapshot",
            "ClusterRestore.parts",
        ],
        "the value of one setting": ["Doctor.acknowledgements", "NodeList.acknowledgements"],
        "the doctor abridges the findings of a check": ["Doctor.findings"],
        "each metric has a limit of series": ["Metrics"],
        "`ClientListResponse.init(merging:)` cuts the list, and says so": ["ClientList"],
        "BalanceService.plannedMoveCountMax": ["Balance.moves"],
        "AlterPolicies.countMax": ["PolicyList"],
        "PortalBoard.countMax": ["NodeList.failingJobs"],
        "TestPolicies.violationCountMax": ["PolicyTest"],
        "AlterAccessEntries.changeCountMax": ["AccessAlter"],
        "5,000 revoked certificates": ["SecurityDescribe.revocations"],
        "200 open and 250 certified erasure orders": ["ErasureList", "ErasureOrders"],
        "one item for each life of a cluster in the object store": ["ClusterLives"],
        "the request says where to continue in a log, a folder or an export": [
            "TierVerify", "UserExport", "GroupsRead",
        ],
        "Link.linkCountMax": ["LinkStatus.links"],
        "paged together with the links' mirrors, as `LinkStatusRow`": ["LinkStatus.copies", "LinkStatus.formerCopies"],
        "LinkDutyReport.findingCountMax": ["LinkCreate.findings", "LinkAlter.findings"],
        "LossSet names at most ten losses of a check": [
            "LinkTakeOver.unaccepted", "LinkFailback.unaccepted", "ClusterRestore.unaccepted",
        ],
        "an `AbridgedResponse` counts what does not fit": [
            "LinkCreate.topics", "LinkAlter.topics", "LinkDelete", "LinkForget", "LinkTakeOver.topics",
            "LinkTakeOver.warnings", "LinkFailback.topics", "LinkFailback.warnings", "ClusterRestore.topics",
        ],
    ]

    /// The lists of a method's response, without the one that is paged.
    private static func unpagedLists<Method: DeclaredMethod>(of method: Method) throws -> [String] {
        var finder = ListFinder(pagedRow: nil)
        if Method.Request.self is any PagedRequest.Type, let paged = Method.Response.self as? any PagedResponse.Type {
            finder = ListFinder(pagedRow: rowType(of: paged))
        }
        var response = Method.Response()
        try response.fields(&finder)
        return finder.names
    }

    private static func rowType<Response: PagedResponse>(of: Response.Type) -> Any.Type { Response.Row.self }

    @Test("every list in a response is paged or has a stated bound")
    func everyListIsBounded() throws {
        let stated = Set(Self.bounds.values.joined())
        var used: Set<String> = []
        for method in Admin.catalogue {
            let name = method.descriptor.name
            for list in try Self.unpagedLists(of: method) {
                let matches = stated.intersection([name, "\(name).\(list)"])
                #expect(!matches.isEmpty, "\(name).\(list) needs a cursor or a bound")
                used.formUnion(matches)
            }
        }
        #expect(stated.subtracting(used).sorted() == [])
    }

    @Test("merged pages end where the first coordinator's page ends")
    func merging() {
        func page(_ ids: String..., hasMore: Bool) -> Admin.TransactionListResponse {
            .with { ($0.transactions, $0.hasMore) = (ids.map { id in .with { $0.transactionalID = id } }, hasMore) }
        }
        let pages = [
            page("c", "f", hasMore: true), page("d", "h", hasMore: true), page("e", "g", hasMore: false),
        ]
        let merged = Admin.TransactionListResponse(merging: pages)
        #expect(merged.rows.map(\.transactionalID) == ["c", "d", "e", "f"])
        #expect(merged.hasMore)
    }
}

@Suite("Answers about many topics")
struct LongAnswerTests {
    private static func names(_ count: Int, length: Int) -> [String] {
        (100_000..<100_000 + count).map { String(repeating: "x", count: length - 6) + "\($0)" }
    }

    private func fits(_ message: some Message) -> Bool { Payload(message).byteCount <= RPCLimits().messageBytesMax }

    @Test("the pages of a status join to the same mirrors, copies and former copies")
    func linkStatus() {
        func link(_ name: String, _ topics: String...) -> Admin.LinkStatus {
            .with { ($0.name, $0.mirrors) = (name, topics.map { topic in .with { $0.topic = topic } }) }
        }
        var whole = Admin.LinkStatusResponse()
        whole.links = [link("east", "b", "e"), link("idle"), link("west", "a", "d")]
        whole.copies = [("b", "1"), ("b", "2"), ("c", "1")].map { pair in .with { ($0.topic, $0.clusterID) = pair } }
        whole.formerCopies = [.with { $0.copy.topic = "f" }]
        #expect(whole.rows.map(\.cursor) == ["a", "b", "c", "d", "e", "f"])

        var (first, second) = (whole, whole)
        (first.rows, second.rows) = (Array(whole.rows[..<2]), Array(whole.rows[2...]))
        #expect(first.links.map(\.mirrors.count) == [1, 0, 1] && first.copies.count == 2 && first.formerCopies.isEmpty)
        first.append(second)
        #expect(first == whole)
    }

    @Test("a failover of 20,000 topics lists those that lack most, and counts the others")
    func failover() {
        var whole = Admin.LinkSwitchResponse()
        whole.topics = Self.names(20_000, length: 249).map { name in .with { ($0.name, $0.unmirroredCount) = (name, 1) }
        }
        whole.topics[19_999].unmirroredCount = 2
        let answer = whole.fittingMessage()
        #expect(fits(answer) && answer.topics.last == whole.topics.last && answer.warnings.count == 1)
        #expect(answer.omittedCount == 19_000 && answer.omittedUnmirroredCount == 19_000)

        whole.topics.removeLast(10_000)
        #expect(whole.fittingMessage() == whole)
    }

    @Test("a restore gives up its table of topics before the names of those that lack records", arguments: [100, 249])
    func restore(nameLength: Int) {
        let names = Self.names(20_000, length: nameLength)
        var records = Admin.Check.with { $0.name = "records" }
        records.flaws = names.map { Admin.Flaw("records:\($0)", "it lacks records") }
        var whole = Admin.ClusterRestoreResponse.with { $0.verdict = Admin.Verdict([records]) }
        whole.topics = names.map { name in .with { ($0.name, $0.byteCount) = (name, 1) } }
        let answer = whole.fittingMessage()
        let kept = answer.verdict.checks[0]
        #expect(fits(answer) && answer.topics.count + Int(answer.omittedCount) == 20_000)
        #expect(answer.omittedByteCount == answer.omittedCount)
        #expect(kept.flaws.count + Int(kept.omittedCount) == 20_000 && (kept.omittedCount == 0) == (nameLength == 100))
    }
}

/// Names the lists among the fields of a message.
private struct ListFinder: FieldVisitor {
    let pagedRow: Any.Type?
    var names: [String] = []

    mutating func field<Value: FieldValue>(_: UInt32, _: StaticString, _: inout Value, since: Since) {}
    mutating func field<Value: FieldValue>(_: UInt32, _: StaticString, _: inout Value?, since: Since) {}

    mutating func field<Value: FieldValue>(_: UInt32, _ name: StaticString, _: inout [Value], since: Since) {
        if Value.self != pagedRow { names.append("\(name)") }
    }
}
