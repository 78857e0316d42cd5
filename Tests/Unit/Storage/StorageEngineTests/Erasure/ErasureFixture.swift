// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Simulation
import StorageEngine
import Testing

extension ErasureRule {
    static func of(_ subjects: String..., header: String? = nil, lettersOf origins: [String] = []) -> ErasureRule {
        let hashes = subjects.map { SubjectHash.hash(of: SharedBytes($0), under: 7) }.sorted()
        return ErasureRule(header: header, subjects: SubjectIndex(key: 7, hashes: hashes), lettersOf: origins)
    }
}

/// A log of a topic that is not compacted, in which `canary` has plain, committed, aborted and open records.
struct ErasureFixture {
    static let canary = "the canary"

    var inner: CompactionFixture
    var rule = ErasureRule.of(canary)
    private(set) var collectedKeys: [UInt128: Offset] = [:]

    init(seed: UInt64 = 1, batchCount: Int = 30) throws {
        inner = try CompactionFixture(segmentByteCountMax: 700, on: SimulatedDisk(seed: seed))
        inner.base.log.configuration.compaction = nil
        var entropy = Entropy(seed: seed)
        var (sequences, open): ([Int32], Set<Int>) = ([0, 0, 0], [])
        for number in 0..<batchCount {
            // Producer 0 writes outside of transactions.
            let id = number == batchCount - 1 ? 1 : entropy.index(below: 3)
            if open.remove(id) != nil, entropy.chance(1, in: 2) {
                try inner.base.end(entropy.chance(1, in: 2) ? .commit(Int64(id)) : .abort(Int64(id)))
            }
            let keys = (0...entropy.index(below: 3)).map { _ in entropy.chance(1, in: 2) ? Self.canary : "other" }
            let producer = BatchProducer(
                id: ProducerID(Int64(id)), epoch: ProducerEpoch(0), baseSequence: sequences[id])
            try inner.put(
                keys.map { ($0, "of \($0), batch \(number)") }, codec: Codec.allCases[number % 5], producer: producer,
                isTransactional: id > 0)
            sequences[id] += Int32(keys.count)
            if id > 0 { open.insert(id) }
        }
        inner.base.synchronize()
        rule.end = inner.log.logEndOffset
    }

    var disk: SimulatedDisk { inner.disk }

    /// One attempt, as a shard makes it.
    @discardableResult
    mutating func erase() throws -> (erasedCount: Int64, rewrittenCount: Int) {
        let now = inner.base.now
        var erasure = try inner.base.log.beginErasure(rule, at: now, on: disk)
        var (erasedCount, rewrittenCount): (Int64, Int) = (0, 0)
        while var pass = try inner.base.log.nextPass(of: erasure, on: disk) {
            if let segment = try Self.finish(&pass, on: disk) {
                #expect(try inner.base.log.replace(with: segment, at: now, on: disk))
                rewrittenCount += 1
            }
            erasedCount += pass.counts.removedRecordCount
            collectedKeys.merge(pass.counts.erasedKeys) { $1 }
            erasure.next = pass.offsets.upperBound
        }
        var ticket: UInt64 = 1_000
        inner.base.log.purgeRemoved(at: Timestamp(.max), on: disk) {
            ticket += 1
            return DiskTicket(ticket)
        }
        disk.flushSubmissions()
        var completions: [DiskCompletion] = []
        disk.takeCompletions(into: &completions)
        try inner.base.log.finishErasure(on: disk)
        return (erasedCount, rewrittenCount)
    }

    static func finish(_ pass: inout SegmentErasure, on disk: SimulatedDisk) throws -> CleanedSegment? {
        while true {
            switch try pass.step(on: disk) {
            case .working: continue
            case .rewritten(let segment): return segment
            case .unchanged: return nil
            }
        }
    }

    /// What must be the same before and after.
    struct Others: Equatable {
        let uncommitted: [Seen]
        let committed: [Seen]
        let stableOffset: Offset
        let endOffset: Offset
        let sequences: [Int32]
    }

    mutating func others() throws -> Others {
        let log = inner.log
        return Others(
            uncommitted: try inner.records().filter { $0.key != Self.canary },
            committed: try inner.committedRecords().filter { $0.key != Self.canary },
            stableOffset: log.lastStableOffset(below: log.writtenOffset), endOffset: log.logEndOffset,
            sequences: log.describeProducers().map(\.lastSequence))
    }

    /// The files of a folder that have the canary, as it is or in a compressed batch.
    func holders(in folder: String = LogFixture.folder) throws -> [String] {
        try disk.list(folder).filter { name in
            let file = try disk.open("\(folder)/\(name)", .read)
            defer { disk.close(file) }
            let bytes = try disk.read(file, at: 0, count: Int(try disk.size(of: file)))
            var batches = Batches(bytes)
            while let batch = try? batches.next() {
                if (try? Seen.all(in: batch))?.contains(where: { $0.key == Self.canary }) == true { return true }
            }
            return bytes.array.contains(Array(Self.canary.utf8))
        }
    }
}
