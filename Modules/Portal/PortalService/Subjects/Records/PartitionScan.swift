// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
internal import Primitives
internal import RecordBatch

/// How far a scan has come in one partition.
struct PartitionScan: Sendable {
    /// A partition is first read in small steps, because a page needs few records of it. Each step doubles the size.
    private static let stepByteCounts = (64 << 10)...(4 << 20)

    let partition: TopicPartition
    let isBackward: Bool
    /// The offsets that have not been looked at.
    var rest: Range<Offset>
    /// Found, and not yet taken into the answer. In the order of the scan.
    var hits: ArraySlice<Record> = []
    /// The timestamp of the last record that was looked at.
    var time: Timestamp?
    /// Whether retention has deleted offsets before the scan came to them.
    private(set) var wasOvertaken = false
    private var stepByteCount = Self.stepByteCounts.lowerBound
    /// How many offsets the next step goes back.
    private var stepOffsetCount: Int64

    /// - Parameter count: How many records the scan wants.
    init(_ partition: TopicPartition, _ offsets: Range<Offset>, isBackward: Bool, count: Int) {
        (self.partition, rest, self.isBackward) = (partition, offsets, isBackward)
        stepOffsetCount = Int64(min(count, 100))
    }

    /// Sets the size of the next step, for a scan that takes all it fetches.
    mutating func expect(byteCount: Int) {
        stepByteCount = min(max(byteCount, Self.stepByteCounts.lowerBound), Self.stepByteCounts.upperBound)
    }

    /// The offsets that a later scan has to look at, which include those of the hits that were not taken.
    var unanswered: Range<Offset> {
        guard let first = hits.first else { return rest }
        return isBackward ? rest.lowerBound..<first.offset.next : first.offset..<rest.upperBound
    }

    /// The time from which the scan goes on; nil before its first step.
    var nextTime: Timestamp? { hits.first?.timestamp ?? time }

    /// The partition with the lowest rank has the next record in time, or may have it.
    var rank: Int64 { nextTime.map { isBackward ? ~$0.rawValue : $0.rawValue } ?? .min }

    /// The next part of the rest, with all of its committed batches.
    struct Step: Sendable {
        var offsets: Range<Offset>
        var batches: [Batch] = []
        var byteCount = 0
        /// Those of aborted transactions. Only a forward scan keeps them.
        var aborted: [Batch] = []
    }

    mutating func fetchStep(in environment: ClusterEnvironment) async throws -> Step {
        defer { stepByteCount = min(2 * stepByteCount, Self.stepByteCounts.upperBound) }
        do {
            return try await isBackward ? fetchLast(in: environment) : fetchFirst(in: environment)
        } catch let error as ClientError where error.reason == .refused("OFFSET_OUT_OF_RANGE") {
            // Retention has deleted records since the scan began.
            let starts = try await environment.client.offsets(
                of: [partition], at: .earliest, withinMilliseconds: environment.clock.milliseconds(of: .question))
            guard let start = starts[partition], start > rest.lowerBound else { throw error }
            wasOvertaken = true
            rest = min(start, rest.upperBound)..<rest.upperBound
            return Step(offsets: isBackward ? rest.upperBound..<rest.upperBound : rest.lowerBound..<rest.lowerBound)
        }
    }

    private func fetchFirst(in environment: ClusterEnvironment) async throws -> Step {
        let fetched = try await fetch(from: rest.lowerBound, byteCountMax: stepByteCount, in: environment)
        return Step(
            offsets: rest.lowerBound..<min(fetched.nextOffset, rest.upperBound), batches: fetched.batches,
            byteCount: fetched.byteCount, aborted: fetched.aborted)
    }

    /// A log can only be read forward, so this guesses how many offsets make a step, from the step before.
    private mutating func fetchLast(in environment: ClusterEnvironment) async throws -> Step {
        let end = rest.upperBound
        var step = Step(offsets: max(rest.lowerBound, Offset(end.rawValue - stepOffsetCount))..<end)
        var position = step.offsets.lowerBound
        while position < end {
            if step.byteCount > 2 * Self.stepByteCounts.upperBound {
                // The records are much larger than guessed. Half as many as were read will fit.
                stepOffsetCount = max(1, (position.rawValue - step.offsets.lowerBound.rawValue) / 2)
                position = max(position, Offset(end.rawValue - stepOffsetCount))
                step = Step(offsets: position..<end)
            }
            let fetched = try await fetch(
                from: position, byteCountMax: max(64 << 10, stepByteCount / 4), in: environment)
            step.batches += fetched.batches.filter { $0.header.baseOffset < end }
            step.byteCount += fetched.byteCount
            position = fetched.nextOffset
        }
        // A step that begins inside a batch would make the next one fetch that batch again.
        if let first = step.batches.first?.header.baseOffset, first < step.offsets.lowerBound {
            step.offsets = max(rest.lowerBound, first)..<end
        }
        let growth = min(8, Double(stepByteCount) / Double(step.batches.reduce(1) { $0 + $1.bytes.count }))
        stepOffsetCount = max(1, Int64(min(Double(step.offsets.length) * growth, 1e15)))
        return step
    }

    private func fetch(from offset: Offset, byteCountMax: Int, in environment: ClusterEnvironment) async throws
        -> CommittedBatches
    {
        try await environment.client.committedBatches(
            of: partition, from: offset, byteCountMax: byteCountMax,
            withinMilliseconds: environment.clock.milliseconds(of: .question))
    }
}

extension Range<Offset> {
    package var length: Int64 { upperBound.distance(from: lowerBound) }
}
