// SPDX-License-Identifier: Apache-2.0

/// The people that a notice is for. Its members are looked up when the notice is read or mailed.
public enum Audience: Hashable, Sendable {
    /// A tenant's members, and its webhooks.
    case team(String)
    /// A tenant's administrators, and its webhooks.
    case admins(of: String)
    /// The platform's administrators.
    case platform
    /// The privacy officers and the platform's administrators.
    case privacy
    /// One person, by email.
    case account(String)
    /// The other tenants that have access to the notice's topics, or have lately read or written them. A job finds
    /// them, and gives each a copy of the notice.
    case topicUsers
    /// The followers of the item with this key, which `FeatureRules.followers` lists.
    case followers(of: String)

    /// The tenant whose webhooks get the notice.
    public var tenant: String? {
        switch self {
        case .team(let name), .admins(let name): name
        case .platform, .privacy, .account, .topicUsers, .followers: nil
        }
    }
}

extension Audience: RawRepresentable, Codable, CustomStringConvertible {
    /// These are stored as accounts that cannot exist, which is the form that 0.6.0 reads and writes.
    private static let followersPrefix = "followers/", privacyName = "role/privacy"

    public var description: String { rawValue }

    public var rawValue: String {
        switch self {
        case .team(let name): "team:\(name)"
        case .admins(let name): "admins:\(name)"
        case .platform: "platform"
        case .privacy: "account:\(Self.privacyName)"
        case .account(let email): "account:\(email)"
        case .topicUsers: "users"
        case .followers(let key): "account:\(Self.followersPrefix)\(key)"
        }
    }

    public init?(rawValue: String) {
        let kind = rawValue.prefix { $0 != ":" }
        let name = String(rawValue.dropFirst(kind.count + 1))
        switch kind {
        case "team": self = .team(name)
        case "admins": self = .admins(of: name)
        case "platform": self = .platform
        case "account" where name == Self.privacyName: self = .privacy
        case "account" where name.hasPrefix(Self.followersPrefix):
            self = .followers(of: String(name.dropFirst(Self.followersPrefix.count)))
        case "account": self = .account(name)
        case "users": self = .topicUsers
        default: return nil
        }
    }
}

extension Notices {
    /// The audiences that an account is in. A platform administrator is only in those of its own tenants.
    public func audiences(of account: Account) throws -> [Audience] {
        var audiences: [Audience] = account.isPlatformAdmin ? [.platform] : []
        if account.handlesPrivacy { audiences.append(.privacy) }
        audiences.append(.account(account.email))
        for member in try rows.memberships(of: account) {
            audiences.append(.team(member.tenant))
            if member.role == .admin { audiences.append(.admins(of: member.tenant)) }
        }
        return audiences + (try keysFollowed(by: account)).map { .followers(of: $0) }
    }

    /// The emails of an `Audience.followers`.
    public func followers(of key: String) throws -> [String] {
        try rows.features.flatMap { try $0.followers(of: key, in: rows) }
    }

    func keysFollowed(by account: Account) throws -> [String] {
        try rows.features.flatMap { try $0.keysFollowed(by: account, in: rows) }
    }

    /// Whether a notice is meant for one member of its audience.
    func concerns(_ notice: Notice, _ account: Account) throws -> Bool {
        try !rows.features.contains { try $0.withholds(notice, from: account, in: rows) }
    }
}
