// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Linking
import Metadata
import Primitives
import Testing
import WireProtocol

@Suite("Links: the orders of erasure at both ends")
struct ErasureGapsTests {
    private static let topic = TopicID(high: 1, low: 1)
    private static let open = Offset(.max)

    private func gaps(own: [String], theirs: [String], of source: TopicID = sourceID) -> [[String]] {
        let scope = ErasureScope(name: "orders", id: Self.topic, ends: [Offset(9)])
        let mirror = Mirror(
            topic: Self.topic, link: "dr", sourceTopic: "orders", sourceID: sourceID, generation: 1, state: .mirroring)
        let gaps = ErasureGaps(
            own: own.map { Erasure(ErasureOrder(id: $0, scopes: [scope], subjectField: "key", subjects: nil)) },
            theirs: theirs.map { id in .with { ($0.id, $0.topicID) = (id, source) } }, mirrors: [mirror])
        return [gaps.here.map(\.id), gaps.there.map(\.id)]
    }

    private func handover(_ end: Int64, at time: Int64? = 1_000, abortedFrom first: Int64? = nil) -> Handover {
        var handover = Handover(
            end: Offset(end), aborted: first.map { [.init(producer: ProducerID(1), firstOffset: Offset($0))] } ?? [])
        handover.time = time.map { Timestamp($0) }
        return handover
    }

    @Test("an order counts once, whichever link or repetition has brought it, and lacks in either direction")
    func directions() {
        #expect(gaps(own: ["a.dr", "b", "b.1f"], theirs: ["a", "a.2e", "c", "c.3d"]) == [["c"], ["b"]])
        #expect(gaps(own: ["a"], theirs: ["a.1f.dr"]) == [[], []])
    }

    @Test("an order of another topic at the source does not stand for the mirrored one")
    func otherTopic() {
        #expect(gaps(own: ["a"], theirs: ["a", "b"], of: TopicID(high: 9, low: 9)) == [[], ["a"]])
    }

    @Test("the successor spares what it has got since the takeover, unless the order is known to be later")
    func successor() {
        let handovers = [handover(5), handover(7, at: 2_000), handover(0, at: nil)]
        #expect(
            ErasureReach.inSuccessor(after: handovers, orderedAt: Timestamp(999)) == [Offset(5), Offset(7), Offset(0)])
        #expect(
            ErasureReach.inSuccessor(after: handovers, orderedAt: Timestamp(1_000)) == [
                Self.open, Offset(7), Offset(0),
            ])
    }

    @Test("the former source erases all its tail, also beyond the successor's ends and in partitions that only it has")
    func predecessor() {
        let handovers = [handover(5), handover(5), handover(9, abortedFrom: 3)]
        let ends = ErasureReach.inPredecessor(of: 4, [Offset(4), Offset(5), Offset(4)], after: handovers)
        #expect(ends == [Offset(4), Self.open, Self.open, Self.open])
    }
}
