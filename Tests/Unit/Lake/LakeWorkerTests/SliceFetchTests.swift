// SPDX-License-Identifier: Apache-2.0

import LakeTail
import LakeWorker
import MyelinClient
import Primitives
import RecordBatch
import Testing

struct SliceFetchTests {
    @Test("a slice is filled up to the end of the log, its size, a divergence, or the limit of fetches")
    func filling() async {
        #expect(await offsets(end: 3) == [0, 1, 2])
        #expect(await offsets(byteCountMax: 4_500) == [0, 1, 2, 3])
        #expect(await offsets(divergence: 2) == [0, 1])
        #expect(await offsets() == Array(0..<8))
    }

    /// Each fetch gives one record of 1,000 bytes.
    private func offsets(end: Int64 = 100, byteCountMax: Int = 1 << 20, divergence: Int64? = nil) async -> [Int64] {
        let partition = TopicPartition(topic: "orders", partition: PartitionIndex(0))
        let start = ReadPosition(offset: .zero, epoch: .none)
        let answers = await SliceFetch.continuations(
            of: [(partition, start)], until: [0: Offset(end)], byteCountMax: byteCountMax
        ) { positions, _ in
            let offset = positions[0].1.offset
            guard offset.rawValue != divergence else { return [partition: .diverged(start)] }
            var builder = BatchBuilder()
            builder.append(timestamp: .none, value: SharedBytes([UInt8](repeating: 0, count: 1_000)))
            let batch = builder.build(using: Compressor(), baseOffset: offset)
            return [partition: .batches([batch], next: ReadPosition(offset: offset.next, epoch: .none))]
        }
        guard case .batches(let batches, let next) = answers[partition] else { return [] }
        #expect(next.offset == batches.last?.header.nextOffset)
        return batches.map(\.header.baseOffset.rawValue)
    }
}
