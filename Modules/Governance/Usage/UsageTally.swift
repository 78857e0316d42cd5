// SPDX-License-Identifier: Apache-2.0

public import Metering
public import Primitives

/// Adds up the reports of `__usage` in the order of the topic, so that every portal arrives at the same figures.
///
/// A report counts once however often it was stored, and an offset counts once whichever reports name it.
public struct UsageTally: Sendable {
    /// The latest report of a broker's process.
    public struct Run: Hashable, Sendable {
        public var sequence: Int64
        public var time: Timestamp

        public init(sequence: Int64, time: Timestamp) {
            self.sequence = sequence
            self.time = time
        }
    }

    /// Offsets that were written and not reported.
    public struct Gap: Hashable, Sendable {
        public var topic: MeteredTopic
        public var partition: PartitionIndex
        public var offsets: Range<Offset>
    }

    /// What has to be stored.
    public struct Changes: Sendable {
        public var topics: [TopicTally] = []
        public var runs: [UInt64: Run] = [:]
    }

    /// A report that is stored later than this after its interval counts on the day when it was stored. The usage of a
    /// day is therefore final at the end of the next day.
    public static let delayMillisecondsMax = Day.milliseconds
    /// Leaders report each of their partitions within this time, even an idle one.
    public static let silenceMillisecondsMax: Int64 = 2 * 3_600_000

    /// Those of the days that the next reports belong to.
    public var handovers = Handovers()
    /// By day: reports that were stored up to this time add no flows, because the archive has them.
    public var archivedUntil: [Day: Timestamp] = [:]
    /// Earlier reports are not counted by the minute, so that reading weeks of them stores no minutes in vain.
    public var minutesStart = Timestamp.none

    private var runs: [UInt64: Run]
    private var changedRuns: [UInt64: Run] = [:]
    /// By run: the latest report that `addSkipped` has counted.
    private var skippedSequences: [UInt64: Int64] = [:]
    private var topics: [MeteredTopic: TopicTally]
    private var changedTopics: Set<MeteredTopic> = []
    /// Until this time, a partition that appears for the first time may have had facts that expired unread.
    private let pastIsUnknownUntil: Timestamp

    /// - Parameter resumedAt: The time of the first record, if records before it have expired unread.
    public init(counts: [TopicCount] = [], runs: [UInt64: Run] = [:], resumedAt: Timestamp? = nil) {
        topics = Dictionary(counts.map { ($0.topic, TopicTally($0)) }) { $1 }
        self.runs = runs
        pastIsUnknownUntil = resumedAt?.advanced(byMilliseconds: Self.silenceMillisecondsMax) ?? .none
    }

    /// - Parameter storedAt: The timestamp of the report's record.
    public mutating func add(_ report: UsageReport, storedAt: Timestamp) {
        guard report.sequence > runs[report.run]?.sequence ?? 0 else { return }
        let storedAt = storedAt.withinCalendar
        let run = Run(sequence: report.sequence, time: storedAt)
        (runs[report.run], changedRuns[report.run]) = (run, run)
        count(report, storedAt: storedAt)
    }

    /// Adds a report that an earlier release has skipped, although it may have counted later ones of the same run.
    public mutating func addSkipped(_ report: UsageReport, storedAt: Timestamp) {
        guard report.sequence > skippedSequences[report.run] ?? 0 else { return }
        skippedSequences[report.run] = report.sequence
        if report.sequence > runs[report.run]?.sequence ?? 0 {
            add(report, storedAt: storedAt)
        } else {
            count(report, storedAt: storedAt.withinCalendar)
        }
    }

    private mutating func count(_ report: UsageReport, storedAt: Timestamp) {
        let isTimely = (storedAt.advanced(byMilliseconds: -Self.delayMillisecondsMax)...storedAt).contains(report.time)
        let time = isTimely ? report.time.withinCalendar : storedAt
        let occasion = TopicTally.Occasion(
            time: time, isPastUnknown: storedAt < pastIsUnknownUntil,
            isArchived: storedAt <= archivedUntil[Day(time)] ?? .none, isRecent: time >= minutesStart,
            handovers: handovers)
        for facts in report.topics {
            topics[facts.topic, default: TopicTally(TopicCount(facts.topic, at: time))].add(facts, on: occasion)
            changedTopics.insert(facts.topic)
        }
        for fact in report.transfers {
            topics[fact.topic, default: TopicTally(TopicCount(fact.topic, at: time))].add(fact, on: occasion)
            changedTopics.insert(fact.topic)
        }
    }

    /// Hands over what was added since the last call.
    public mutating func takeChanges() -> Changes {
        let changed = changedTopics.sorted().compactMap { topics[$0] }
        for tally in changed { topics[tally.count.topic] = TopicTally(tally.count) }
        defer { (changedTopics, changedRuns) = ([], [:]) }
        return Changes(topics: changed, runs: changedRuns)
    }

    /// Forgets the topics and runs that no report has named since `time`.
    public mutating func forget(before time: Timestamp) {
        topics = topics.filter { $0.value.count.seen.upperBound >= time }
        runs = runs.filter { $0.value.time >= time }
    }
}

extension TopicCount {
    /// The gaps of all partitions, ascending.
    public var gaps: [UsageTally.Gap] {
        partitions.sorted { $0.key < $1.key }.flatMap { index, count in
            count.gaps.map { UsageTally.Gap(topic: topic, partition: index, offsets: $0) }
        }
    }
}
