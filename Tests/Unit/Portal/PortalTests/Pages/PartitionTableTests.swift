// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import PortalWeb
import Testing

@Suite("the table of a topic's partitions")
struct PartitionTableTests {
    private func partition(
        _ index: Int32, leader: Int32? = 701, inSync: [Int32] = [701, 702], offsets: Range<Int64>? = 0..<100
    ) -> PartitionsBody.Partition {
        PartitionsBody.Partition(
            partition: index, leader: leader, leaderEpoch: 0, replicas: [701, 702], inSyncReplicas: inSync,
            log: offsets.map {
                .init(start: $0.lowerBound, end: $0.upperBound, stableEnd: $0.upperBound, sizeBytes: 10)
            })
    }

    /// The texts and tags of each row's cells.
    private func rows(_ partitions: [PartitionsBody.Partition], showsBrokers: Bool = true, query: String = "")
        -> [[String]]
    {
        let list = PartitionTable(partitions, showsBrokers: showsBrokers, recordsHref: nil)
            .list(ListQuery(PagePath("partitions"), FormValues(query)))
        return (list.table?.rows ?? []).map { row in
            row.cells.map { $0.content + $0.cellTags.map(\.word).joined(separator: ", ") }
        }
    }

    @Test("trouble comes first and is said in words, and unknown figures are no zeros")
    func trouble() {
        let partitions = [
            partition(0, offsets: 20..<120), partition(1, inSync: [701]),
            partition(2, leader: nil, inSync: [], offsets: nil), partition(3, offsets: nil),
        ]
        #expect(
            rows(partitions).map { $0.joined(separator: "|") } == [
                "Partition 1|Under-replicated|Broker 701|[701, 702]|[701]|0|99|100|10 B|0%",
                "Partition 2|Offline|None|[701, 702]|None|–|–|–|–|–",
                "Partition 3|Leader does not answer|Broker 701|[701, 702]|[701, 702]|–|–|–|–|–",
                "Partition 0|Healthy|Broker 701|[701, 702]|[701, 702]|20|119|100|10 B|0%",
            ])
        let facts = PartitionTable(partitions, showsBrokers: true, recordsHref: nil).facts
        #expect(facts.map(\.figure) == ["4", "1 of 4", "200", "20 B", "0%"])
        #expect(facts[2].meaning == "in 2 of 4 partitions")
    }

    @Test("a tiered topic names what the object store has")
    func tiered() {
        let facts = PartitionTable([partition(0)], showsBrokers: true, recordsHref: nil, tieredByteCount: 500).facts
        #expect(facts[3].meaning == "the object store has 500 B")
    }

    @Test("only an administrator learns the brokers")
    func brokers() {
        let row = rows([partition(0, inSync: [702])], showsBrokers: false)[0]
        #expect(row.contains("1 of 2") && !row.contains { $0.contains("70") })
    }

    @Test(
        "a partition with twice the mean is skewed, unless the topic is nearly empty", arguments: [1, 100] as [Int64])
    func skew(scale: Int64) {
        let partitions = [4, 1, 1].enumerated().map { partition(Int32($0), offsets: 0..<$1 * scale) }
        #expect(rows(partitions).map(\.last) == ["+100%", "−50%", "−50%"])
        #expect(rows(partitions).map { $0[1].contains("Skewed") } == [scale == 100, false, false])
    }

    @Test("many partitions come in pages")
    func pages() {
        let partitions = (0..<120).map { partition($0) }
        #expect(rows(partitions).count == 50)
        #expect(rows(partitions, query: "from=100").map { $0[0] } == (100..<120).map { "Partition \($0)" })
    }
}
