// SPDX-License-Identifier: Apache-2.0

internal import Certificates
internal import Cryptography
internal import FoundationEssentials
internal import Text

/// A public key that verifies tokens.
struct TokenKey: Sendable {
    private let fields: WebKey
    /// By algorithm. The key says which there are, so that a token cannot choose one of another kind, or `none`.
    private let verifiers: [String: PublicKey]

    /// Parses a key set (RFC 7517), skipping keys that are weak, are not for signing or use an unsupported algorithm.
    static func all(in set: [UInt8]) throws -> [TokenKey] {
        try JSONDecoder().decode(KeySet.self, from: Data(set)).keys.prefix(countMax).compactMap { entry in
            guard let fields = entry.key, signingUses.contains(fields.use) else { return nil }
            var verifiers: [String: PublicKey] = [:]
            for algorithm in fields.algorithms { verifiers[algorithm] = fields.publicKey(for: algorithm) }
            return verifiers.isEmpty ? nil : TokenKey(fields: fields, verifiers: verifiers)
        }
    }

    /// A key set with only the public fields of `keys`, which `all(in:)` reads.
    static func set(of keys: [TokenKey]) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        return String(decoding: try encoder.encode(["keys": keys.map(\.fields)]), as: UTF8.self)
    }

    /// A SPIFFE bundle marks the keys of its tokens with `jwt-svid`, and those of its CAs with `x509-svid`.
    private static let signingUses: [String?] = [nil, "sig", "jwt-svid"]
    /// A generous bound: providers usually publish two or three keys.
    private static let countMax = 64

    /// Whether the token's key id allows this key. A missing id on either side matches.
    func isNamed(by token: SignedToken) -> Bool { token.keyID == nil || fields.kid == nil || token.keyID == fields.kid }

    /// Whether this is certainly the token's key, so that a newer key set would not change the verdict.
    func isKey(of token: SignedToken) -> Bool {
        isNamed(by: token) && (token.keyID != nil && fields.kid != nil || signed(token))
    }

    func signed(_ token: SignedToken) -> Bool {
        verifiers[token.algorithm]?.verifies(token.signature, of: token.signed) ?? false
    }
}

private struct KeySet: Decodable {
    /// Each entry is decoded separately, so that one malformed key does not invalidate the others.
    struct Entry: Decodable {
        let key: WebKey?

        init(from decoder: any Decoder) { key = try? WebKey(from: decoder) }
    }

    let keys: [Entry]
}

/// The public fields of a JSON Web Key (RFC 7517, section 4; RFC 7518, section 6; RFC 8037, section 2).
private struct WebKey: Codable {
    let kty: String
    let use, alg, kid, crv, n, e, x, y: String?

    /// The algorithm that the key names. That is optional, and a key that names none serves all of its type.
    var algorithms: [String] {
        if let alg { return [alg] }
        return switch (kty, crv) {
        case ("RSA", _): ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"]
        case ("EC", "P-256"): ["ES256"]
        case ("EC", "P-384"): ["ES384"]
        case ("EC", "P-521"): ["ES512"]
        case ("OKP", _): ["EdDSA"]
        default: []
        }
    }

    /// nil unless this is a sound key of the type that `algorithm` needs.
    func publicKey(for algorithm: String) -> PublicKey? {
        switch (kty, algorithm) {
        case ("RSA", "RS256"): rsa(.pkcs1, .sha256)
        case ("RSA", "RS384"): rsa(.pkcs1, .sha384)
        case ("RSA", "RS512"): rsa(.pkcs1, .sha512)
        case ("RSA", "PS256"): rsa(.pss, .sha256)
        case ("RSA", "PS384"): rsa(.pss, .sha384)
        case ("RSA", "PS512"): rsa(.pss, .sha512)
        case ("EC", "ES256"): ecdsa(.p256, .sha256)
        case ("EC", "ES384"): ecdsa(.p384, .sha384)
        case ("EC", "ES512"): ecdsa(.p521, .sha512)
        case ("OKP", "EdDSA") where crv == "Ed25519": x.flatMap(Base64.decode).flatMap { PublicKey(ed25519: $0) }
        default: nil
        }
    }

    private func rsa(_ padding: PublicKey.RSAPadding, _ hash: HashFunction) -> PublicKey? {
        guard let modulus = n.flatMap(Base64.decode), let exponent = e.flatMap(Base64.decode) else { return nil }
        return PublicKey(modulus: modulus, exponent: exponent, padding: padding, hash: hash)
    }

    private func ecdsa(_ curve: PublicKey.Curve, _ hash: HashFunction) -> PublicKey? {
        guard crv == nil || crv == curve.rawValue, let x = x.flatMap(Base64.decode), let y = y.flatMap(Base64.decode)
        else { return nil }
        return PublicKey(curve: curve, x: x, y: y, hash: hash)
    }
}
