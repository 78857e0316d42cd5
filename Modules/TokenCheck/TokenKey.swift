// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import JWTKit

/// A public key that verifies tokens.
struct TokenKey: Sendable {
    let id: String?
    /// The algorithm comes from the key, never from the token, so that a token cannot choose a weaker one or `none`.
    private let algorithm: any JWTAlgorithm

    /// Parses a key set (RFC 7517), skipping keys that are not for signing or use an unsupported algorithm.
    static func all(in set: [UInt8]) async throws -> [TokenKey] {
        var keys: [TokenKey] = []
        for entry in try JSONDecoder().decode(KeySet.self, from: Data(set)).keys.prefix(countMax) {
            guard var key = entry.key else { continue }
            let id = key.keyIdentifier?.string
            key.keyIdentifier = JWKIdentifier(string: id ?? "")
            key.algorithm = key.algorithm ?? key.usualAlgorithm
            let collection = JWTKeyCollection()
            guard let algorithm = try? await collection.add(jwk: key).getKey() else { continue }
            keys.append(TokenKey(id: id, algorithm: algorithm))
        }
        return keys
    }

    /// A generous bound: providers usually publish two or three keys.
    private static let countMax = 64

    /// Whether the token's key id allows this key. A missing id on either side matches.
    func isNamed(by token: SignedToken) -> Bool { token.keyID == nil || id == nil || token.keyID == id }

    func signed(_ token: SignedToken) -> Bool {
        guard algorithm.name == token.algorithm else { return false }
        return (try? algorithm.verify(token.signature, signs: token.signed)) ?? false
    }
}

private struct KeySet: Decodable {
    /// Each entry is decoded separately, so that one key of an unknown type does not invalidate the others.
    struct Entry: Decodable {
        let key: JWK?

        private enum Field: String, CodingKey { case use }

        init(from decoder: any Decoder) throws {
            let use = try? decoder.container(keyedBy: Field.self).decodeIfPresent(String.self, forKey: .use)
            key = use == nil || use == "sig" ? try? JWK(from: decoder) : nil
        }
    }

    let keys: [Entry]
}

extension JWK {
    /// The default algorithm for a key that names none.
    fileprivate var usualAlgorithm: Algorithm? {
        switch (keyType, curve?.rawValue) {
        case (.rsa, _): .rs256
        case (.ecdsa, "P-256"): .es256
        case (.ecdsa, "P-384"): .es384
        case (.ecdsa, "P-521"): .es512
        case (.octetKeyPair, _): .eddsa
        default: nil
        }
    }
}
