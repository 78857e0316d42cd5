// SPDX-License-Identifier: Apache-2.0

/// Why the present state does not allow an operation. The raw value is the refusal's code in the API.
public enum Conflict: String, Hashable, Sendable {
    /// Another change is under way, so the same request can succeed later.
    case busy
    /// What the request relies on has changed or expired.
    case outdated
    case alreadyDone = "already-done"
    case nameTaken = "name-taken"
    /// Something else depends on the resource, and has to be removed first.
    case inUse = "in-use"
    /// The consumers of a group have to stop first.
    case hasMembers = "has-members"
    case limitReached = "limit-reached"
    /// The request would delete data, and has to confirm that.
    case needsConfirmation = "needs-confirmation"
    /// The readers of a product are owed notice.
    case noticePeriod = "notice-period"
    /// A mask, a residency or an erasure forbids it.
    case protected
    /// A table lacks a mask or an erasure, and is not served until it has them.
    case withheld
    case incompatibleSchema = "incompatible-schema"
    /// The result of a query would depend on how records are sliced, so it needs a stateful stream processor.
    case needsState = "needs-state"
    /// An operator has not set the feature up.
    case notConfigured = "not-configured"
    /// A cluster, its schema registry or the mail server has refused.
    case upstreamRefused = "upstream-refused"
    /// The operation does not apply to the resource as it is, such as publishing a retired product.
    case wrongState = "wrong-state"
}

extension Conflict {
    /// Ends the text of `needsConfirmation`. The tool and the pages have their own ways to confirm, and leave it out.
    public static let confirmationAdvice = ". To continue, add confirm=true to the query"
}
