// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections
public import Primitives

/// The end of an ACL that allows one user something on one topic. The controller removes the ACL at that time.
public struct AccessExpiry: Hashable, Sendable, Codable {
    public var time: Timestamp
    /// Whether the controller puts a deny in the ACL's place, because a wider ACL would still allow the operation.
    public var leavesDeny: Bool

    public init(at time: Timestamp, leavesDeny: Bool = false) { (self.time, self.leavesDeny) = (time, leavesDeny) }
}

extension AccessControlEntry {
    /// Whether the entry may have an `AccessExpiry`. Such an entry has exactly one copy on a standby.
    public var canExpire: Bool {
        permission == .allow && principal.kind == .user && pattern.kind == .topic && pattern.match == .literal
            && pattern.name != ResourcePattern.wildcard
    }

    /// The entry that denies the same operation to the same principal.
    public var denied: AccessControlEntry {
        AccessControlEntry(.deny, operation, on: pattern, to: principal, from: host)
    }
}

/// The ends of a cluster's ACLs, by ACL and in the order of time.
public struct AccessExpiries: Equatable, Sendable {
    private struct Due: Comparable {
        let time: Timestamp
        let entry: AccessControlEntry

        static func < (left: Due, right: Due) -> Bool { (left.time, left.entry) < (right.time, right.entry) }
    }

    private var byEntry: PersistentDictionary<AccessControlEntry, AccessExpiry> = [:]
    private var byTime = PersistentSortedSet<Due>()

    public var isEmpty: Bool { byEntry.isEmpty }

    /// When the next ACL expires.
    public var earliest: Timestamp? { isEmpty ? nil : ordered.first { _ in true }?.time }

    public internal(set) subscript(entry: AccessControlEntry) -> AccessExpiry? {
        get { byEntry[entry] }
        set {
            if let former = byEntry[entry] { byTime.set(Due(time: former.time, entry: entry), isMember: false) }
            if let newValue { byTime.set(Due(time: newValue.time, entry: entry), isMember: true) }
            byEntry[entry] = newValue
        }
    }

    /// The ACLs whose end has come, earliest first.
    public func entries(expiredAt now: Timestamp, atMost count: Int) -> [AccessControlEntry] {
        ordered.prefix(count).prefix { $0.time <= now }.map(\.entry)
    }

    private var ordered: AnySequence<Due> { byTime.elements(from: nil, withPrefixes: []) { _ in "" } }
}
