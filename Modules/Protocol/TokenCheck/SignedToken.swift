// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import FoundationEssentials
internal import Text

/// A parsed but unverified JWT (RFC 7519, in the compact form of RFC 7515).
public struct SignedToken: Sendable {
    private struct Header: Decodable {
        let alg: String
        let kid: String?
        /// Critical extensions. None is supported, so a token that lists any is rejected.
        let crit: [String]?
    }

    let algorithm: String
    let keyID: String?
    let claims: TokenClaims
    /// What the signature covers.
    let signed: [UInt8]
    let signature: [UInt8]

    /// The `iss` claim, which nothing has verified. It only tells whose keys to check the token with.
    public var claimedIssuer: String? { claims.text("iss") }

    public init(_ text: String) throws(SaslRefusal) {
        let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 3, let header = Base64.decode(String(Substring(parts[0]))),
            let claims = Base64.decode(String(Substring(parts[1]))),
            let signature = Base64.decode(String(Substring(parts[2])))
        else { throw .invalidToken }
        do {
            let header = try JSONDecoder().decode(Header.self, from: Data(header))
            guard header.crit == nil else { throw SaslRefusal.invalidToken }
            (algorithm, keyID) = (header.alg, header.kid)
            self.claims = try TokenClaims(json: claims)
        } catch {
            throw .invalidToken
        }
        signed = Array(text.utf8.prefix(parts[0].count + 1 + parts[1].count))
        self.signature = signature
    }
}
