// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What tells a certificate from all others, as in a revocation list. A fingerprint would not do, because a holder can
/// change the bytes of an ECDSA signature without making it invalid.
public struct CertificateID: Hashable, Comparable, Sendable, Codable {
    /// The name of the authority that signed it, as OpenSSL spells it by RFC 2253.
    public var issuer: String
    /// In upper-case hexadecimal digits, two for each byte.
    public var serialNumber: String

    public init(issuer: String, serialNumber: String) {
        (self.issuer, self.serialNumber) = (issuer, serialNumber.uppercased())
    }

    public static func < (left: Self, right: Self) -> Bool {
        (left.issuer, left.serialNumber) < (right.issuer, right.serialNumber)
    }
}

/// A certificate that no node of the cluster accepts. A revocation is never taken back.
public struct RevokedCertificate: Hashable, Sendable, Codable {
    public var id: CertificateID
    /// The holder's name. Only listings use it.
    public var subject: String
    public var revokedAt: Timestamp

    public init(_ id: CertificateID, subject: String, revokedAt: Timestamp) {
        (self.id, self.subject, self.revokedAt) = (id, subject, revokedAt)
    }
}
