// SPDX-License-Identifier: Apache-2.0

internal import LakeRows
internal import Primitives

/// Turns the batches of one stream into the lines that a query reads.
final class StreamReader {
    let plan: DerivationPlan
    let source: StreamSource
    var search = FailureSearch()
    /// The partition with which the next slice begins. Partitions take turns when slices are cut.
    var firstPartition = 0
    private let limits: DerivationLimits
    private let writer: StreamWriter
    private let outgrowths: OutgrowthSearch
    private let exactness: ExactnessNeeds

    init(_ plan: DerivationPlan, source: StreamSource, limits: DerivationLimits) {
        self.plan = plan
        self.source = source
        self.limits = limits
        writer = source.writer(of: plan.writtenColumns)
        writer.valuePlaces = plan.valuePlaces
        outgrowths = OutgrowthSearch(for: plan, reading: source)
        exactness = ExactnessNeeds(of: plan)
    }

    nonisolated(nonsending) func read(_ inputs: [InputBatches]) async throws(DerivationFault) -> SliceInput {
        let sorted = inputs.sorted { $0.partition < $1.partition }
        let inTurn = sorted.filter { $0.partition >= firstPartition } + sorted.filter { $0.partition < firstPartition }
        try await source.refresh()
        while true {
            let input = try SliceInput(inTurn, by: writer, source.masking, limits)
            guard try await source.maybeResolve() else { return try fitting(input, of: inTurn) }
        }
    }

    /// Ends the slice before a record that needs other columns. It is a fault once its partition has reached it.
    private func fitting(_ input: SliceInput, of batches: [InputBatches]) throws(DerivationFault) -> SliceInput {
        let found = [exactness.firstUnmet(in: input), try outgrowths.first(in: input, written: writer.schema)]
        guard let (number, outgrowth) = found.compactMap(\.self).min(by: { $0.0 < $1.0 }) else { return input }
        guard !input.parts.contains(where: { $0.numbers.lowerBound == number }) else { throw .outgrown(outgrowth) }
        var shorter = limits
        shorter.inputCountMax = number
        return try SliceInput(batches, by: writer, source.masking, shorter)
    }
}
