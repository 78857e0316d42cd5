// SPDX-License-Identifier: Apache-2.0

/// An identity that the company's own systems vouch for: a token's subject, a certificate's name or a Kerberos
/// principal.
///
/// Identities are compared byte by byte, like principals.
public struct ExternalIdentity: Hashable, Comparable, Sendable, Codable {
    public enum Kind: String, Sendable, Codable, CaseIterable {
        case token, certificate, kerberos
    }

    public var kind: Kind
    /// A token's `iss` claim, or a name of any CA in a certificate's chain. It is empty for Kerberos.
    public var issuer: String
    /// A token's user claim, a certificate's subject or URI name, or a Kerberos principal with its realm.
    public var subject: String

    public init(_ kind: Kind, issuer: String = "", subject: String) {
        self.kind = kind
        self.issuer = issuer
        self.subject = subject
    }

    public static func == (left: Self, right: Self) -> Bool {
        left.kind == right.kind && left.issuer.utf8.elementsEqual(right.issuer.utf8)
            && left.subject.utf8.elementsEqual(right.subject.utf8)
    }

    public static func < (left: Self, right: Self) -> Bool {
        (left.kind.rawValue, Principal.user(left.issuer), Principal.user(left.subject))
            < (right.kind.rawValue, Principal.user(right.issuer), Principal.user(right.subject))
    }
}
