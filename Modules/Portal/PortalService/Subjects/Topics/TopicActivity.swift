// SPDX-License-Identifier: Apache-2.0

package import Ledger
internal import Metering
package import Primitives
internal import Synchronization
internal import Tenancy
internal import Usage
internal import UsageStore

/// The signs of life of a topic, which every account may see. They are late by up to one interval of metering.
package struct TopicActivity: Sendable {
    /// The mean of about the last minute; nil if the portal has just started, or the cluster does not answer.
    package var recordsPerSecond: Double?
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
    /// The rates and the last write of several topics together; nil if there are none. The rest is the first topic's.
    package init?(sumOf activities: [TopicActivity]) {
        guard let first = activities.first else { return nil }
        self = first
        let rates = activities.compactMap(\.recordsPerSecond)
        recordsPerSecond = rates.count == activities.count ? rates.reduce(0, +) : nil
        recordsPerHour = activities.clampedSum(\.recordsPerHour)
        writtenAt = activities.compactMap(\.writtenAt).max()
    }
}

/// The activity of all topics of one cluster, so that a list asks neither the cluster nor the usage index.
final class ActivityMemory: Sendable {
    /// By the id of the topic's row.
    let topics = Mutex<[String: (id: TopicID, activity: TopicActivity)]>([:])
    /// By the id of the topic's row. A nil rhythm says that the writes up to that time had none.
    let rhythms = Mutex<[String: (writtenAt: Timestamp, rhythm: WriteRhythm?)]>([:])
    let reportDelay = Mutex<(uptime: Duration, milliseconds: Int64)?>(nil)
    /// Serves all rows of a page, so that the reports are added up once.
    fileprivate let writeRates = Mutex<(uptime: Duration, rates: [MeteredTopic: Double]?)?>(nil)
}

/// The activity of a cluster's topics at one moment.
///
/// The present rates are computed for the reader, because no report arrives to tell a job that they have fallen to 0.
struct ActivitySnapshot: Sendable {
    fileprivate let topics: [String: (id: TopicID, activity: TopicActivity)]
    fileprivate let writeRates: [MeteredTopic: Double]?
    fileprivate let rowPrefix: String

    func recordsPerSecond(of topic: MeteredTopic) -> Double? { writeRates.map { $0[topic] ?? 0 } }

    /// Nil until the topic has been measured.
    func measurement(ofRow row: String) -> (id: TopicID, activity: TopicActivity)? {
        guard var found = topics[row] else { return nil }
        let name = String(row.dropFirst(rowPrefix.count))
        found.activity.recordsPerSecond = recordsPerSecond(of: MeteredTopic(name, found.id))
        return found
    }

    /// Nil until this topic has been measured, and not only an earlier one of its name.
    func activity(of topic: OwnedTopic) -> TopicActivity? {
        measurement(ofRow: topic.id).flatMap { $0.id == topic.topicID ? $0.activity : nil }
    }
}

extension ClusterTopics {
    private static let rateValidity = Duration.seconds(1)

    var activitySnapshot: ActivitySnapshot {
        ActivitySnapshot(
            topics: activity.topics.withLock { $0 }, writeRates: health.answers ? writeRates : nil,
            rowPrefix: OwnedTopic.id(cluster.name, ""))
    }

    private var writeRates: [MeteredTopic: Double]? {
        let uptime = clock.uptime
        if let known = activity.writeRates.withLock({ $0 }), uptime < known.uptime + Self.rateValidity {
            return known.rates
        }
        let rates = cluster.usage.recentReports?.writeRates(at: clock.now)
        activity.writeRates.withLock { $0 = (uptime, rates) }
        return rates
    }
}

extension UsageRows {
    /// Everything but the present rate, the size and the partitions.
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
