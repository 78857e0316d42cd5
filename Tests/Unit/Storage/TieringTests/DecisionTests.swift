// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import StorageEngine
import Testing
import Tiering

@Suite("what a leader uploads, expires and deletes")
struct DecisionTests {
    @Test("only an urgent upload has a piece that is not full")
    func uploads() {
        var policy = TierPolicy()
        policy.pieceByteCount = 100
        let backlogs: [Int64] = [0, 99, 100, 250, 9_000]
        #expect(backlogs.map { policy.pieceCount(forBacklog: $0, isUrgent: false) } == [0, 0, 1, 2, 4])
        #expect(backlogs.map { policy.pieceCount(forBacklog: $0, isUrgent: true) } == [0, 1, 1, 3, 4])
        policy.copies = false
        #expect(policy.pieceCount(forBacklog: 9_000, isUrgent: true) == 0)
    }

    @Test("retention takes pieces from the start only, and leaves at least retention.bytes")
    func retention() {
        // The third piece has no timestamps, so it is as old as its upload at 5,000.
        let pieces = [entry(0..<1, time: 2_000), entry(1..<2, time: 1_000), entry(2..<3, time: -1)]
        func start(milliseconds: Int64? = nil, bytes: Int64? = nil) -> Int64? {
            var policy = TierPolicy()
            (policy.retentionMilliseconds, policy.retentionByteCount) = (milliseconds, bytes)
            return policy.start(afterExpiring: pieces, ofByteCount: 450, at: Timestamp(10_000))?.rawValue
        }
        #expect(start() == nil)
        #expect([.max, 8_000, 7_999, 5_000, 4_999].map { start(milliseconds: $0) } == [nil, nil, 2, 2, 3])
        #expect([351, 350, 250, 0].map { start(bytes: $0) } == [nil, 1, 2, 3])
    }

    @Test("segments shrink with the local limits, down to a floor")
    func segments() {
        var log = LogConfiguration()
        log.keepLocally(milliseconds: -1, byteCount: -1)
        #expect(log == LogConfiguration())
        log.keepLocally(milliseconds: 3_600_000, byteCount: 100 << 20)
        #expect((log.segmentMilliseconds, log.segmentByteCountMax) == (1_800_000, 50 << 20))
        log.keepLocally(milliseconds: 0, byteCount: 0)
        #expect((log.segmentMilliseconds, log.segmentByteCountMax) == (10_000, 1 << 20))
    }

    @Test("a sweep spares a later leader's objects and reserved ones, and finds unfinished files")
    func sweep() {
        let (older, reserved, later) = (
            name(.piece, at: 0, epoch: 2), name(.piece, at: 0), name(.piece, at: 0, epoch: 4)
        )
        let manifest = ObjectName.manifest(epoch: LeaderEpoch(3), sequence: 4)
        let unfinished = folder.path(of: manifest) + ".part"
        let paths = [older, reserved, later, manifest].map(folder.path(of:)) + [unfinished]
        let sweep = Sweep(
            of: paths.compactMap(ListedObject.init), committed: (manifest, Manifest(of: outline, at: .zero)),
            epoch: LeaderEpoch(3), reserved: [reserved])
        #expect(sweep.garbage.map(\.path) == [paths[0], unfinished])
    }

    @Test("a later epoch, or a piece that follows an unknown commit, shows that the folder is ahead")
    func ahead() {
        let names: [ObjectName] = [
            name(.piece, at: 0, sequence: 5), .manifest(epoch: LeaderEpoch(3), sequence: 9),
            name(.piece, at: 0, epoch: 2, sequence: 6), .manifest(epoch: LeaderEpoch(4), sequence: 1),
        ]
        let known = ObjectName.manifest(epoch: LeaderEpoch(3), sequence: 4)
        func exceeding(adoptedUpTo former: LeaderEpoch?) -> [Bool] {
            names.map(CommitHorizon(manifest: known, adoptedUpTo: former, epoch: LeaderEpoch(3), claim: 0).isExceeded)
        }
        #expect(exceeding(adoptedUpTo: nil) == [false, false, true, true])
        #expect(exceeding(adoptedUpTo: LeaderEpoch(2)) == [false, false, false, true])
        // A backup from just after a restore lacks the commits of the restored topic.
        #expect(exceeding(adoptedUpTo: LeaderEpoch(1)) == [false, false, true, true])
    }

    @Test("after a claim, a single unknown manifest shows that the folder is ahead, also if it is the first")
    func aheadAfterClaim() {
        func manifest(_ sequence: Int64, claim: UInt32, random: UInt64 = 1) -> ObjectName {
            .manifest(epoch: LeaderEpoch(3), sequence: sequence, nonce: ObjectName.nonce(claim: claim, random: random))
        }
        let known = manifest(4, claim: 0)
        let names = [manifest(3, claim: 0), known, manifest(4, claim: 0, random: 2), manifest(5, claim: 0)]
        func exceeding(_ pointer: ObjectName?) -> [Bool] {
            let horizon = CommitHorizon(manifest: pointer, adoptedUpTo: nil, epoch: LeaderEpoch(3), claim: 7)
            return (names + [manifest(5, claim: 7)]).map(horizon.isExceeded)
        }
        #expect(exceeding(known) == [false, false, true, true, false])
        #expect(exceeding(nil) == [true, true, true, true, false])
        // Once the new owner has committed, what the former one had under way is garbage.
        #expect(exceeding(manifest(4, claim: 7)) == [false, false, false, false, false])
    }

    @Test("the receipt of a commit that the metadata lacks shows that the folder is ahead, in any epoch")
    func aheadByReceipt() throws {
        func manifest(_ epoch: Int32, _ sequence: Int64, nonce: UInt64 = 1) -> ObjectName {
            .manifest(epoch: LeaderEpoch(epoch), sequence: sequence, nonce: nonce)
        }
        let known = manifest(2, 4)
        let manifests = [manifest(2, 3), known, manifest(2, 4, nonce: 2), manifest(2, 5), manifest(3, 5)]
        let receipts = try manifests.map { try #require(Receipt(of: $0)).name }
        func exceeding(_ names: [ObjectName], _ pointer: ObjectName?, upTo former: LeaderEpoch? = nil) -> [Bool] {
            names.map(CommitHorizon(manifest: pointer, adoptedUpTo: former, epoch: LeaderEpoch(3), claim: 0).isExceeded)
        }
        #expect(!exceeding(manifests, known).contains(true))
        #expect(exceeding(receipts, known) == [false, false, true, true, true])
        #expect(!exceeding(receipts, nil).contains(false))
        #expect(exceeding(receipts, known, upTo: LeaderEpoch(2)) == [false, false, false, false, true])
    }

    @Test("a receipt is listed with its manifest, and stays while that is in effect")
    func receipts() throws {
        let manifests = [3, 4].map { ObjectName.manifest(epoch: LeaderEpoch(3), sequence: $0, nonce: 0xbeef) }
        let paths = try manifests.map { folder.path(of: try #require(Receipt(of: $0)).name) }
        #expect(paths[1] == folder.path(before: manifests[1]) + "-beef.receipt")
        let sweep = Sweep(
            of: paths.compactMap(ListedObject.init), committed: (manifests[1], Manifest(of: outline, at: .zero)),
            epoch: LeaderEpoch(3), reserved: [])
        #expect(sweep.garbage.map(\.path) == [paths[0]])
        #expect(Receipt(of: .manifest(epoch: LeaderEpoch(3), sequence: 4)) == nil)
        #expect(Receipt(of: manifests[1])?.encoded.count == 42)
    }

    @Test("a later manifest is read, unless a restore has passed it over")
    func doubt() {
        let known = ObjectName.manifest(epoch: LeaderEpoch(2), sequence: 4)
        let names = [known, name(.piece, at: 0), .manifest(epoch: LeaderEpoch(2), sequence: 5)]
        func doubtful(_ pointer: ObjectName?, adoptedUpTo former: LeaderEpoch? = nil) -> [Bool] {
            names.map(CommitHorizon(manifest: pointer, adoptedUpTo: former, epoch: LeaderEpoch(3), claim: 0).isInDoubt)
        }
        #expect(doubtful(known) == [false, false, true])
        #expect(doubtful(nil) == [true, false, true])
        #expect(doubtful(known, adoptedUpTo: LeaderEpoch(2)) == [false, false, false])
    }

    @Test("a later manifest is the only copy of what follows the end of its last epoch in the log")
    func rollback() {
        func epochs(_ starts: [(Int32, Int64)]) -> [EpochStart] {
            starts.map { EpochStart(epoch: LeaderEpoch($0.0), startOffset: Offset($0.1)) }
        }
        var draft = ManifestDraft(after: Manifest(of: outline, at: .zero))
        draft.append([entry(0..<10), entry(10..<20)], epochs: epochs([(1, 0), (3, 12)]))
        let later = LaterManifest(draft.manifest, named: .manifest(epoch: LeaderEpoch(3), sequence: 5))
        func sole(_ log: [(Int32, Int64)], end: Int64, committed: Int64 = 10) -> Int64? {
            later.soleOffsets(committedEnd: Offset(committed), logEpochs: epochs(log), logEnd: Offset(end))?
                .lowerBound.rawValue
        }
        #expect(sole([(1, 0), (3, 12)], end: 20) == nil)
        #expect(sole([(1, 0), (3, 12), (5, 20)], end: 30) == nil)
        #expect(sole([(1, 0), (3, 12)], end: 15) == 15)
        // New records have taken the offsets.
        #expect(sole([(1, 0), (3, 12), (5, 15)], end: 30) == 15)
        #expect(sole([(1, 0), (5, 11)], end: 30) == 11)
        // Retention and compaction add no records.
        #expect(sole([(5, 0)], end: 30, committed: 20) == nil)

        let known = ObjectName.manifest(epoch: LeaderEpoch(3), sequence: 4)
        for epoch: Int32 in [5, 5_000] {
            let horizon = CommitHorizon(manifest: known, adoptedUpTo: nil, epoch: LeaderEpoch(epoch), claim: 0)
            #expect(horizon.isExceeded(by: later.mark(by: LeaderEpoch(5), nonce: 1)))
        }
    }

    @Test("a manifest from below level 12 may omit open transactions, and so may its successors up to the markers")
    func omittedTransactions() throws {
        let old = ObjectName.manifest(epoch: LeaderEpoch(3), sequence: 4)
        let new = ObjectName.manifest(epoch: LeaderEpoch(3), sequence: 5, nonce: 1)
        func commit(
            after manifest: Manifest, named former: ObjectName, markersEnd: Int64?,
            _ edit: (inout ManifestDraft) -> Void
        ) throws -> Manifest {
            var draft = ManifestDraft(after: manifest)
            edit(&draft)
            _ = draft.seal { name(.page, at: $0.rawValue) }
            draft.inheritDoubt(from: former, markersEnd: markersEnd.map { Offset($0) })
            return try Manifest(decoding: draft.manifest.encoded(as: new), named: new)
        }
        let empty = Manifest(of: outline, at: .zero)
        let first = try commit(after: empty, named: old, markersEnd: nil) { $0.append([entry(0..<10)], epochs: []) }
        #expect(!empty.mayOmitTransactions(named: old) && [old, new].map(first.mayOmitTransactions) == [true, false])

        let second = try commit(after: first, named: old, markersEnd: 21) { $0.append([entry(10..<20)], epochs: []) }
        let third = try commit(after: second, named: new, markersEnd: nil) { $0.append([entry(20..<30)], epochs: []) }
        let fourth = try commit(after: third, named: new, markersEnd: 40) { $0.append([entry(30..<40)], epochs: []) }
        #expect([second, third, fourth].map { $0.mayOmitTransactions(named: new) } == [true, true, false])

        let cuts = try [30, 31].map { end in
            try commit(after: fourth, named: new, markersEnd: end) { $0.cut(at: Offset(30), keeping: nil) }
        }
        #expect(cuts.map { $0.mayOmitTransactions(named: new) } == [false, true])
    }

    /// Producers 1 to 3 have each begun one at the offset of that number.
    private func trackerOfThreeTransactions() -> TransactionTracker {
        var tracker = TransactionTracker(after: [])
        for id: Int64 in 1...3 {
            let producer = BatchProducer(id: ProducerID(id), epoch: ProducerEpoch(0), baseSequence: 0)
            var builder = BatchBuilder(codec: .none, producer: producer, isTransactional: true)
            builder.append(timestamp: Timestamp(0), key: [1], value: nil)
            let batch = builder.build(using: Compressor(), baseOffset: Offset(id), leaderEpoch: .zero)
            tracker.follow(batch.bytes, upTo: Offset(20))
        }
        return tracker
    }

    @Test("a footer inherits the aborted transactions that are still open and that the log does not know")
    func inheritedAborts() {
        func aborted(_ id: Int64, _ first: Int64, _ marker: Int64) -> AbortedTransaction {
            AbortedTransaction(
                producerID: ProducerID(id), firstOffset: Offset(first), lastOffset: Offset(marker),
                lastStableOffset: .zero)
        }
        let tracker = trackerOfThreeTransactions()
        // The log knows 2 from a later record. The marker of 3 was compacted away, and 4 has got one.
        let earlier = [aborted(3, 3, 15), aborted(1, 1, 25), aborted(2, 2, 26), aborted(4, 4, 27)]
        let all = tracker.completing([aborted(2, 12, 26)], from: earlier, at: Offset(20))
        #expect(all == [aborted(1, 1, 25), aborted(2, 12, 26)])
    }

    @Test("a search finds the first marker of each transaction, and keeps those that have none")
    func markerSearch() {
        let open = trackerOfThreeTransactions().open
        var search = MarkerSearch(for: open)
        let markers: [(Int64, TransactionOutcome)] = [(1, .committed), (1, .aborted), (2, .aborted), (4, .aborted)]
        for (place, (id, outcome)) in markers.enumerated() {
            let marker = BatchBuilder.endTransaction(
                outcome, producerID: ProducerID(id), producerEpoch: ProducerEpoch(0), coordinatorEpoch: 0,
                timestamp: Timestamp(0), baseOffset: Offset(20 + Int64(place)), leaderEpoch: .zero)
            search.follow(marker.bytes)
        }
        #expect(search.aborted.map { [$0.firstOffset, $0.lastOffset] } == [[Offset(2), Offset(22)]])
        #expect(search.pending.map(\.producerID) == [ProducerID(3)])
        #expect(search.covers(Array(open.dropFirst())) && !MarkerSearch(for: []).covers(open))
    }

    @Test("garbage waits for its grace, and sweeps recur at growing pauses until more garbage is suspected")
    func garbage() {
        func time(_ seconds: Int64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }
        var queue = GarbageQueue(graceMilliseconds: 10_000, at: time(0))
        queue.add(["a", "b"], at: time(0))
        queue.add(["a", "c"], at: time(5))
        let taken = [9, 10, 19, 20].map { queue.takeDue(countMax: 10, at: time($0)) }
        #expect(taken == [[], ["a", "b"], [], ["c"]])

        var sweeps: [Int64] = []
        for second: Int64 in 0..<400 {
            if second == 300 { queue.add((0...GarbageQueue.pathCountMax).map(String.init), at: time(second)) }
            guard queue.isSweepDue(at: time(second)) else { continue }
            queue.beginSweep(at: time(second))
            sweeps.append(second)
        }
        #expect(sweeps == [10, 50, 210, 310, 350])
    }
}
