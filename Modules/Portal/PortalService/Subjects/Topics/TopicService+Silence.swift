// SPDX-License-Identifier: Apache-2.0

internal import Metering
package import Primitives
internal import Synchronization
package import Tenancy
internal import Usage
internal import UsageStore

/// What the brokers' reports say about the latest writes to a topic.
package struct TopicWrites: Sendable {
    package static let recentMinuteCount = 5

    /// The last write, or else the time since which the topic is watched.
    package var quietSince: Timestamp
    /// The user of the last write; nil if there was none.
    package var writer: String?
    /// The records of the last `recentMinuteCount` minutes, of which the running one is the last.
    package var recentCount: Int64 = 0
    /// The brokers have reported all writes before this time.
    package var completeUntil: Timestamp

    /// For how long the topic has certainly had no write.
    package var silentMilliseconds: Int64 { max(0, completeUntil.rawValue - quietSince.rawValue) }
}

/// A topic that got records regularly, and now gets none.
package struct SilentTopic: Sendable {
    package var topic: OwnedTopic
    package var writes: TopicWrites
    package var rhythm: WriteRhythm
    /// The last writer, if it is an application whose page the account may open.
    package var application: String?
}

extension ClusterTopics {
    private static let reportDelayValidity = Duration.seconds(300)

    /// By the names of the topics. It comes from the portal's index of the usage, and is empty while no reports arrive.
    package func writes(to topics: [OwnedTopic]) async -> [String: TopicWrites] {
        guard !topics.isEmpty, health.answers, cluster.usage.recentReports != nil else { return [:] }
        let (delay, now) = (await reportDelay(), clock.now)
        let found = try? await cluster.usage.read { rows in
            guard let start = try rows.span()?.lowerBound else { return [String: TopicWrites]() }
            let watchedSince = max(start, try rows.missingBefore() ?? start)
            let completeUntil = now.advanced(byMilliseconds: -delay)
            var found: [String: TopicWrites] = [:]
            for topic in topics {
                guard let id = topic.topicID else { continue }
                let metered = MeteredTopic(topic.name, id)
                // Contacts outlive a topic, so those from before its first report belong to an earlier one of its name.
                let firstReport = try rows.count(of: metered)?.seen.lowerBound
                let last = try rows.contacts(of: .topic(topic.name))
                    .filter { $0.writtenAt ?? .none >= firstReport ?? Timestamp(.max) }
                    .max { $0.writtenAt ?? .none < $1.writtenAt ?? .none }
                var writes = TopicWrites(
                    quietSince: max(watchedSince, last?.writtenAt ?? topic.createdAt), writer: last?.principal,
                    completeUntil: completeUntil)
                let count = TopicWrites.recentMinuteCount
                if last != nil, now.rawValue - writes.quietSince.rawValue < Int64(count) * WriteMinute.milliseconds {
                    let next = now.advanced(byMilliseconds: WriteMinute.milliseconds)
                    writes.recentCount = try rows.minutes(of: [metered], before: next).suffix(count)
                        .clampedSum(\.recordCount)
                }
                found[topic.name] = writes
            }
            return found
        }
        return found ?? [:]
    }

    private func reportDelay() async -> Int64 {
        if let known = activity.reportDelay.withLock({ $0 }), clock.uptime < known.uptime + Self.reportDelayValidity {
            return known.milliseconds
        }
        let delay = await cluster.completeness.reportDelay(of: health.answeringBrokers.map { Int32($0) })
        activity.reportDelay.withLock { $0 = (clock.uptime, delay) }
        return delay
    }

    /// The rows of the topics whose silence may break a rhythm, the latest write first. It comes from memory.
    fileprivate func quietTopics(among rows: [String]?) -> [String] {
        let now = clock.now.rawValue
        let (measured, rhythms) = (activity.topics.withLock { $0 }, activity.rhythms.withLock { $0 })
        return (rows ?? Array(measured.keys)).compactMap { row -> (String, Timestamp)? in
            guard let writtenAt = measured[row]?.activity.writtenAt else { return nil }
            let silence = now - writtenAt.rawValue
            guard (2 * WriteMinute.milliseconds...WriteWindow.keptMilliseconds).contains(silence) else { return nil }
            guard let known = rhythms[row], known.writtenAt == writtenAt else { return (row, writtenAt) }
            return known.rhythm?.isBroken(bySilenceOf: silence) == true ? (row, writtenAt) : nil
        }
        .sorted { $0.1 > $1.1 }.map(\.0)
    }

    /// Reads the history only once for each silence.
    fileprivate func rhythm(of topic: OwnedTopic, isMeaningful: Bool) async throws -> WriteRhythm? {
        guard let writtenAt = activity.topics.withLock({ $0[topic.id]?.activity.writtenAt }) else { return nil }
        if let known = activity.rhythms.withLock({ $0[topic.id] }), known.writtenAt == writtenAt { return known.rhythm }
        var rhythm: WriteRhythm?
        if isMeaningful, let id = topic.topicID {
            let (metered, now) = (MeteredTopic(topic.name, id), clock.now)
            rhythm = try await cluster.usage.read { rows in
                let week = now.advanced(byMilliseconds: -WriteWindow.keptMilliseconds)...now
                return WriteRhythm(
                    minutes: try rows.minutes(of: [metered], before: now).filter { $0.recordCount > 0 }
                        .map(\.start.rawValue),
                    hours: Set(try rows.windows(of: metered, in: week).map(\.start.rawValue)).sorted())
            }
        }
        let measured = activity.topics.withLock { $0 }
        activity.rhythms.withLock { rhythms in
            if rhythms.count > 2 * measured.count { rhythms = rhythms.filter { measured[$0.key] != nil } }
            rhythms[topic.id] = (writtenAt, rhythm)
        }
        return rhythm
    }
}

extension TopicService {
    /// The most topics that one page looks into. The next load goes on with the others.
    private static let silentCountMax = 20

    /// Those of some topics that have fallen silent, the longest silence first. The caller checks access.
    ///
    /// - Parameter topics: Nil for all.
    package func silentTopics(among topics: [OwnedTopic]?, in environment: String?, for account: Account) async throws
        -> [SilentTopic]
    {
        let cluster = try self.environment(environment)
        let quiet = cluster.topics.quietTopics(among: topics?.map(\.id)).prefix(Self.silentCountMax)
        guard !quiet.isEmpty else { return [] }
        let candidates = try await store.read { rows in
            try quiet.compactMap { try rows.find(OwnedTopic.self, $0) }.map { topic in
                // Dead letters should stop, and a derived topic rests with its input.
                let isSource =
                    try !DeadLetter.isUsualName(topic.name) && rows.find(DerivedTopic.self, topic.id) == nil
                    && !rows.workers.isStorage(topic)
                return (topic, isSource)
            }
        }
        let writes = await cluster.topics.writes(to: candidates.map(\.0))
        var silent: [SilentTopic] = []
        for (topic, isSource) in candidates {
            guard let rhythm = try? await cluster.topics.rhythm(of: topic, isMeaningful: isSource),
                let writes = writes[topic.name], rhythm.isBroken(bySilenceOf: writes.silentMilliseconds)
            else { continue }
            let application = try await store.read { rows in
                try writes.writer.flatMap {
                    try rows.find(ClientApplication.self, ClientApplication.id(cluster.name, $0))
                }
                .flatMap { try rows.role(of: account, in: $0.tenant) == nil ? nil : $0.user }
            }
            silent.append(SilentTopic(topic: topic, writes: writes, rhythm: rhythm, application: application))
        }
        return silent.sorted { $0.writes.quietSince < $1.writes.quietSince }
    }
}
