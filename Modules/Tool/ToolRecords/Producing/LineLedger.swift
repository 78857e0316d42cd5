// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
package import Primitives
import Synchronization

/// Lines whose records are not stored, or not as far as anybody knows.
package struct Shortfall: Sendable {
    /// Ascending; between the ends of a range no record was stored.
    package var lines: [ClosedRange<Int64>] = []
    package var recordCount: Int64 = 0
    /// Why the first of them is not stored.
    package var error: (any Error)?
    /// After a time-out or an interruption: some may be stored all the same.
    package var isUncertain = false
    /// The first lines that the broker found invalid. The others of their batches were refused with them.
    package private(set) var invalidLines: [(line: Int64, reason: String)] = []

    private static let invalidLineCountMax = 1_000

    fileprivate mutating func addInvalid(_ lines: [Int64], by error: any Error) {
        for (place, reason) in (error as? ClientError)?.invalidRecords.sorted(by: <) ?? []
        where lines.indices.contains(place) && invalidLines.count < Self.invalidLineCountMax {
            invalidLines.append((lines[place], reason))
        }
    }

    fileprivate mutating func add(_ line: Int64, _ error: any Error, isNeighbour: Bool) {
        if isNeighbour, let last = lines.popLast() {
            lines.append(last.lowerBound...line)
        } else {
            lines.append(line...line)
        }
        recordCount += 1
        self.error = self.error ?? error
        isUncertain = isUncertain || (error as? ClientError)?.isRefusal != true
    }
}

/// Hands records over, and knows what became of each, in the order of their lines.
package final class LineLedger: Sendable {
    private struct State {
        var shortfall = Shortfall()
        var lastLine: Int64 = 0
        var openCount = 0
        /// Since when nothing was heard though something is open.
        var waitingSince: ContinuousClock.Instant?
    }

    private typealias Slice = (records: [Int64], outcomes: Result<RecordSink.Outcomes, any Error>)

    private let state = Mutex(State())
    private let slices: AsyncStream<Slice>
    private let source: AsyncStream<Slice>.Continuation

    package init() { (slices, source) = AsyncStream.makeStream() }

    package var shortfall: Shortfall { state.withLock { $0.shortfall } }
    /// The last line that was handed over; nothing behind it was sent.
    package var lastLine: Int64 { state.withLock { $0.lastLine } }

    package func send(_ records: [LineRecord], through sink: any RecordSink) async throws {
        guard let last = records.last?.line else { return }
        state.withLock { state in
            state.lastLine = last
            state.openCount += records.count
            state.waitingSince = state.waitingSince ?? .now
        }
        let result: Result<RecordSink.Outcomes, any Error>
        do { result = .success(try await sink.send(batch: records.map(\.record))) } catch { result = .failure(error) }
        source.yield((records.map(\.line), result))
        _ = try result.get()
    }

    /// Hands all records over as one batch, which is stored if the partition ends at `end`.
    package func append(
        _ records: [LineRecord], to topic: String, _ partition: PartitionIndex, ifEndsAt end: Offset,
        through sink: any RecordSink
    ) async throws {
        state.withLock { state in
            state.lastLine = records.last?.line ?? 0
            state.openCount = records.count
            state.waitingSince = .now
        }
        do {
            try await sink.append(
                records.map(\.record), to: TopicPartition(topic: topic, partition: partition), ifEndsAt: end)
        } catch {
            state.withLock { $0.shortfall.addInvalid(records.map(\.line), by: error) }
            source.yield((records.map(\.line), .failure(error)))
            throw error
        }
    }

    /// Nothing more is sent: `settle` returns when it has heard of everything.
    package func finish() { source.finish() }

    /// Waits for what becomes of each record.
    package func settle(_ onStored: @Sendable (RecordPosition) -> Void) async {
        var isNeighbour = false
        for await (lines, result) in slices {
            for (index, line) in lines.enumerated() {
                do {
                    let position = try await result.get()(index)
                    note(line, nil, isNeighbour)
                    isNeighbour = false
                    if let position { onStored(position) }
                } catch {
                    if case .success = result { state.withLock { $0.shortfall.addInvalid([line], by: error) } }
                    note(line, error, isNeighbour)
                    isNeighbour = true
                }
            }
        }
    }

    private func note(_ line: Int64, _ error: (any Error)?, _ isNeighbour: Bool) {
        state.withLock { state in
            state.openCount -= 1
            state.waitingSince = state.openCount > 0 ? .now : nil
            if let error { state.shortfall.add(line, error, isNeighbour: isNeighbour) }
        }
    }

    /// Returns when records wait and nothing was heard for so long.
    package func silence(for duration: Duration) async throws {
        while true {
            try await Task.sleep(for: .milliseconds(100))
            if let since = state.withLock({ $0.waitingSince }), .now - since >= duration { return }
        }
    }
}
