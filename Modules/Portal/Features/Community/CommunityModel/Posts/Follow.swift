// SPDX-License-Identifier: Apache-2.0

public import Tenancy

/// Says that a person wants a notice of each post about a thing, or of each reply to a post.
public struct Follow: Row {
    public static let kind = "follow"
    /// Each costs a look-up whenever the person's notices are read.
    static let countMax = 200

    /// The email. The row is deleted with the account.
    public var account: String
    public var reference: Reference
    /// That of `reference`, for the index.
    var key: String
    public var id: String { Self.id(account, key) }

    static func id(_ account: String, _ key: String) -> String { "\(account)/\(key)" }
}

extension Community {
    public func follows(_ account: Account, _ referent: Referent) throws -> Bool {
        try find(Follow.self, Follow.id(account.email, referent.reference.key)) != nil
    }

    /// What the account follows, as far as it is still there to be seen.
    public func followed(by account: Account) throws -> [Referent] {
        try all(Follow.self, where: "account", is: account.email).compactMap {
            try referent(of: $0.reference, for: account)
        }
    }
}

extension Community<Draft> {
    public mutating func setFollowing(_ isOn: Bool, _ reference: Reference, for account: Account) throws {
        let target = try resolve(reference, for: account).reference
        let follow = Follow(account: account.email, reference: target, key: target.key)
        guard try isOn != (find(Follow.self, follow.id) != nil) else { return }
        guard isOn else { return delete(follow) }
        let others = try all(Follow.self, where: "account", is: account.email)
        if others.count >= Follow.countMax {
            let gone = try others.filter { try referent(of: $0.reference, for: account) == nil }
            guard !gone.isEmpty else {
                throw TenancyRefusal.conflict(
                    .limitReached, "you follow \(Follow.countMax) things, which is the most: unfollow one")
            }
            for follow in gone { delete(follow) }
        }
        put(follow)
    }
}
