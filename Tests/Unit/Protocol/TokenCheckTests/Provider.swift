// SPDX-License-Identifier: Apache-2.0

import Text

/// An identity provider with one key.
struct Provider {
    let key = SigningKey()
    var keyID = "first"
    var use = "sig"

    /// Its key set, with keys that nobody here can use around its own.
    func keySet() -> [UInt8] {
        let point = (x: Base64.encodeURLSafe(key.point.x), y: Base64.encodeURLSafe(key.point.y))
        return Array(
            """
            {"keys": [
              {"kty": "oct", "kid": "\(keyID)", "k": "AAAA"}, {"kty": "RSA", "use": "enc", "kid": "x", "n": "AQAB", "e": "AQAB"},
              {"kty": "EC", "crv": "P-256", "kid": "\(keyID)", "use": "\(use)", "x": "\(point.x)", "y": "\(point.y)"}
            ]}
            """.utf8)
    }

    func token(_ claims: String, header: String? = nil, by other: (([UInt8]) -> [UInt8])? = nil) -> String {
        let header = header ?? #"{"alg":"ES256","kid":"\#(keyID)"}"#
        let signed = "\(Base64.encodeURLSafe(header.utf8)).\(Base64.encodeURLSafe(claims.utf8))"
        return "\(signed).\(Base64.encodeURLSafe((other ?? key.sign)(Array(signed.utf8))))"
    }
}
