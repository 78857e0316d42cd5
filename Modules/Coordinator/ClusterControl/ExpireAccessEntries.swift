// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Metadata
public import Primitives

/// Removes the access rules whose end has come. The active controller submits it to itself.
public struct ExpireAccessEntries: ControllerCommand {
    public static var name: String { "ExpireAccessEntries" }
    /// Each rule takes up to two records. The controller submits another command for the rest.
    private static let entryCountMax = AlterAccessEntries.changeCountMax / 2

    public init() {}

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Done> {
        var draft = Draft(state)
        for entry in state.image.security.expiries.entries(expiredAt: state.time, atMost: Self.entryCountMax) {
            draft.expire(entry)
        }
        return Decision(Done(), draft)
    }
}

extension Draft {
    /// A deny that takes the rule's place also takes its binding, so the portal knows the deny as its own.
    mutating func expire(_ entry: AccessControlEntry) {
        let (security, deny) = (image.security, entry.denied)
        if security.expiries[entry]?.leavesDeny == true, !security.contains(deny) {
            add(.security(security.topicID(of: entry).map { .entryBound(deny, to: $0) } ?? .entryAdded(deny)))
        }
        add(.security(.entryRemoved(entry)))
    }
}
