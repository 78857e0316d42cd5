// SPDX-License-Identifier: Apache-2.0

package import Ledger
internal import Metering
package import Primitives
internal import Synchronization
internal import Usage
internal import UsageStore

/// The signs of life of a topic, which every account may see. They are late by up to one interval of metering.
package struct TopicActivity: Sendable {
    /// The mean since the start of the previous hour, or since the topic's first report if that is later.
    package var recordsPerHour: Int64 = 0
    /// Behind `recordsPerHour`; nil if that is 0.
    package var period: ObservedPeriod?
    /// Nil if no write was seen.
    package var writtenAt: Timestamp?
    /// The users that have fetched records in the last seven days.
    package var readerCount = 0
    /// The size of the leaders' logs; nil if a leader has not told it.
    package var byteCount: Int64?
    /// Nil until the cluster has reported the count.
    package var partitionCount: Int?
    /// The size in the object store; nil unless the topic is tiered.
    package var tieredByteCount: Int64?

    /// About how much the topic holds. Disks and store have the newer records in common, so they are not added.
    package var size: Int64? { tieredByteCount.map { max($0, byteCount ?? 0) } ?? byteCount }
}

extension TopicActivity {
    /// The rate and the last write of several topics together; nil if there are none. The rest is the first topic's.
    package init?(sumOf activities: [TopicActivity]) {
        guard let first = activities.first else { return nil }
        self = first
        recordsPerHour = activities.clampedSum(\.recordsPerHour)
        writtenAt = activities.compactMap(\.writtenAt).max()
    }
}

/// The activity of all topics of one cluster, so that a list asks neither the cluster nor the usage index.
final class ActivityMemory: Sendable {
    /// By the id of the topic's row.
    let topics = Mutex<[String: (id: TopicID, activity: TopicActivity)]>([:])
}

extension UsageRows {
    /// Everything but the size and the partitions.
    func activity(of topic: MeteredTopic, at now: Timestamp) throws -> TopicActivity {
        var activity = TopicActivity()
        let contacts = try contacts(of: .topic(topic.name))
        guard !contacts.isEmpty, let firstReport = try count(of: topic)?.seen.lowerBound else { return activity }
        // Contacts outlive a topic, so those from before its first report belong to an earlier topic of its name.
        activity.writtenAt = contacts.compactMap(\.writtenAt).filter { $0 >= firstReport }.max()
        let readSince = max(firstReport, now.advanced(byMilliseconds: -7 * Day.milliseconds))
        activity.readerCount = Set(contacts.filter { $0.readAt ?? .none >= readSince }.map(\.principal)).count
        let start = WriteWindow.hour(of: now).advanced(byMilliseconds: -WriteWindow.milliseconds)
        guard activity.writtenAt ?? .none >= start else { return activity }
        let written = try windows(of: topic, in: start...now).clampedSum(\.traffic.recordCount)
        activity.period = ObservedPeriod(from: max(start, firstReport), to: now).needing(.hour)
        // The first report covers up to a minute before its time.
        let milliseconds = max(60_000, now.rawValue - max(start, firstReport).rawValue)
        activity.recordsPerHour = Int64(
            clamping: Int128((Double(written) * 3_600_000 / Double(milliseconds)).rounded(.up)))
        return activity
    }
}
