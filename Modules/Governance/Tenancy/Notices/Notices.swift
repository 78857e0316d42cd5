// SPDX-License-Identifier: Apache-2.0

internal import OrderedCollections
internal import Primitives

/// The notices that other subjects raise, and the audiences that see them.
public struct Notices<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Notices<Draft> {
    private static var newsMilliseconds: Int64 { 14 * 86_400_000 }
    /// Removes a condition whose end nobody has seen, such as one of an environment that was removed.
    private static var conditionMilliseconds: Int64 { 90 * 86_400_000 }
    /// Slack refuses a text of more than 3,000 characters.
    private static var textByteCountMax: Int { 2_500 }

    /// Tells of a condition, which stays until `end`. Raising it again only updates its text.
    ///
    /// - Parameter delivering: If false, pages and the API show the notice, but no webhook or mail delivers it.
    public mutating func raise(_ notice: Notice, delivering: Bool = true) throws {
        try post(notice, isCondition: true, delivering: delivering)
    }

    /// Tells news, which expires after two weeks.
    public mutating func announce(_ notice: Notice) throws { try post(notice, isCondition: false) }

    /// Takes the notices of a key away from all audiences.
    public mutating func end(_ key: String) throws {
        for notice in try notices(of: key) { delete(notice) }
    }

    private mutating func post(_ notice: Notice, isCondition: Bool, delivering: Bool = true) throws {
        // Things without an owner have the empty tenant.
        guard notice.audience.tenant != "" else { return }
        var notice = notice
        if notice.text.utf8.count > Self.textByteCountMax {
            notice.text = String(decoding: notice.text.utf8.prefix(Self.textByteCountMax), as: UTF8.self) + "…"
        }
        if var earlier = try notices(of: notice.key).first(where: { $0.audience == notice.audience }) {
            let isSame = earlier.type == notice.type && earlier.occurrence == notice.occurrence
            if isCondition, earlier.isCondition, isSame, try isCurrent(earlier, at: now) {
                guard earlier.text != notice.text else { return }
                earlier.text = notice.text
                return put(earlier)
            }
            delete(earlier)
        }
        let isMailed = try delivering && draft.deliveries.destination(of: notice) == nil
        (notice.isCondition, notice.state, notice.raisedAt) = (isCondition, isMailed ? .new : .distributed, now)
        notice.expiresAt = now.advanced(
            byMilliseconds: isCondition ? Self.conditionMilliseconds : Self.newsMilliseconds)
        put(notice)
        if delivering { try draft.deliveries.queueWebhookMessages(for: notice) }
    }

    /// The notices of a key, as this draft has left them.
    func notices(of key: String) throws -> [Notice] {
        let stored = try all(Notice.self, where: "key", is: key)
            .filter { draft.changes[RowKey(kind: Notice.kind, id: $0.id)] == nil }
        let pending = draft.changes.elements.filter { $0.key.kind == Notice.kind && $0.key.id.hasSuffix(key) }
        return stored + pending.compactMap { $0.value as? Notice }.filter { $0.key == key }
    }
}

// What the job does with new notices.
extension Notices<Draft> {
    /// Gives each tenant a copy of a notice for a topic's users, unless it has one.
    public mutating func copy(_ original: Notice, to tenants: some Sequence<String>) throws {
        guard try find(Notice.self, original.id)?.state == .new else { return }
        let told = try notices(of: original.key).filter { $0.raisedAt >= original.raisedAt }.map(\.audience)
        for tenant in tenants where !told.contains(.party(tenant)) {
            var notice = original
            (notice.audience, notice.otherTopics) = (.party(tenant), nil)
            try post(notice, isCondition: original.isCondition)
        }
    }

    /// Queues a mail for each of these addresses that gets the notice, and marks the notice as distributed. Of two
    /// portals that do this at once, the second changes nothing.
    public mutating func distribute(_ id: String, mailingTo emails: [String]) throws {
        guard var notice = try find(Notice.self, id), notice.state == .new else { return }
        notice.state = .distributed
        put(notice)
        for email in emails { try draft.deliveries.queueMail(of: notice, to: email) }
    }
}

extension Notices {
    /// The tenants that a notice for a topic's users goes to, and the `Account.party` of each reader, sorted.
    ///
    /// Tenants that were told earlier stay in the audience: the news may be that the topic and its grants are gone.
    /// - Parameter observed: The tenants whose applications have lately read or written the topic.
    public func tenantsUsing(topicOf notice: Notice, observed: Set<String>) throws -> [String] {
        guard let topic = notice.topic else { return [] }
        let granted = try notice.topics.flatMap {
            try rows.access.grants(in: AccessScope(environment: $0.environment, topic: $0.name))
        }
        .compactMap { try rows.grants.tenant(ofReader: $0.application, in: $0.environment) }
        let told = try all(Notice.self, where: "key", is: notice.key).filter(hasItsAudience)
        return try observed.union(granted).union(told.compactMap { $0.audience.tenant ?? $0.audience.party })
            .filter { try $0 != topic.tenant && ($0.person != nil || find(Tenant.self, $0) != nil) }.sorted()
    }
}
