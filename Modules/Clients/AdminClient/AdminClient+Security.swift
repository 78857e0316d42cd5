// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import WireProtocol

extension AdminClient {
    /// The safeguards that the cluster requires of its nodes, and the certificates that it has revoked.
    ///
    /// - Parameter knownRevocationCount: The revocations are left out if there are exactly this many.
    public func security(knownRevocationCount: Int? = nil) async throws(RPCError) -> Admin.SecurityDescribeResponse {
        try await call(
            Admin.securityDescribe, .with { $0.knownRevocationCount = knownRevocationCount.map { Int32(clamping: $0) } }
        )
    }

    /// Lets nodes start without the named safeguards, or with `undo` lets the cluster require them again.
    public func lowerSecurity(
        _ safeguards: [String], undo: Bool = false, validateOnly: Bool = false
    ) async throws(RPCError) {
        _ = try await call(
            Admin.securityLower, .with { ($0.safeguards, $0.undo, $0.validateOnly) = (safeguards, undo, validateOnly) })
    }

    /// Makes every node refuse the certificates, for ever.
    public func revoke(_ certificates: [Admin.Revocation], validateOnly: Bool = false) async throws(RPCError) {
        _ = try await call(
            Admin.certificateRevoke, .with { ($0.certificates, $0.validateOnly) = (certificates, validateOnly) })
    }
}
