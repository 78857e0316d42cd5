// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What a broker may do in its object store.
public enum StoreStanding: Equatable, Sendable {
    /// The broker has not looked at the store yet.
    case unknown
    /// Nothing shows another owner, but the broker has no lease: it has just started, or the store is away.
    case waiting
    case owner
    /// The store belongs to another cluster, or to a later state of this one.
    case reader

    public var mayWrite: Bool { self == .owner }
}

/// The state of a lease as a value that any thread can evaluate. It runs out by itself, also if its broker pauses.
public struct StoreAccess: Equatable, Sendable {
    public internal(set) var sighting: Sighting?
    var withoutLease = StoreStanding.unknown
    var leaseEnd = Instant(nanoseconds: .min)
    var deletionsEnd = Instant(nanoseconds: .min)

    public init() {}

    public func standing(at now: Instant) -> StoreStanding { now < leaseEnd ? .owner : withoutLease }

    /// Also holds without a lease in a store that is too full to renew it, because only deletions make room.
    public func mayDelete(at now: Instant) -> Bool { standing(at: now).mayWrite || now < deletionsEnd }
}
