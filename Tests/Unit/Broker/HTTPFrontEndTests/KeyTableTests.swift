// SPDX-License-Identifier: Apache-2.0

import HTTPFrontEnd
import Primitives
import Testing

@Suite("The table of keys")
struct KeyTableTests {
    private func hash(_ key: Int) -> KeyHash {
        KeyHash(SharedBytes("key-\(key)"), under: KeyHash.Secret(first: 1, second: 2))
    }

    private func entry(_ key: Int, in partition: Int = 0, at offset: Int, time: Int = 0, isTombstone: Bool = false)
        -> KeyTable.Entry
    {
        KeyTable.Entry(
            hash(key), partition: partition, offset: Offset(Int64(offset)), timestamp: Timestamp(Int64(time)),
            isTombstone: isTombstone)
    }

    @Test("each key keeps its last offset while the table grows, in at most 48 bytes")
    func growth() {
        var table = KeyTable()
        let keyCount = 20_000
        for offset in 0..<2 * keyCount { table.set(entry(offset % keyCount, at: offset)) { _ in false } }
        #expect((0..<keyCount).allSatisfy { table.latest(of: hash($0))?.offset == Offset(Int64(keyCount + $0)) })
        #expect(table.latest(of: hash(keyCount)) == nil)
        #expect((32 * keyCount...48 * keyCount + 256 * 128).contains(table.byteCount))
    }

    @Test("the offset decides within a partition and the time between them, in any order of reading")
    func partitions() {
        let first = [entry(1, at: 0, time: 90), entry(1, at: 1, time: 10)]
        let second = entry(1, in: 1, at: 0, time: 50, isTombstone: true)
        for entries in [first + [second], [second] + first, [first[0], second, first[1]]] {
            var table = KeyTable()
            for entry in entries { table.set(entry) { _ in false } }
            #expect(table.latest(of: hash(1)) == second)
        }
    }

    @Test("expired tombstones make room, unless they hide a value in another partition")
    func expiry() {
        var table = KeyTable()
        let hiding = entry(0, in: 1, at: 0, time: 1, isTombstone: true)
        for entry in [entry(0, at: 0), hiding] { table.set(entry) { _ in false } }
        for key in 1...20_000 { table.set(entry(key, at: key, isTombstone: true), dropping: \.isTombstone) }
        #expect(table.latest(of: hash(0)) == hiding)
        #expect(table.byteCount < 64 << 10)
    }
}
