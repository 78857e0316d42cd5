// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import LakeTail
import LakeWorker
import MyelinClient
import Primitives
import Tenancy
import Testing
import WireProtocol

@Suite("Positions of a table")
struct TablePositionsTests {
    func topic(startingAt starts: Int64...) -> [Admin.PartitionInfo] {
        starts.map { start in .with { $0.logStartOffset = Offset(start) } }
    }

    func at(_ offset: Int64, epoch: Int32) -> ReadPosition {
        ReadPosition(offset: Offset(offset), epoch: LeaderEpoch(epoch))
    }

    @Test("only offsets that vanish after the first commit are a gap, also in a partition that is added later")
    func gaps() {
        var positions = TablePositions()
        #expect(positions.align(with: topic(startingAt: 7, 0), at: Timestamp(1)).isEmpty)
        positions.advance(0, to: at(20, epoch: 1))
        positions.advance(1, to: at(5, epoch: 1))
        let gaps = positions.align(with: topic(startingAt: 20, 9, 3, 0), at: Timestamp(2))
        #expect(gaps.map { [Int64($0.partition), $0.from, $0.to] } == [[1, 5, 9], [2, 0, 3]])
        #expect(
            (0..<4).map { positions[$0] } == [at(20, epoch: 1), at(9, epoch: -1), at(3, epoch: -1), at(0, epoch: -1)])
        #expect(positions.distance(to: [Offset(10), Offset(12), Offset(4)]) == 4)
    }

    @Test("a partition without a leader has no offsets that could make a gap")
    func offline() {
        var (positions, partitions) = (TablePositions(), topic(startingAt: 9))
        _ = positions.align(with: topic(startingAt: 0), at: Timestamp(1))
        partitions[0].error = RPCError(.unavailable, "no leader", remedy: "")
        #expect(positions.align(with: partitions, at: Timestamp(2)).isEmpty)
    }

    @Test("the table differs from a diverged log where either of them has left their last shared epoch")
    func divergence() {
        var positions = TablePositions()
        _ = positions.align(with: topic(startingAt: 0), at: Timestamp(1))
        positions.advance(0, to: at(100, epoch: 1))
        positions.advance(0, to: at(150, epoch: 2))
        #expect(positions.divergence(of: 0, from: at(130, epoch: 2)) == Offset(130))
        #expect(positions.divergence(of: 0, from: at(120, epoch: 1)) == Offset(100))
        #expect(positions.divergence(of: 0, from: at(80, epoch: 1)) == Offset(80))
    }

    @Test("a replica that has missed any number of elections takes back exactly what it lacks", arguments: [1, 4, 500])
    func deepElection(count: Int) throws {
        var (positions, partitions) = (TablePositions(), topic(startingAt: 0))
        (partitions[0].replicas, partitions[0].inSyncReplicas) = ([NodeID(1), NodeID(2)], [NodeID(2)])
        _ = positions.align(with: partitions, at: Timestamp(1))
        for epoch in 0...count {
            positions.advance(0, to: at(Int64(100 + epoch), epoch: Int32(epoch)))
            positions.forgetEpochs(settledIn: partitions)
        }
        positions = try #require(TablePositions(summary: positions.summary))
        // The first leader has records that it never replicated.
        positions.rewind(0, to: at(900, epoch: 0))
        #expect(positions[0] == at(100, epoch: 0))
    }

    @Test("after a rewind to an epoch that the table never had, it asks about the one before")
    func unsharedEpoch() {
        var positions = TablePositions()
        _ = positions.align(with: topic(startingAt: 0), at: Timestamp(1))
        positions.advance(0, to: at(100, epoch: 1))
        positions.advance(0, to: at(150, epoch: 3))
        positions.rewind(0, to: at(120, epoch: 2))
        #expect(positions[0] == at(100, epoch: 1))
        positions.rewind(0, to: at(80, epoch: 1))
        #expect(positions[0] == at(80, epoch: 1))
    }

    @Test("a summary gives the same positions back, and a malformed one none")
    func summary() {
        var positions = TablePositions()
        _ = positions.align(with: topic(startingAt: 4, 0, 0), at: Timestamp(1))
        for epoch in Int32(0)..<5 { positions.advance(1, to: at(Int64(epoch + 1) * 10, epoch: epoch)) }
        positions.forgetEpochs(settledIn: topic(startingAt: 4, 0, 0))
        #expect(positions.summary == ["myelin.next-offsets": "4,50,0", "myelin.leader-epochs": ",2@20 3@30 4@40,"])
        #expect(TablePositions(summary: positions.summary) == positions)
        #expect(TablePositions(summary: [:]) == TablePositions())
        #expect(TablePositions(summary: ["myelin.next-offsets": "4,x"]) == nil)
    }
}
