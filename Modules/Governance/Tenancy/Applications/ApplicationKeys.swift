// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What the portal knows of one password of an application.
public struct IssuedKey: Codable, Hashable, Sendable {
    /// Counts the application's keys from 1, so that a request to end a key never meets its successor.
    public let number: Int
    /// What the cluster knows the key by.
    public let label: String
    public let issuedAt: Timestamp
    /// The account that was shown its password; nil in rows that were written before this was noted.
    public let issuedBy: String?
}

/// A key that is about to be issued.
public struct NewKey: Hashable, Sendable {
    public let number: Int
    public let replacesOthers: Bool

    /// Only a key that joins another has a label, so a single key also suits a cluster that cannot keep labels yet.
    public var label: String { replacesOthers ? "" : "\(number)" }
}

/// The keys of an application.
struct KeyRing: Codable, Hashable, Sendable {
    /// The keys that work, the older one first.
    var keys: [IssuedKey]
    /// The number of the last key that was issued, which may have ended.
    var issuedCount: Int
}

/// A change that has been made to an application's keys in the cluster.
public enum KeyChange: Hashable, Sendable {
    case issued(NewKey)
    case ended(IssuedKey)
    case allEnded
}

extension ClientApplication {
    /// Two are enough to move the instances of an application to a new key one by one.
    public static let keyCountMax = 2

    /// The keys that work, the older one first.
    public var keys: [IssuedKey] { ring.keys }

    /// A row that has only `keyedAt` has one key.
    fileprivate var ring: KeyRing {
        get {
            let only = keyedAt.map { [IssuedKey(number: 1, label: "", issuedAt: $0, issuedBy: nil)] } ?? []
            return keyRing ?? KeyRing(keys: only, issuedCount: only.count)
        }
        set {
            (keyRing, keyedAt) = (newValue, newValue.keys.last?.issuedAt)
            (keyedBy, olderKeyBy) = (newValue.keys.last?.issuedBy, newValue.keys.dropLast().last?.issuedBy)
        }
    }

    public func key(numbered number: String) throws(TenancyRefusal) -> IssuedKey {
        guard let key = keys.first(where: { $0.number == Int(number) }) else { throw .notFound("key", name: number) }
        return key
    }

    /// The key that would take the place of all that the application has.
    public var replacementKey: NewKey { NewKey(number: ring.issuedCount + 1, replacesOthers: true) }

    /// The key that would join those that the application has.
    ///
    /// - Throws: `.conflict` if it has two.
    public func additionalKey() throws(TenancyRefusal) -> NewKey {
        guard keys.count < Self.keyCountMax else {
            throw .conflict(.limitReached, "application '\(user)' has two keys: end one of them first")
        }
        return NewKey(number: ring.issuedCount + 1, replacesOthers: keys.isEmpty)
    }

    /// The key that an interrupted request has issued, so that its retry can give it a password that the client knows.
    ///
    /// - Parameter earlier: The application as that request has left it.
    public func lastKey(issuedTo earlier: ClientApplication) throws(TenancyRefusal) -> NewKey {
        guard let key = keys.last, keys == earlier.keys else {
            throw .conflict(.outdated, "the keys of application '\(user)' have changed since this request issued one")
        }
        return NewKey(number: key.number, replacesOthers: key.label.isEmpty)
    }
}

extension Applications<Draft> {
    /// Records a change of an application's keys.
    ///
    /// - Throws: `.notFound` if the application was deleted meanwhile.
    public mutating func note(_ change: KeyChange, of done: ClientApplication, by account: Account? = nil) throws
        -> ClientApplication
    {
        guard var application = try find(ClientApplication.self, done.id), application.createdAt == done.createdAt,
            application.state != .removing
        else { throw TenancyRefusal.notFound("application", name: done.user) }
        var ring = application.ring
        switch change {
        case .issued(let key):
            // Two callers at the same time issue the same number, and the cluster keeps the later password.
            ring.keys.removeAll { key.replacesOthers || $0.number == key.number }
            ring.keys.append(IssuedKey(number: key.number, label: key.label, issuedAt: now, issuedBy: account?.email))
            ring.issuedCount = max(ring.issuedCount, key.number)
        case .ended(let key): ring.keys.removeAll { $0.number == key.number }
        case .allEnded: ring.keys = []
        }
        application.ring = ring
        put(application)
        return application
    }
}
