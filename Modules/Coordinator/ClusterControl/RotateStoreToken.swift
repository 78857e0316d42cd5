// SPDX-License-Identifier: Apache-2.0

internal import Metadata
public import Primitives
internal import Settings

/// Commits a new token for the store's owner record. A copy of the metadata from before this lacks the token, and
/// so never takes the store over by itself once the token is in the record.
public struct RotateStoreToken: ControllerCommand {
    public static var name: String { "RotateStoreToken" }

    /// A write of the record that lands later than this many rotations is taken for another cluster's.
    package static let tokenCountMax = 16

    /// The token that is in the store. If the cluster knows it, it is not forgotten however old it is.
    public var seen: Int64?
    /// Whether an operator claims the store from the owner that has written `seen`.
    public var claims: Bool
    /// Whether that owner has this cluster's id. Nil means false.
    public var hasSameID: Bool?

    public init(seen: Int64?, claims: Bool = false) { (self.seen, self.claims) = (seen, claims) }

    /// Always true. Brokers of 0.6.0 expect a Boolean.
    public typealias Outcome = Bool

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var ownership = state.image.storeOwnership ?? StoreOwnership()
        if claims, let seen, !ownership.tokens.contains(StoreOwnership.Token(seen, at: .zero)) {
            // A copy of the owner's folders may have the token already.
            ownership.tokens.removeAll { $0.value == seen }
            ownership.tokens.append(StoreOwnership.Token(seen, at: .zero))
            ownership.claim = max(1, UInt32(truncatingIfNeeded: entropy.next()))
        }
        ownership.tokens.append(StoreOwnership.Token(Int64(entropy.next() >> 1) | 1, at: state.nextOffset))
        while ownership.tokens.count > Self.tokenCountMax,
            let oldest = ownership.tokens.firstIndex(where: { $0.value != seen })
        {
            ownership.tokens.remove(at: oldest)
        }
        var records = [MetadataRecord.storeOwnershipSet(ownership)]
        if claims, hasSameID == true, state.image.mayShareLifeName {
            records.append(.lifeSet(ClusterLife(token: String(ownership.claim, radix: 16))))
        }
        return Decision(true, records: records)
    }
}
