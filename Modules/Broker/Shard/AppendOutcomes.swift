// SPDX-License-Identifier: Apache-2.0

/// The outcomes of the appends of one request, by their position in it.
///
/// A `ProduceFailure` is large and costly to copy, so the rare failures are kept apart from the plain numbers.
package struct AppendOutcomes: Sendable {
    /// Nil at the positions that have failed, or have no outcome yet.
    private var batches: [ProducedBatch?]
    private var failures: [Int: ProduceFailure] = [:]
    private var missingCount: Int

    fileprivate init(count: Int) {
        batches = Array(repeating: nil, count: count)
        missingCount = count
    }

    package init(_ only: Result<ProducedBatch, ProduceFailure>) {
        self.init(count: 1)
        set(only, at: 0)
    }

    package subscript(position: Int) -> Result<ProducedBatch, ProduceFailure> {
        if let batch = batches[position] { return .success(batch) }
        guard let failure = failures[position] else { preconditionFailure("append \(position) has no outcome") }
        return .failure(failure)
    }

    package var failuresInOrder: [ProduceFailure] { batches.indices.compactMap { failures[$0] } }

    private mutating func set(_ outcome: Result<ProducedBatch, ProduceFailure>, at position: Int) {
        precondition(batches[position] == nil && failures[position] == nil, "append \(position) is answered twice")
        switch outcome {
        case .success(let batch): batches[position] = batch
        case .failure(let failure): failures[position] = failure
        }
        missingCount -= 1
    }

    /// Collects outcomes that come in any order.
    final class Collector {
        private var outcomes: AppendOutcomes
        private let continuation: (AppendOutcomes) -> Void

        init(count: Int, then continuation: @escaping (AppendOutcomes) -> Void) {
            outcomes = AppendOutcomes(count: count)
            self.continuation = continuation
            if count == 0 { continuation(outcomes) }
        }

        func set(_ outcome: Result<ProducedBatch, ProduceFailure>, at position: Int) {
            outcomes.set(outcome, at: position)
            if outcomes.missingCount == 0 { continuation(outcomes) }
        }
    }
}
