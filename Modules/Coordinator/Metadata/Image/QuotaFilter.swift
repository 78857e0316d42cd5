// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The parts of a quota's entity. The raw values are Kafka's.
public enum QuotaEntityType: String, CaseIterable, Sendable {
    case user
    case clientID = "client-id"
    case address = "ip"
}

/// Selects the client quotas to describe (KIP-546). It never selects a tenant, which Kafka's clients do not know.
public struct QuotaFilter: Hashable, Sendable {
    /// What one part of an entity must be.
    public enum Condition: Hashable, Sendable {
        case equals(QuotaEntity.Part)
        /// The part is present, as a name or as the default.
        case present

        fileprivate func holds(for part: QuotaEntity.Part?) -> Bool {
            switch self {
            case .equals(let wanted): part == wanted
            case .present: part != nil
            }
        }
    }

    /// Without a condition the part may be anything, unless the filter is strict, in which case it must be absent.
    public var user: Condition?
    public var clientID: Condition?
    public var address: Condition?
    /// Entities with parts that the filter does not name are left out.
    public var isStrict: Bool

    /// Without a condition and not strict it matches every client quota.
    public init(
        user: Condition? = nil, clientID: Condition? = nil, address: Condition? = nil, isStrict: Bool = false
    ) {
        self.user = user
        self.clientID = clientID
        self.address = address
        self.isStrict = isStrict
    }

    public func matches(_ entity: QuotaEntity) -> Bool {
        guard entity.tenant == nil else { return false }
        return zip([user, clientID, address], [entity.user, entity.clientID, entity.address]).allSatisfy {
            condition, part in
            condition?.holds(for: part) ?? (!isStrict || part == nil)
        }
    }
}
