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
        // These fail beyond one message, as docs/reference/clients.md says.
        "one message, for the topics of the request or of a link": [
            "LeaderElect", "LinkStatus", "LinkCreate", "LinkAlter", "LinkDelete", "LinkForget", "LinkTakeOver",
            "LinkFailback", "MirrorProgress", "ClusterRestore.topics", "ClusterRestore.unaccepted",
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

    @Test("merged pages end where the first coordinator's page ends, and skip what an older broker repeats")
    func merging() {
        func page(_ ids: String..., hasMore: Bool) -> Admin.TransactionListResponse {
            .with { ($0.transactions, $0.hasMore) = (ids.map { id in .with { $0.transactionalID = id } }, hasMore) }
        }
        let pages = [
            page("c", "f", hasMore: true), page("d", "h", hasMore: true), page("a", "b", "e", "g", hasMore: false),
        ]
        let merged = Admin.TransactionListResponse(merging: pages, after: "b")
        #expect(merged.rows.map(\.transactionalID) == ["c", "d", "e", "f"])
        #expect(merged.hasMore)
    }
}

/// Names the lists among the fields of a message.
private struct ListFinder: FieldVisitor {
    let pagedRow: Any.Type?
    var names: [String] = []

    mutating func field<Value: FieldValue>(_: UInt32, _: StaticString, _: inout Value, since: FeatureLevel) {}
    mutating func field<Value: FieldValue>(_: UInt32, _: StaticString, _: inout Value?, since: FeatureLevel) {}

    mutating func field<Value: FieldValue>(_: UInt32, _ name: StaticString, _: inout [Value], since: FeatureLevel) {
        if Value.self != pagedRow { names.append("\(name)") }
    }
}
