// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Shard
import Simulation
import StorageEngine
import Testing

@Suite("the witness of what a broker had")
struct WitnessTests {
    private static let first = PartitionID(topic: TopicID(high: 1, low: 2), index: PartitionIndex(0))
    private static let second = PartitionID(topic: TopicID(high: 1, low: 2), index: PartitionIndex(1))

    private static var sample: Witness {
        var witness = Witness()
        witness.runs = FolderRuns(epoch: BrokerEpoch(7), attempts: [IncarnationID(high: 3, low: 4)], revision: 8)
        witness.seen = HistoryPosition(markStart: 5, token: 6, end: 9)
        witness.ends[first] = CommittedEnd(Offset(100), epoch: LeaderEpoch(2), logStart: Offset(40))
        return witness
    }

    /// Made from docs/contributing/formats/witness.md with Python's `struct`.
    private static let vector: [UInt8] = [
        0x4d, 0x59, 0x57, 0x49, 0, 1, 0, 0, 0, 0x62, 0, 0, 0, 0, 0, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 8, 0, 0, 0, 0, 0, 0,
        0, 5, 0, 0, 0, 0, 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 9, 0, 1, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, 4, 0,
        0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x64, 0, 0, 0, 2, 0, 0, 0, 0, 0,
        0, 0, 0x28, 0x44, 0x3e, 0xad, 0x51,
    ]

    @Test("version 1 has these bytes, and no shorter or flipped ones pass")
    func format() throws {
        #expect(Self.sample.encoded.array == Self.vector)
        #expect(try Witness(decoding: SharedBytes(Self.vector)) == Self.sample)
        for place in Self.vector.indices {
            var flipped = Self.vector
            flipped[place] ^= 1
            #expect(throws: DecodeError.self) { try Witness(decoding: SharedBytes(flipped)) }
            #expect(throws: DecodeError.self) { try Witness(decoding: SharedBytes(Array(Self.vector[..<place]))) }
        }
    }

    @Test("a later frame amends the file, and counts only if it is whole")
    func frames() throws {
        var change = Witness()
        change.runs = FolderRuns(epoch: BrokerEpoch(12))
        change.ends = [Self.first: .nothing, Self.second: CommittedEnd(Offset(5), epoch: LeaderEpoch(0))]
        let bytes = Self.vector + change.frame.array
        change.ends[Self.first] = nil
        #expect(try Witness(decoding: SharedBytes(bytes)) == change)
        for count in Self.vector.count..<bytes.count {
            #expect(try Witness(decoding: SharedBytes(Array(bytes[..<count]))) == Self.sample)
        }
    }
}
