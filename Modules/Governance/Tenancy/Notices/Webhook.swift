// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A URL to which a tenant's notices are sent.
public struct Webhook: Row {
    public static let kind = "webhook"
    /// Stands for every notice in a choice of notices.
    public static let allNotices = "all"

    /// The form of the body.
    public enum Format: String, Codable, CaseIterable, Sendable {
        /// Myelin's own JSON, for programs.
        case standard
        case slack, teams

        /// The format that a host is known to take.
        public init(host: String) {
            let host = host.lowercased()
            let isOfTeams = [".webhook.office.com", ".api.powerplatform.com"].contains(where: host.hasSuffix)
            self = host == "hooks.slack.com" ? .slack : isOfTeams ? .teams : .standard
        }
    }

    /// Why an attempt has failed.
    public struct Failure: Sendable {
        public let reason: String
        /// Nil if the receiver has not answered.
        public let status: Int?
        public let pausedUntil: Timestamp?

        public init(_ reason: String, status: Int? = nil, pausedUntil: Timestamp? = nil) {
            (self.reason, self.status, self.pausedUntil) = (reason, status, pausedUntil)
        }
    }

    public var id: String
    public var tenant: String
    public var url: String
    /// The key that signs its messages. It only proves that they come from the portal, and is never shown again.
    public var secret: String
    /// Nil in rows of an earlier release, which means `standard`.
    public var format: Format?
    /// Why the last delivery failed; nil if it succeeded.
    public var trouble: String?
    /// When the last delivery ended.
    public var attemptedAt: Timestamp?
    /// The end of the last pause that the receiver has asked for with `Retry-After`.
    public var pausedUntil: Timestamp?
    public var createdBy: String
    public var createdAt: Timestamp
    var givenName: String?
    var chosenNotices: [String]?

    /// Unique in its tenant. Files and alert rules refer to it by this.
    public var name: String {
        givenName ?? "webhook-\(id.lowercased().filter { $0.isLetter || $0.isNumber }.prefix(6))"
    }

    /// The types and categories of the notices that it gets, sorted, or `allNotices`.
    public var notices: [String] { chosenNotices ?? [Self.allNotices] }

    func takes(_ type: NoticeType) -> Bool {
        chosenNotices.map { $0.contains(type.rawValue) || $0.contains(type.category) } ?? true
    }

    /// A choice of notices in the form that `notices` has.
    public static func normalized(_ notices: [String]) -> [String] {
        notices.contains(allNotices) ? [allNotices] : Set(notices).sorted()
    }
}

extension Deliveries<Draft> {
    /// - Parameters:
    ///   - id: A unique id for the new webhook.
    ///   - secret: The key that signs its messages.
    public mutating func addWebhook(
        id: String, name: String? = nil, url: String, secret: String, format: Webhook.Format = .standard,
        notices: [String]? = nil, of tenant: String, by account: Account
    ) throws -> Webhook {
        try draft.tenant(tenant, for: account, as: .admin)
        if let name { try draft.check(isName: name, field: "name", example: "on-call") }
        let webhook = Webhook(
            id: id, tenant: tenant, url: try checked(url: url), secret: secret, format: format,
            createdBy: account.email, createdAt: now, givenName: name, chosenNotices: try notices.flatMap(choice))
        let others = try all(Webhook.self, where: "tenant", is: tenant)
        guard !others.contains(where: { $0.name == webhook.name }) else {
            throw TenancyRefusal.alreadyExists("webhook", name: webhook.name)
        }
        guard others.count < 10 else {
            throw TenancyRefusal.conflict(.limitReached, "tenant '\(tenant)' has 10 webhooks: remove one before")
        }
        put(webhook)
        return webhook
    }

    /// What is nil stays as it is.
    public mutating func editWebhook(
        _ id: String, url: String?, format: Webhook.Format?, notices: [String]?, by account: Account
    ) throws -> Webhook {
        var webhook = try webhook(id, for: account)
        if let url = try url.map(checked), url != webhook.url {
            webhook.url = url
            (webhook.trouble, webhook.attemptedAt, webhook.pausedUntil) = (nil, nil, nil)
        }
        webhook.format = format ?? webhook.format
        if let notices { webhook.chosenNotices = try choice(of: notices) }
        put(webhook)
        return webhook
    }

    private func checked(url: String) throws -> String {
        let url = try draft.text(url, "url", countMax: 1_000, example: "https://example.com/hooks")
        guard ["https://", "http://"].contains(where: url.lowercased().hasPrefix) else {
            throw TenancyRefusal.invalid(
                field: "url", "has to begin with https:// or http://", validValue: "https://example.com/hooks")
        }
        return url
    }

    /// Nil for all notices. A misspelled word is refused, because the webhook would miss notices in silence.
    private func choice(of notices: [String]) throws -> [String]? {
        let types = NoticeType.all(among: try draft.features).filter { $0 != .test }
        let categories = Set(types.map(\.category))
        let known = categories.union(types.map(\.rawValue) + [Webhook.allNotices])
        if let word = notices.first(where: { !known.contains($0) }) {
            let related = types.filter { $0.category == NoticeType(rawValue: word).category }.map(\.rawValue)
            let offered = related.isEmpty ? categories.sorted() : related
            throw TenancyRefusal.invalid(
                field: "notices",
                "has '\(word.prefix(60))', which is not a type or category of notices: there are "
                    + offered.joined(separator: ", "), validValue: related.first ?? Webhook.allNotices)
        }
        return notices.contains(Webhook.allNotices) ? nil : Webhook.normalized(notices)
    }

    public mutating func removeWebhook(_ id: String, by account: Account) throws {
        delete(try webhook(id, for: account))
    }

    /// Records how a delivery to a webhook has ended.
    ///
    /// - Parameter failure: Nil if it succeeded.
    public mutating func noteAttempt(atWebhook id: String, _ failure: Webhook.Failure?) throws {
        guard var webhook = try find(Webhook.self, id) else { return }
        (webhook.trouble, webhook.attemptedAt) = (failure?.reason, now)
        webhook.pausedUntil = failure?.pausedUntil ?? webhook.pausedUntil
        put(webhook)
    }
}

extension Deliveries {
    public func webhook(named name: String, of tenant: String) throws -> Webhook? {
        try all(Webhook.self, where: "tenant", is: tenant).first { $0.name == name }
    }

    /// For the administrators of the webhook's tenant.
    public func webhook(_ id: String, for account: Account) throws -> Webhook {
        guard let webhook = try find(Webhook.self, id), try rows.role(of: account, in: webhook.tenant) != nil else {
            throw TenancyRefusal.notFound("webhook", name: id)
        }
        try rows.tenant(webhook.tenant, for: account, as: .admin)
        return webhook
    }
}
