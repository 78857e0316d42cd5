// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Something that an audience should know. Pages and the API show it, and webhooks and mail deliver it.
///
/// A *condition*, such as a stalled consumer group, stays until it is ended. *News*, such as a decided request,
/// expires by itself.
/// - SeeAlso: docs/guides/teams.md
public struct Notice: Row {
    public static let kind = "notice"

    public enum State: String, Codable, Sendable {
        /// A job has yet to find the people in its audience.
        case new
        case distributed
    }

    /// The topic that a notice is about. A condition of it ends when it is deleted or changes its owner.
    public struct Topic: Codable, Hashable, Sendable {
        public var environment, name, tenant: String

        public init(environment: String, name: String, tenant: String) {
            (self.environment, self.name, self.tenant) = (environment, name, tenant)
        }

        public init(_ topic: OwnedTopic) {
            self.init(environment: topic.environment, name: topic.name, tenant: topic.tenant)
        }
    }

    /// The feature's row that a notice is about. The feature withholds the notice from accounts that may not see it.
    public struct Source: Codable, Hashable, Sendable {
        private enum CodingKeys: String, CodingKey {
            case id = "post"
            case actor
        }

        public var id: String
        /// The email of the account that caused the notice. That account does not get it.
        public var actor: String

        public init(id: String, actor: String) {
            self.id = id
            self.actor = actor
        }
    }

    public var type: NoticeType
    /// Names the matter, such as `budget/payments`. An audience has only the latest notice of each key.
    public var key: String
    public var audience: Audience
    /// The name of the topic, consumer group, tenant or environment.
    public var about: String
    /// A sentence or two for people. It must not quote records.
    public var text: String
    /// The portal's page about it, such as `/topics/payments.orders`.
    public var path: String
    /// Required for `Audience.topicUsers`.
    public var topic: Topic?
    /// Further topics of the same tenant whose users are in `Audience.topicUsers`.
    public var otherTopics: [Topic]?
    public var source: Source?
    /// The id of the request that it is about.
    public var request: String?
    /// Begins the `webhook-id`. A condition that is raised with another occurrence is delivered again.
    public var occurrence: String?
    /// The name of the one webhook that delivers it, in place of mail and of the tenant's other webhooks. While the
    /// tenant has no such webhook, those deliver it.
    public var webhook: String?
    public internal(set) var isCondition = false
    public internal(set) var raisedAt = Timestamp(0)
    public internal(set) var expiresAt = Timestamp(0)
    public internal(set) var state = State.new

    public init(
        _ type: NoticeType, key: String, to audience: Audience, about: String, text: String, path: String,
        topic: Topic? = nil, occurrence: String? = nil
    ) {
        precondition(audience != .topicUsers || topic != nil, "notice \(key) is for the users of no topic")
        (self.type, self.key, self.audience, self.about) = (type, key, audience, about)
        (self.text, self.path, self.topic, self.occurrence) = (text, path, topic, occurrence)
    }

    public var topics: [Topic] { topic.map { [$0] + (otherTopics ?? []) } ?? [] }

    /// The notice as a condition that is shown without being stored.
    public func asCondition(since start: Timestamp) -> Notice {
        var notice = self
        (notice.isCondition, notice.raisedAt) = (true, start)
        return notice
    }

    /// Sorts an audience's conditions before its news, and the newest first.
    public var id: String { "\(audience.rawValue)/\(isCondition ? 0 : 1)/\(Int64.max - raisedAt.rawValue)/\(key)" }

    /// Begins the ids of its deliveries. It hashes the key, which may have characters that no header can carry.
    var deliveryID: String {
        occurrence ?? "notice-\(raisedAt.rawValue)-\(String(CRC32C.checksum(of: Array(key.utf8)), radix: 16))"
    }
}

extension Notices {
    /// An account sees at most this many notices.
    public static var noticeCountMax: Int { 100 }

    /// The account's conditions and then its news, each with the newest first.
    public func list(for account: Account, at now: Timestamp) throws -> [Notice] {
        var found: [Notice] = []
        for audience in try audiences(of: account) {
            found += try all(Notice.self, matching: ["audience": audience.rawValue], atMost: Self.noticeCountMax)
        }
        found.sort { $0.isCondition == $1.isCondition ? $0.raisedAt > $1.raisedAt : $0.isCondition }
        // A person in two audiences of one matter is told once.
        var keys: Set<String> = []
        var notices: [Notice] = []
        for notice in found where notices.count < Self.noticeCountMax && !keys.contains(notice.key) {
            guard try isCurrent(notice, at: now), try concerns(notice, account) else { continue }
            keys.insert(notice.key)
            notices.append(notice)
        }
        return notices
    }

    /// The keys of a type's conditions, so that a job can compare them with what it observes.
    public func conditionKeys(of type: NoticeType, at now: Timestamp) throws -> Set<String> {
        let notices = try all(Notice.self, where: "type", is: type.rawValue)
        return Set(try notices.filter { try $0.isCondition && isCurrent($0, at: now) }.map(\.key))
    }

    /// False once a notice has expired, or has lost its topic or its audience.
    func isCurrent(_ notice: Notice, at now: Timestamp) throws -> Bool {
        guard now < notice.expiresAt else { return false }
        if notice.isCondition, let about = notice.topic {
            guard let topic = try find(OwnedTopic.self, OwnedTopic.id(about.environment, about.name)),
                topic.tenant == about.tenant, topic.createdAt <= notice.raisedAt
            else { return false }
        }
        return try hasItsAudience(notice)
    }

    /// False if the notice's tenant or account was deleted, even if another has its name now.
    func hasItsAudience(_ notice: Notice) throws -> Bool {
        switch notice.audience {
        case .team(let name), .admins(let name):
            try find(Tenant.self, name).map { $0.createdAt <= notice.raisedAt } ?? false
        case .account(let email): try find(Account.self, email)?.isMeant(by: email, at: notice.raisedAt) ?? false
        case .platform, .privacy, .topicUsers, .followers: true
        }
    }
}
