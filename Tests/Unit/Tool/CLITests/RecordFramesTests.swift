// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import Primitives
import RecordBatch
import RecordFrames
import RecordUploads
import Synchronization
import Testing
import ToolRecords

struct RecordFramesTests {
    @Test("no part of a page is taken for a whole one")
    func cutPage() throws {
        let page = ScriptedPortal.page
        #expect(try RecordPage(decoding: SharedBytes(page)).records.map(\.record.value) == [SharedBytes("two")])
        for count in page.indices { #expect((try? RecordPage(decoding: SharedBytes(Array(page[..<count])))) == nil) }
    }

    @Test("the quick check of text agrees with the standard library at every place of a word")
    func text() {
        let parts: [[UInt8]] = [[0], [0x0a], [0x1f, 0x20], [0xc3, 0xa9], [0xc3], [0xa9], [0xed, 0xa0, 0x80], [0x7f]]
        for (first, second) in parts.flatMap({ first in parts.map { (first, $0) } }) {
            for gap in 0..<10 {
                let filler = [UInt8](repeating: 0x20, count: gap)
                let bytes = filler + first + filler + second + filler
                let isText = !bytes.contains(0) && String(validating: bytes, as: UTF8.self) != nil
                #expect(bytes.withUnsafeBytes { $0.isText { $0 != 0 } } == isText, "\(bytes)")
            }
        }
    }

    @Test("each record is sent once and in order, and no request follows a failure", arguments: [nil, 700])
    func upload(refused: Int?) async throws {
        let records = (0..<3_000).map {
            ProducerRecord(topic: "t", key: "\($0)", value: String(repeating: "x", count: 999))
        }
        let seen = Mutex<[SharedBytes?]>([])
        let sink = UploadSink(topic: "t", partitionCount: 3, byteCountMax: 512 << 10) { body in
            #expect(body.count <= 512 << 10)
            let keys = try Upload(decoding: SharedBytes(body), to: "t").records.map(\.key)
            seen.withLock { $0 += keys }
            var outcome = Upload.Outcome()
            if let refused, let index = keys.firstIndex(of: records[refused].key) {
                outcome.failures = [(index, ClientError(.refused("INVALID_RECORD"), "refused"))]
            }
            return outcome
        }
        var outcomes: [RecordSink.Outcomes] = []
        let (tally, _) = await sink.attempt { sink in
            for start in stride(from: 0, to: records.count, by: 100) {
                outcomes.append(try await sink.send(batch: Array(records[start..<start + 100])))
            }
        }
        var stored: [Int] = []
        for index in 0..<100 * outcomes.count {
            do {
                _ = try await outcomes[index / 100](index % 100)
                stored.append(index)
            } catch {}
        }
        let sent = seen.withLock { $0 }
        #expect(sent == records.prefix(sent.count).map(\.key))
        #expect(refused == nil ? sent.count == records.count : sent.count < 1_300)
        #expect(stored == sent.indices.filter { $0 != refused } && tally.recordCount == stored.count)
    }
}
