// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import StorageEngine
import Testing
import Tiering

/// A made-up history of keys, tombstones and transactions, in a tier that is a dictionary.
private struct CompactedTier {
    var history: [Batch] = []
    var aborted: [AbortedTransaction] = []
    var manifest = Manifest(
        of: TopicOutline(clusterID: "c", name: "t", partitionCount: 1, replicaCount: 1, settings: [:]), at: .zero)
    var objects: [ObjectName: SharedBytes] = [:]
    var terms: TierCompaction.Terms
    var entropy: Entropy
    let decompressor = Decompressor()

    init(seed: UInt64) {
        entropy = Entropy(seed: seed)
        var configuration = CompactionConfiguration()
        (configuration.dirtyRatioMin, configuration.deleteRetentionMilliseconds) = (0, 10)
        var policy = TierPolicy()
        policy.pieceByteCount = 1_500
        // Every other seed has a map of seven keys, which ends passes inside of batches.
        let limits = CompactionLimits(mapByteCountMax: seed % 2 == 0 ? 200 : 1 << 20)
        terms = .init(
            configuration, policy: policy, limits: limits, localStart: .zero, secret: (1, 2), at: Timestamp(0))
        var open: [Int64: Offset] = [:]
        for _ in 0..<150 {
            let producer = Int64(entropy.index(below: 3))
            if let first = open[producer], entropy.chance(1, in: 2) {
                endTransaction(of: producer, from: first)
                open[producer] = nil
            } else {
                if producer > 0 { open[producer] = open[producer] ?? end }
                write(by: producer)
            }
        }
        for (producer, first) in open.sorted(by: { $0.key < $1.key }) { endTransaction(of: producer, from: first) }
    }

    var end: Offset { history.last?.header.nextOffset ?? .zero }

    func epoch(at offset: Offset) -> LeaderEpoch { LeaderEpoch(Int32(offset.rawValue / 100)) }

    /// Producer 0 writes outside of transactions.
    mutating func write(by producer: Int64) {
        let writer = BatchProducer(id: ProducerID(producer), epoch: ProducerEpoch(0), baseSequence: 0)
        var builder = BatchBuilder(
            codec: entropy.chance(1, in: 4) ? .lz4 : .none, producer: writer, isTransactional: producer > 0)
        for _ in 0...entropy.index(below: 4) {
            let value = entropy.chance(1, in: 4) ? nil : SharedBytes("\(entropy.next())")
            builder.append(timestamp: Timestamp(0), key: [UInt8(entropy.index(below: 20))], value: value)
        }
        history.append(builder.build(using: Compressor(), baseOffset: end, leaderEpoch: epoch(at: end)))
    }

    mutating func endTransaction(of producer: Int64, from first: Offset) {
        let (id, isAborted) = (ProducerID(producer), entropy.chance(1, in: 2))
        if isAborted {
            aborted.append(
                AbortedTransaction(producerID: id, firstOffset: first, lastOffset: end, lastStableOffset: end))
        }
        history.append(
            BatchBuilder.endTransaction(
                isAborted ? .aborted : .committed, producerID: id, producerEpoch: ProducerEpoch(0), coordinatorEpoch: 0,
                timestamp: Timestamp(0), baseOffset: end, leaderEpoch: epoch(at: end)))
    }

    mutating func store(_ builder: PieceBuilder, aborted: [AbortedTransaction], at time: Timestamp) -> PieceEntry {
        var builder = builder
        let offset = builder.offsets?.lowerBound ?? .zero
        let name = ObjectName(.piece, epoch: LeaderEpoch(0), sequence: 1, offset: offset, nonce: entropy.next())
        let (piece, object) = builder.finish(as: name, aborted: aborted, at: time)
        objects[name] = joined(object.parts)
        return piece
    }

    mutating func commit(_ change: (inout ManifestDraft) -> Void) {
        var draft = ManifestDraft(after: manifest)
        change(&draft)
        _ = draft.seal { _ in preconditionFailure("the pieces fill a page") }
        for name in draft.replaced { objects[name] = nil }
        manifest = draft.manifest
    }

    mutating func upload(batchCount: Int) {
        var builder = PieceBuilder()
        for batch in tail.prefix(batchCount) { builder.append(batch) }
        guard let offsets = builder.offsets else { return }
        let overlapping = aborted.filter { $0.firstOffset < offsets.upperBound && $0.lastOffset >= offsets.lowerBound }
        let piece = store(builder, aborted: overlapping, at: terms.now)
        commit { $0.append([piece], epochs: []) }
    }

    var tail: [Batch] { history.filter { $0.header.baseOffset >= manifest.end } }

    /// - Parameter resultCountMax: The leader is killed once it has committed so many results.
    mutating func compact(resultCountMax: Int = .max) throws {
        guard var pass = TierCompaction(of: manifest, pieces: manifest.pieces, terms) else { return }
        var results: [PieceEntry] = []
        steps: while results.count < resultCountMax {
            switch try pass.step() {
            case .working: break
            case .needs(let piece): pass.receive(objects[piece.name] ?? .empty)
            case .rewrote(.unchanged(let piece)): results.append(piece)
            case .rewrote(.new(let builder, let time)): results.append(store(builder, aborted: [], at: time))
            case .finished:
                manifest.cleanedOffset = pass.end
                break steps
            }
        }
        commit { if !$0.swap(in: results) { Issue.record("the results do not fit") } }
    }

    func stored() throws -> (batches: [Batch], aborted: [AbortedTransaction]) {
        var (found, aborted): ([Batch], [AbortedTransaction]) = ([], [])
        for piece in manifest.pieces {
            let object = objects[piece.name] ?? .empty
            aborted += try PieceFooter(verifying: object, of: piece).aborted
            var batches = Batches(object.slice(from: 0, count: piece.byteCount))
            while let batch = try batches.next() { found.append(batch) }
        }
        return (found, aborted)
    }

    /// What a `read_committed` consumer takes from one answer. Only a marker tells it where a transaction ends.
    func consume(_ batches: [Batch], aborted: [AbortedTransaction]) throws -> [Record] {
        var (ahead, skipped, found): (_, Set<ProducerID>, [Record]) = (aborted, [], [])
        for batch in batches {
            let header = batch.header
            skipped.formUnion(ahead.filter { $0.firstOffset <= header.lastOffset }.map(\.producerID))
            ahead.removeAll { $0.firstOffset <= header.lastOffset }
            if header.isControl {
                skipped.remove(header.producerID)
            } else if !skipped.contains(header.producerID), !header.isEmpty {
                var records = try Records(batch, using: decompressor)
                found += try records.remaining()
            }
        }
        return found
    }

    /// The last record of each key that is not deleted.
    func live(_ records: [Record]) -> [Record] {
        let last = Dictionary(records.map { ($0.key, $0.offset) }) { $1 }
        return records.filter { last[$0.key] == $0.offset && $0.value != nil }
    }
}

struct TierCompactionTests {
    @Test("passes that end anywhere keep the last value of each key, and in the end nothing else", arguments: 0..<8)
    func lastValues(seed: Int) throws {
        var tier = CompactedTier(seed: UInt64(seed))
        let expected = tier.live(try tier.consume(tier.history, aborted: tier.aborted))
        while !tier.tail.isEmpty {
            tier.upload(batchCount: 1 + tier.entropy.index(below: 12))
            tier.terms.now = tier.terms.now.advanced(byMilliseconds: 6)
            if tier.entropy.chance(1, in: 2) { tier.terms.localStart = tier.manifest.end }
            guard tier.entropy.chance(2, in: 3) else { continue }
            try tier.compact(resultCountMax: tier.entropy.chance(1, in: 3) ? 1 : .max)
            let (batches, aborted) = try tier.stored()
            let later = tier.aborted.filter { $0.lastOffset >= tier.manifest.end }
            let found = tier.live(try tier.consume(batches + tier.tail, aborted: aborted + later))
            try #require(found == expected)
            #expect(batches.allSatisfy { $0.header.partitionLeaderEpoch == tier.epoch(at: $0.header.baseOffset) })
        }
        tier.terms.limits = CompactionLimits()
        tier.terms.localStart = tier.end
        for _ in 1...4 {
            (tier.manifest.cleanedOffset, tier.terms.now) = (.zero, tier.terms.now.advanced(byMilliseconds: 10))
            try tier.compact()
        }
        let (batches, aborted) = try tier.stored()
        #expect(try tier.consume(batches, aborted: []) == expected && aborted.isEmpty)
        let transactional = batches.filter(\.header.isTransactional)
        #expect(2 * transactional.count(where: \.header.isControl) <= transactional.count, "a marker ends nothing")
        #expect(Set(tier.objects.keys) == Set(tier.manifest.pieces.map(\.name)) && tier.objects.count <= 4)
    }

    @Test("tombstones and markers do not expire while a log serves what they end, and a clean piece stays as it is")
    func localRecords() throws {
        var tier = CompactedTier(seed: 1)
        tier.upload(batchCount: .max)
        try tier.compact()
        let pieces = tier.manifest.pieces
        #expect(try tier.stored().batches.allSatisfy { $0.header.deleteHorizon == nil })
        #expect(TierCompaction(of: tier.manifest, pieces: pieces, tier.terms) == nil)
        (tier.manifest.cleanedOffset, tier.terms.now) = (.zero, Timestamp(1_000))
        try tier.compact()
        #expect(tier.manifest.pieces == pieces && tier.manifest.cleanedOffset == tier.end)
    }

    @Test("a pass is due by the dirty ratio or the maximum lag, and leaves young pieces alone")
    func due() throws {
        var tier = CompactedTier(seed: 1)
        for (time, batchCount) in [(0, 90), (100, 10), (200, 10)] {
            tier.terms.now = Timestamp(Int64(time))
            tier.upload(batchCount: batchCount)
        }
        let ends = tier.manifest.pieces.map(\.offsets.upperBound)
        tier.manifest.cleanedOffset = ends[0]
        var settings = CompactionConfiguration()
        (settings.lagMillisecondsMin, settings.lagMillisecondsMax) = (50, 500)
        for (time, end, isDue) in [(149, ends[0], false), (150, ends[1], false), (601, ends[2], true)] {
            let status = TierBacklog(of: tier.manifest).status(at: Timestamp(Int64(time)), settings)
            #expect(status.firstDirty == ends[0] && status.end == end && status.isDue == isDue)
        }
        settings.dirtyRatioMin = 0.05
        #expect(TierBacklog(of: tier.manifest).status(at: Timestamp(250), settings).isDue)
    }

    @Test("a damaged piece ends the pass")
    func damage() throws {
        var tier = CompactedTier(seed: 1)
        tier.upload(batchCount: 10)
        tier.objects = tier.objects.mapValues { SharedBytes([$0[0] ^ 1] + $0.array.dropFirst()) }
        #expect(throws: TierCompaction.Fault.self) { try tier.compact() }
    }
}

@Suite("erasure from the tier")
struct TierErasureTests {
    @Test("only the subject's records before the end go, and aborted ones stay hidden", arguments: 1...4)
    func erases(seed: UInt64) throws {
        var tier = CompactedTier(seed: seed)
        while !tier.tail.isEmpty { tier.upload(batchCount: 5) }
        var rule = ErasureRule(
            header: nil, subjects: SubjectIndex(key: 1, hashes: [SubjectHash.hash(of: [3], under: 1)]))
        rule.end = Offset(tier.end.rawValue * 3 / 4)
        func stays(_ record: Record) -> Bool { record.key != [3] || record.offset >= rule.end }
        let (before, old) = (try tier.stored(), tier.manifest.pieces)

        var (pass, results): (_, [PieceEntry]) = (TierErasure(of: old, rule), [])
        steps: while true {
            switch try pass.step() {
            case .working: break
            case .needs(let piece): pass.receive(tier.objects[piece.name] ?? .empty)
            case .rewrote(.unchanged(let piece)): results.append(piece)
            case .rewrote(.new(let builder, let time)):
                results.append(tier.store(builder, aborted: pass.aborted, at: time))
            case .finished: break steps
            }
        }
        tier.commit { if !$0.swap(in: results) { Issue.record("the results do not fit") } }

        let after = try tier.stored()
        #expect(after.aborted == before.aborted && tier.manifest.pieces.map(\.offsets) == old.map(\.offsets))
        #expect(
            pass.counts.removedRecordCount > 0 && results.contains(where: old.contains) && results.count < old.count)
        for aborted in [[], tier.aborted] {
            let expected = try tier.consume(before.batches, aborted: aborted).filter(stays)
            #expect(try tier.consume(after.batches, aborted: aborted) == expected)
        }
    }
}
