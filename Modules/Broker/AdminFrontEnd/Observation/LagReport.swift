// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Telemetry

struct PositionLag: Sendable {
    let position: GroupPosition
    let lag: Lag
    /// The lag in time as it was measured last. An alert would start over if a position had none between its turns.
    let lastAgeMilliseconds: Int64?
}

/// The lag of this broker's groups, within the limits of the survey.
struct LagReport: Sendable {
    /// The most active groups come first, and the partitions of a group's topic follow each other.
    var lags: [PositionLag] = []
    /// Partitions that groups read and have committed nothing for, with the records that are there.
    var uncommitted: [(position: GroupPosition, recordCount: Int64)] = []
    /// The committed offsets that lie beyond the end of their log.
    var stranded: [(position: GroupPosition, end: Offset)] = []
    /// The positions whose leader did not answer.
    var unanswered: [GroupPosition] = []
    /// The number of groups that were not read, and of the live groups and the share groups among them.
    var leftOut = (all: 0, live: 0, share: 0)
    /// In a diagnosis, the partitions whose oldest unread record was not looked up in time.
    var unreadPartitionCount = 0
    /// The shards that did not answer in time. Their data is missing from the report.
    var unansweredShards: Set<Int> = []
    var memory = LagMemory()

    func add(to set: inout MetricSet, at wall: Timestamp) {
        addPartitions(to: &set, at: wall)
        addTopics(to: &set)
    }

    private func addPartitions(to set: inout MetricSet, at wall: Timestamp) {
        for (position, recordCount) in uncommitted where recordCount > 0 {
            set.add(
                recordCount, to: MetricCatalogue.uncommittedRecords, position.group, position.topic,
                String(position.partition.index.rawValue))
        }
        let shown = lags.prefix(MetricCatalogue.lagRecords.seriesCountMax)
        for each in shown {
            let position = each.position
            let partition = String(position.partition.index.rawValue)
            set.add(each.lag.recordCount, to: MetricCatalogue.lagRecords, position.group, position.topic, partition)
            guard let milliseconds = each.lag.time.milliseconds(at: wall) ?? each.lastAgeMilliseconds else { continue }
            // An age is at most the time since 1970, which fits easily into `Int64` nanoseconds.
            set.add(
                milliseconds * 1_000_000, to: MetricCatalogue.lagSeconds, position.group, position.topic, partition)
        }
        let incomplete = Set(lags[shown.count...].map { $0.position.group } + unanswered.map(\.group))
        set.add(Int64(leftOut.all + incomplete.count), to: MetricCatalogue.lagLeftOut, "groups")
        let timelessCount = shown.count { $0.lag.time == .unknown && $0.lastAgeMilliseconds == nil }
        set.add(Int64(timelessCount), to: MetricCatalogue.lagLeftOut, "times")
    }

    private func addTopics(to set: inout MetricSet) {
        var incomplete = unanswered
        var room = MetricCatalogue.topicLagRecords.seriesCountMax
        var next = 0
        while next < lags.count {
            let first = lags[next].position
            var recordCount: Int64 = 0
            var age: Int64?
            var isComplete = room > 0
            while next < lags.count, case let each = lags[next], each.position.group == first.group,
                each.position.topic == first.topic
            {
                recordCount = recordCount.clampedPlus(each.lag.recordCount)
                if let own = each.lastAgeMilliseconds { age = max(age ?? 0, own) } else { isComplete = false }
                next += 1
            }
            if !isComplete { incomplete.append(first) }
            guard room > 0 else { continue }
            room -= 1
            let activity = first.isLive ? "live" : "idle"
            set.add(recordCount, to: MetricCatalogue.topicLagRecords, first.group, first.topic, activity)
            guard let age else { continue }
            set.add(age * 1_000_000, to: MetricCatalogue.topicLagSeconds, first.group, first.topic, activity)
        }
        let liveCount = leftOut.live + Set(incomplete.filter(\.isLive).map(\.group)).count
        let count = leftOut.all + Set(incomplete.map(\.group)).count
        set.add(Int64(liveCount), to: MetricCatalogue.unwatchedGroups, "live")
        set.add(Int64(count - liveCount), to: MetricCatalogue.unwatchedGroups, "idle")
    }
}
