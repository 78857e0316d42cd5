// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
internal import Primitives
internal import RecordSearch

/// Counts records over time without reading them, from the offsets that the brokers have for timestamps.
///
/// The counts include transaction markers, aborted records and the gaps of compaction.
struct OffsetEstimate: Sendable {
    /// Bounds the brokers' work, which is up to one look-up for each partition and step.
    private static let lookupCountMax = 2_400
    private static let stepCountMin = 8
    private static let concurrentRequestCountMax = 8

    private let query: RecordQuery
    private let environment: ClusterEnvironment
    private let ranges: [(partition: TopicPartition, offsets: Range<Offset>)]

    init(of topic: String, _ query: RecordQuery, in environment: ClusterEnvironment) async throws {
        var whole = query
        whole.cursor = nil
        self.query = query
        self.environment = environment
        ranges = try await ScanBounds(of: topic, whole, in: environment).ranges.filter { !$0.offsets.isEmpty }
    }

    /// - Parameter known: Has the period, and the records that were read. No step gets fewer than these, although
    ///   timestamps that are out of order can move offsets into another step.
    /// - Returns: Nil if there are too many partitions.
    func filling(_ known: TimeHistogram) async throws -> TimeHistogram? {
        let stepCountMax = Self.lookupCountMax / max(1, ranges.count)
        guard stepCountMax >= Self.stepCountMin else { return nil }
        var histogram = known
        histogram.limitSteps(to: stepCountMax)
        let steps = histogram.steps
        guard let last = steps.last, !ranges.isEmpty else { return histogram }
        let end = min(last.upperBound, query.to ?? last.upperBound).advanced(byMilliseconds: 1)
        let sums = try await offsetSums(at: steps.map(\.lowerBound) + [end])
        for (index, count) in histogram.counts.enumerated() {
            histogram.add(max(0, sums[index + 1] - sums[index] - count), at: steps[index].lowerBound)
        }
        return histogram
    }

    /// The sums never fall, so all times between two with the same sum have it too. It halves the other periods.
    private func offsetSums(at times: [Timestamp]) async throws -> [Int64] {
        var sums = [Int64?](repeating: nil, count: times.count)
        var asked = [0, times.count - 1]
        while !asked.isEmpty {
            for (index, sum) in zip(asked, try await lookUpSums(at: asked.map { times[$0] })) { sums[index] = sum }
            let known = sums.indices.filter { sums[$0] != nil }
            asked = zip(known, known.dropFirst()).filter { $1 - $0 > 1 && sums[$0] != sums[$1] }.map { ($0 + $1) / 2 }
        }
        return sums.reduce(into: []) { $0.append($1 ?? $0.last ?? 0) }
    }

    private func lookUpSums(at times: [Timestamp]) async throws -> [Int64] {
        try await withThrowingTaskGroup(of: (index: Int, sum: Int64).self) { group in
            var sums = [Int64](repeating: 0, count: times.count)
            for (index, time) in times.enumerated() {
                if index >= Self.concurrentRequestCountMax, let done = try await group.next() {
                    sums[done.index] = done.sum
                }
                group.addTask { (index, try await offsetSum(at: time)) }
            }
            for try await done in group { sums[done.index] = done.sum }
            return sums
        }
    }

    /// How many of the query's offsets lie before a time.
    private func offsetSum(at time: Timestamp) async throws -> Int64 {
        try Task.checkCancellation()
        let found = try await environment.client.offsets(
            of: ranges.map(\.partition), at: .at(max(time, Timestamp(0))), isolationLevel: .readCommitted,
            withinMilliseconds: environment.clock.milliseconds(of: .pagePart))
        return ranges.reduce(0) { sum, range in
            let offset = min(found[range.partition] ?? range.offsets.upperBound, range.offsets.upperBound)
            return sum + max(0, offset.distance(from: range.offsets.lowerBound))
        }
    }
}
