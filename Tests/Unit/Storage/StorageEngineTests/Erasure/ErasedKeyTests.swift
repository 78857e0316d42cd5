// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import StorageEngine
import Testing

@Suite("erasure from a compacted log")
struct ErasedKeyTests {
    /// Names the person of a record by its value.
    private final class ByValue: SubjectDecoder {
        func subjects(of record: StoredRecord) throws(RecordsError) -> DecodedSubjects? {
            DecodedSubjects([try record.contents().value ?? .empty], isComplete: true)
        }
    }

    private var fixture: ErasureFixture

    init() throws {
        fixture = try ErasureFixture(batchCount: 0)
        fixture.rule = .of("ann")
        fixture.rule.decoder = ByValue()
        fixture.rule.keys.areCollected = true
    }

    private static func hash(_ key: String) -> UInt128 { SubjectHash.hash(of: SharedBytes(key), under: 7) }

    private mutating func erase() throws -> [String] {
        fixture.inner.base.synchronize()
        fixture.rule.end = fixture.inner.log.logEndOffset
        try fixture.erase()
        return try fixture.inner.records().map { "\($0.key ?? "")=\($0.value ?? "")" }
    }

    @Test("a pass collects the keys that it erases, and the next removes their earlier records but no later one")
    mutating func earlierRecords() throws {
        for pair in [("1", "bob"), ("2", "bob"), ("1", "ann"), ("3", "bob"), ("3", "ann"), ("3", "cy")] {
            try fixture.inner.put([pair])
        }
        #expect(try erase() == ["1=bob", "2=bob", "3=bob", "3=cy"])
        #expect(fixture.collectedKeys == [Self.hash("1"): Offset(2), Self.hash("3"): Offset(4)])
        fixture.rule.keys.erased = fixture.collectedKeys
        #expect(try erase() == ["2=bob", "3=cy"])
    }

    @Test("an aborted record has replaced nothing, also if its marker is in a later segment")
    mutating func aborted() throws {
        let producer = BatchProducer(id: ProducerID(5), epoch: ProducerEpoch(0), baseSequence: 0)
        try fixture.inner.put([("1", "bob")])
        try fixture.inner.put([("1", "ann")], producer: producer, isTransactional: true)
        for _ in 0..<20 { try fixture.inner.put([("2", "cy")]) }
        try fixture.inner.base.end(.abort(5))
        #expect(try erase().filter { $0 != "2=cy" } == ["1=bob"] && fixture.collectedKeys.isEmpty)
    }

    @Test("a record stays while its outcome is open, or the order has no room for its key", arguments: [false, true])
    mutating func kept(isFull: Bool) throws {
        try fixture.inner.put([("1", "bob"), ("1", "ann")])
        if isFull { fixture.rule.keys.hasRoom = false } else { fixture.rule.keys.decidedEnd = Offset(1) }
        #expect(try erase() == ["1=bob", "1=ann"] && fixture.collectedKeys.isEmpty)
    }
}
