// SPDX-License-Identifier: Apache-2.0

/// The outcomes of the appends of one request, by their position in it.
///
/// A `ProduceFailure` is large and costly to copy, so the rare failures are kept apart from the plain numbers.
package struct AppendOutcomes: Sendable {
    /// Nil at the positions that have failed, or have no outcome yet.
    private var batches: [ProducedBatch?] = []
    private var failures: [Int: ProduceFailure] = [:]
    private var missingCount = 0

    package var count: Int { batches.count }

    package subscript(position: Int) -> Result<ProducedBatch, ProduceFailure> {
        if let batch = batches[position] { return .success(batch) }
        guard let failure = failures[position] else { preconditionFailure("append \(position) has no outcome") }
        return .failure(failure)
    }

    package var failuresInOrder: [ProduceFailure] {
        failures.isEmpty ? [] : batches.indices.compactMap { failures[$0] }
    }

    private mutating func set(_ outcome: Result<ProducedBatch, ProduceFailure>, at position: Int) {
        precondition(batches[position] == nil && failures[position] == nil, "append \(position) is answered twice")
        switch outcome {
        case .success(let batch): batches[position] = batch
        case .failure(let failure): failures[position] = failure
        }
        missingCount -= 1
    }

    /// Collects outcomes that come in any order. Its shard then reuses it for another request.
    final class Collector {
        /// The most collectors that a shard keeps, and the largest request after which it keeps one.
        private static let spareMax = (count: 256, partitionCount: 64)

        private unowned let shard: BrokerShard
        private var outcomes = AppendOutcomes()
        private var continuation: ((AppendOutcomes) -> Void)?

        fileprivate init(of shard: BrokerShard) { self.shard = shard }

        fileprivate func begin(count: Int, then continuation: @escaping (AppendOutcomes) -> Void) {
            outcomes.batches.removeAll(keepingCapacity: true)
            for _ in 0..<count { outcomes.batches.append(nil) }
            outcomes.missingCount = count
            if count == 0 { continuation(outcomes) } else { self.continuation = continuation }
        }

        func set(_ outcome: Result<ProducedBatch, ProduceFailure>, at position: Int) {
            outcomes.set(outcome, at: position)
            guard outcomes.missingCount == 0, let continuation else { return }
            self.continuation = nil
            continuation(outcomes)
            guard outcomes.failures.isEmpty, outcomes.count <= Self.spareMax.partitionCount else { return }
            let shard = shard
            if shard.spareCollectors.count < Self.spareMax.count { shard.spareCollectors.append(self) }
        }
    }
}

extension BrokerShard {
    /// Calls `continuation` once the collector has `count` outcomes.
    func collectOutcomes(count: Int, then continuation: @escaping (AppendOutcomes) -> Void) -> AppendOutcomes.Collector
    {
        let collector = spareCollectors.popLast() ?? AppendOutcomes.Collector(of: self)
        collector.begin(count: count, then: continuation)
        return collector
    }
}
