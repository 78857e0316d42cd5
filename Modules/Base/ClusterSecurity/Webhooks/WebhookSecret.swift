// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
public import Primitives
internal import Text

/// The key with which a service signs its webhooks. Unlike a password's hash, it is enough to make a valid request.
public struct WebhookSecret: Hashable, Sendable, Codable, CustomStringConvertible {
    /// A shorter key could be guessed from one signed request.
    public static let keyByteCounts = 16...256
    /// Standard Webhooks puts it before the Base64 of the key.
    public static let standardPrefix = "whsec_"
    /// As in the libraries of Stripe and Standard Webhooks.
    private static let toleranceSeconds: Int64 = 300

    public let scheme: WebhookScheme
    public let key: [UInt8]

    public init(_ scheme: WebhookScheme, key: [UInt8]) {
        self.scheme = scheme
        self.key = key
    }

    /// Reads a secret as its service shows it. Returns nil if it is malformed, too short or too long.
    public init?(_ scheme: WebhookScheme, text: String) {
        let encoded = text.hasPrefix(Self.standardPrefix) ? String(text.dropFirst(Self.standardPrefix.count)) : text
        guard let key = scheme == .standardWebhooks ? Base64.decode(encoded) : Array(text.utf8),
            Self.keyByteCounts.contains(key.count), text.utf8.allSatisfy({ (0x20..<0x7f).contains($0) })
        else { return nil }
        self.init(scheme, key: key)
    }

    /// It leaves out the key, so that a printed record or command reveals nothing.
    public var description: String { "a secret for \(scheme.rawValue)" }

    /// Whether a request has a signature by this secret, and a recent one if the scheme signs the time.
    ///
    /// - Parameter headers: By lowercase name.
    public func hasSigned(_ body: [UInt8], headers: [String: String], at now: Timestamp) -> Bool {
        guard let claim = WebhookClaim(scheme, in: headers) else { return false }
        if let seconds = claim.seconds, abs(now.rawValue / 1_000 - Int64(seconds)) > Self.toleranceSeconds {
            return false
        }
        let code = HashFunction.sha256.authenticationCode(of: Array(claim.prefix.utf8) + body, key: key)
        let expected =
            switch scheme {
            case .github, .stripe: code.hexadecimal
            case .standardWebhooks, .shopify: Base64.encode(code)
            }
        return claim.signatures.contains { constantTimeEqual($0.utf8, expected.utf8) }
    }
}
