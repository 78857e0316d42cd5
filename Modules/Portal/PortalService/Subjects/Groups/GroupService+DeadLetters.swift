// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
package import Tenancy

/// A record of a dead-letter topic, prepared for display.
package struct SeenLetter: Sendable {
    package var record: SeenRecord
    /// Nil unless somebody has sent it again.
    package var resending: Resending?
    /// Why the account cannot send it again; nil if it can, or if only `resending` is in the way.
    package var obstacle: TenancyRefusal?
    /// Whether it failed before the topic was made that has its original topic's name now.
    package var predatesOrigin: Bool
    let seenAt: Timestamp

    package var canBeSent: Bool { obstacle == nil && resending?.isAbandoned(at: seenAt) ?? true }
}

extension GroupService {
    /// The most letters on a page, and the most that one request sends again.
    package static let letterCountMax = 100

    /// Some records of a dead-letter topic, newest first, under its own masks and those of their original topics.
    ///
    /// - Parameters:
    ///   - cursor: `next` of the page before; nil for the first page.
    ///   - host: The address of the client, for the audit log.
    package func deadLetters(
        in name: String, in environment: String? = nil, before cursor: String? = nil, for account: Account,
        from host: String
    ) async throws -> (letters: [SeenLetter], next: String?) {
        var query = RecordQuery()
        (query.cursor, query.count) = (cursor, Self.letterCountMax)
        let found = try await recordService.records(
            of: name, in: environment, matching: query, for: account, from: host)
        let topic = try await topicService.entry(of: name, in: environment, for: account).topic
        var refusals: [String: TenancyRefusal] = [:]
        for origin in Set(found.records.compactMap(\.deadLetter?.topic)) {
            refusals[origin] = try await refusal(toResendFrom: topic, to: origin, for: account)
        }
        let letters = try await store.read { [found, refusals] rows in
            try found.records.map { record in
                let obstacle = record.deadLetter.obstacleToResending(hasValue: record.value != nil)
                let origin = try record.deadLetter.flatMap {
                    try rows.find(OwnedTopic.self, OwnedTopic.id(topic.environment, $0.topic))
                }
                return SeenLetter(
                    record: record,
                    resending: try rows.find(
                        Resending.self, Resending.id(topic, partition: record.partition, offset: record.offset)),
                    obstacle: obstacle ?? refusals[record.deadLetter?.topic ?? ""],
                    predatesOrigin: origin?.isNewer(than: record.timestamp) ?? false,
                    seenAt: rows.now)
            }
        }
        return (letters, found.next)
    }

    /// The topics of a tenant that hold dead letters, judged by their names and by the settings of its topics.
    package func deadLetterTopics(
        ofTenant tenant: String, in environment: String, for account: Account
    ) async throws -> [String] {
        try await store.read { rows in
            guard !tenant.isEmpty, try rows.role(of: account, in: tenant) != nil else { return [] }
            let topics = try rows.page(OwnedTopic.self, where: ("tenant", tenant), atMost: 500)
                .filter { $0.environment == environment }
            let named = Set(topics.compactMap { $0.settings[SchemaValidation.deadLetterSetting] })
            return topics.filter { topic in
                named.contains(topic.name) || DeadLetter.isUsualName(topic.name)
                    || topic.settings["errors.deadletterqueue.group.enable"]?.lowercased() == "true"
            }.map(\.name)
        }
    }
}
