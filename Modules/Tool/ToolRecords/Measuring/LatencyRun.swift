// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
import Primitives
import Synchronization

/// One measurement: due times of all records, and how late each was read.
package final class LatencyRun: Sendable {
    package let count: Int64
    private let interval: Int64
    private let recordSize: Int
    private let topic: String
    /// A random id that tells this run's records from those of other runs on the topic.
    private let mark = UInt64.random(in: .min ... .max)
    /// A little later than now, so that reading has begun when the first record is due.
    private let start = ContinuousClock.now + .milliseconds(200)
    private let state = Mutex((acknowledged: LatencyHistogram(), endToEnd: LatencyHistogram(), elapsed: Int64(0)))

    package init(count: Int64, interval: Int64, recordSize: Int, topic: String) {
        self.count = count
        self.interval = interval
        self.recordSize = recordSize
        self.topic = topic
    }

    package var acknowledged: LatencyHistogram { state.withLock { $0.acknowledged } }
    package var endToEnd: LatencyHistogram { state.withLock { $0.endToEnd } }
    package var elapsed: Int64 { state.withLock { $0.elapsed } }

    private var now: Int64 { (ContinuousClock.now - start).nanoseconds }

    package func send(through sender: RecordSender, onProgress: (_ number: Int64) -> Void) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            for number in 0..<count {
                let due = number * interval
                // Sleeping is exact to about a millisecond here; what is due meanwhile is sent at once.
                if due > now { try await Task.sleep(for: .nanoseconds(due - now), tolerance: .zero) }
                let deliveries = try await sender.send([ProducerRecord(topic: topic, value: value(due))])
                group.addTask { [self] in
                    for delivery in deliveries { _ = try await delivery.position() }
                    let time = now
                    state.withLock { $0.acknowledged.add(time - due) }
                }
                onProgress(number)
            }
        }
        state.withLock { $0.elapsed = now }
    }

    package func read(_ consumer: Consumer) async throws {
        while !Task.isCancelled {
            let records = try await consumer.poll()
            let time = now
            for due in records.compactMap({ due(of: $0) }) { state.withLock { $0.endToEnd.add(time - due) } }
        }
    }

    /// The mark of the run and when the record was due.
    private func value(_ due: Int64) -> SharedBytes {
        var writer = ByteWriter(capacity: recordSize)
        writer.writeInt64(Int64(bitPattern: mark))
        writer.writeInt64(due)
        writer.writeBytes([UInt8](repeating: 0x2e, count: recordSize - 16))
        return writer.shared
    }

    /// When the record was due to be sent; nil if it is not from this run.
    private func due(of record: ConsumerRecord) -> Int64? {
        guard let value = record.value, value.count == recordSize else { return nil }
        let found: Int64 = value.loadBigEndian(at: 0)
        return found == Int64(bitPattern: mark) ? value.loadBigEndian(at: 8) : nil
    }
}
