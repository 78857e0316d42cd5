// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Logging
internal import RecordPrivacy
internal import Settings
internal import Tenancy

/// Masked readers wait at a doubtful row until this has decided, so a late round delays them and shows them nothing.
struct ColumnWatch {
    private struct Watched {
        var topic: OwnedTopic
        var sample = ColumnSample()
        /// An uptime.
        var dueAt = Duration.zero
        /// What the last review has found nothing to change in.
        var settled: (rows: [CapturedRow], settings: [String: String]?)?
        /// Why readers wait, as the team was last told.
        var toldWait: String?
        /// The masks that match no field, as the team was last told.
        var toldMismatch: String?
    }

    /// A round begins no further topic after this, and the job then rests ten times as long as it has worked.
    private static let roundMax = Duration.milliseconds(500)
    /// For a topic that has only other records, or that has failed.
    private static let longPause = Duration.seconds(30)

    let worker: PortalWorker
    let environment: ClusterEnvironment
    private var watched: [String: Watched] = [:]
    private var catalogue = RowFollower(of: [OwnedTopic.kind])

    init(worker: PortalWorker, environment: ClusterEnvironment) {
        self.worker = worker
        self.environment = environment
    }

    mutating func round() async throws -> Duration {
        try await followCatalogue()
        // Nothing tells the portal of a topic's new records.
        if !watched.isEmpty { worker.alarm?.pollAgain() }
        let start = worker.clock.uptime
        let due = watched.values.filter { $0.dueAt <= start }
            .sorted { ($0.dueAt, $0.topic.origins.count) < ($1.dueAt, $1.topic.origins.count) }
        for var entry in due where worker.clock.uptime < start + Self.roundMax {
            do {
                try await entry.sample.advance(in: entry.topic.name, of: environment)
                try await review(&entry)
                try await matchMasks(&entry)
                entry.dueAt = start + (entry.sample.hasOnlyOtherRecords ? Self.longPause : .zero)
            } catch {
                try Task.checkCancellation()
                entry.dueAt = start + (entry.sample.rows.isEmpty ? .zero : Self.longPause)
                if !entry.sample.rows.isEmpty {
                    worker.service.logger.warning(
                        "the columns of topic '\(entry.topic.name)' were not reviewed: \(error)")
                }
            }
            watched[entry.topic.name] = entry
        }
        return min(worker.clock.uptime - start, Self.roundMax) * 10
    }

    private mutating func followCatalogue() async throws {
        let (names, topics, follower) = try await worker.store.read { [catalogue, name = environment.name] rows in
            let news = try catalogue.news(in: rows)
            let names = news.names(in: name)
            let masked = try rows.catalogue.topics(named: names, in: name)
                .filter { $0.state != .removing && $0.topicID != nil && !$0.maskedFields.isEmpty }
            return (names, masked, news.follower)
        }
        var before: [String: Watched] = [:]
        for name in names ?? Set(watched.keys) { before[name] = watched.removeValue(forKey: name) }
        for topic in topics {
            if before[topic.name]?.topic.topicID == topic.topicID { watched[topic.name] = before[topic.name] }
            watched[topic.name, default: Watched(topic: topic)].topic = topic
        }
        catalogue = follower
    }

    private func tell(_ entry: inout Watched, ofWait reason: String) async throws {
        guard entry.toldWait != reason else { return }
        try await worker.store.change { [topic = entry.topic] in
            try $0.protections.tell(ofWaitIn: topic, because: reason)
        }
        entry.toldWait = reason
    }

    /// Lets masked readers in once the first schema or the first records have the fields that the masks name.
    private func matchMasks(_ entry: inout Watched) async throws {
        guard let mismatch = try await worker.provisioner.masks(in: environment).repeatIfReadersWait(for: entry.topic),
            mismatch != entry.toldMismatch
        else { return }
        try await worker.store.change { [topic = entry.topic] in
            try $0.protections.tell(ofMismatch: mismatch, in: topic)
        }
        entry.toldMismatch = mismatch
    }

    private func review(_ entry: inout Watched) async throws {
        let topic = entry.topic
        // A copy may have no record from before a renaming.
        let rows = entry.sample.rows(with: topic.origins.compactMap { watched[$0.topic]?.sample })
        guard !entry.sample.rows.isEmpty, entry.settled?.rows != rows || entry.settled?.settings != topic.inCluster,
            let own = try await environment.protection.ownSettings(of: topic.name)
        else { return }
        let known = KnownColumns(own[Protection.knownColumnsName] ?? "")
        let fields = Protection(settings: own).maskedFields
        var review = try await ColumnSample.worker.run { _ in ColumnReview(rows, fields: fields, known: known) }
        guard review.known != known else { return entry.settled = (rows, topic.inCluster) }
        let whole = review
        if !review.unmatchedMasks.isEmpty, entry.sample.hasBacklog {
            // The unread records may have such a mask's column, and the newest ones its later name.
            review = try await ColumnSample.worker.run { [rows = rows.filter(entry.sample.followsNoGap)] _ in
                ColumnReview(rows, fields: fields, known: known)
            }
            guard review.known != known else {
                let names = whole.unmatchedMasks.joined(separator: ", ")
                return try await tell(&entry, ofWait: "the portal still searches the older records for \(names)")
            }
        }
        guard review.known.description.utf8.count <= CopyOrigin.settingByteCountMax else {
            let reason = "the list of columns is too long"
            try await tell(&entry, ofWait: reason)
            throw ClusterTrouble.unable(environment: environment.name, because: reason)
        }
        var settings = [Protection.knownColumnsName: review.known.description]
        let suspects = Set(whole.suspects + review.suspects).sorted()
        if !suspects.isEmpty { settings[Protection.maskedFieldsName] = suspects.joined(separator: ",") }
        let unmatched = whole.vanished.union(review.vanished).union(whole.unmatchedMasks).sorted()
        // The notice goes first, because no later review would find these columns again.
        try await worker.store.change {
            try $0.protections.tell(ofSuspects: suspects, unmatchedMasks: unmatched, in: topic)
        }
        if let refusal = try await environment.protection.add([(topic.name, settings)])[topic.name] {
            throw ClusterTrouble.unable(environment: environment.name, because: refusal)
        }
        try await worker.provisioner.refresh([topic.name], in: environment)
    }
}
