// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Tenancy

/// How many records a group has read in about the last minute, and how many were written to its partitions.
package struct GroupPace: Sendable {
    private struct Step {
        var seconds, read, written: Double
    }

    private static let windowSeconds = 60.0
    /// Readings that are closer share a step, so a topic has at most eight steps however often a page is loaded.
    private static let stepSeconds = 10.0
    /// Consumers commit only now and then, so a shorter time tells nothing.
    private static let watchedSecondsMin = 30.0
    /// Twice the job's longest interval. What happened in a longer gap may be long past.
    private static let gapSecondsMax = 120.0

    /// By topic, oldest first.
    private var steps: [String: [Step]] = [:]
    /// When the group last advanced without members; nil if it has had members since.
    private var advancedAloneAt: Timestamp?

    package init() {}

    /// Announces a reset, so that it does not count even if it follows another one.
    package mutating func noteReset() { advancedAloneAt = nil }

    /// Gives the topics of `reading` their present rates.
    package mutating func note(_ reading: inout GroupStatus, after earlier: GroupStatus) {
        let seconds = Double(reading.seenAt.rawValue - earlier.seenAt.rawValue) / 1_000
        let known = steps
        steps = [:]
        guard (0...Self.gapSecondsMax).contains(seconds) else { return }
        let before = Dictionary(earlier.topics.map { ($0.name, $0.partitions) }) { $1 }
        // A reset moves a group without members once. Consumers that assign themselves partitions keep moving it.
        let isAlone = reading.members.isEmpty && earlier.members.isEmpty
        let lastAlone = advancedAloneAt.map { Double(reading.seenAt.rawValue - $0.rawValue) / 1_000 }
        let isReset = isAlone && lastAlone ?? .infinity > Self.gapSecondsMax
        if !isAlone { advancedAloneAt = nil }
        for (index, topic) in reading.topics.enumerated() {
            guard let partitions = before[topic.name] else { continue }
            var kept = known[topic.name] ?? []
            var step = Step(seconds: 0, read: 0, written: 0)
            if let last = kept.last, last.seconds < Self.stepSeconds { step = kept.removeLast() }
            step.seconds += seconds
            let old = Dictionary(partitions.map { ($0.index, $0) }) { $1 }
            for partition in topic.partitions {
                let read = Self.advance(from: old[partition.index]?.committed, to: partition.committed)
                if isAlone, read > 0 { advancedAloneAt = reading.seenAt }
                if !isReset { step.read += read }
                step.written += Self.advance(from: old[partition.index]?.end, to: partition.end)
            }
            kept.append(step)
            while kept.dropFirst().reduce(0, { $0 + $1.seconds }) >= Self.windowSeconds { kept.removeFirst() }
            steps[topic.name] = kept
            let watched = kept.reduce(0) { $0 + $1.seconds }
            guard watched >= Self.watchedSecondsMin else { continue }
            let (read, written) = (kept.reduce(0) { $0 + $1.read }, kept.reduce(0) { $0 + $1.written })
            reading.topics[index].presentRates = (read / watched, written / watched)
        }
    }

    /// A replay moves an offset back, which counts as no record.
    private static func advance(from old: Int64?, to new: Int64?) -> Double {
        guard let old, let new else { return 0 }
        return max(0, Double(new) - Double(old))
    }
}
