// SPDX-License-Identifier: Apache-2.0

internal import Crypto
internal import CryptoExtras
internal import FoundationEssentials

/// A password as it is stored: `$scrypt$ln=15,r=8,p=1$SALT$HASH`, salt and hash in Base64.
struct PasswordHash {
    /// 32 MiB of memory and about a tenth of a second for each guess (OWASP's recommendation).
    static let logRounds = 15
    private static let (blockSize, parallelism) = (8, 1)
    private static let byteCount = 32
    private static let saltByteCount = 16

    let text: String

    init(of password: String, logRounds: Int = Self.logRounds) throws {
        let salt = Data((0..<Self.saltByteCount).map { _ in UInt8.random(in: .min ... .max) })
        let hash = try Self.derive(password, salt, logRounds: logRounds)
        text = "$scrypt$ln=\(logRounds),r=8,p=1$\(salt.base64EncodedString())$\(hash.base64EncodedString())"
    }

    init(text: String) { self.text = text }

    /// A hash that matches no password and takes as long to check as a real one.
    static func nobody(logRounds: Int) -> String {
        let (salt, hash) = (Data(count: saltByteCount), Data(count: byteCount))
        return "$scrypt$ln=\(logRounds),r=8,p=1$\(salt.base64EncodedString())$\(hash.base64EncodedString())"
    }

    func matches(_ password: String) throws -> Bool {
        let parts = text.split(separator: "$", omittingEmptySubsequences: true)
        guard parts.count == 4, parts[0] == "scrypt", let logRounds = Int(parts[1].dropFirst(3).prefix { $0 != "," }),
            let salt = Data(base64Encoded: String(parts[2])), let hash = Data(base64Encoded: String(parts[3]))
        else { return false }
        return Secret.isEqual(try Self.derive(password, salt, logRounds: logRounds), hash)
    }

    private static func derive(_ password: String, _ salt: Data, logRounds: Int) throws -> Data {
        let key = try KDF.Scrypt.deriveKey(
            from: Array(password.utf8), salt: salt, outputByteCount: byteCount, rounds: 1 << logRounds,
            blockSize: blockSize, parallelism: parallelism, maxMemory: 256 << 20)
        return unsafe key.withUnsafeBytes { unsafe Data($0) }
    }
}

/// Generates, hashes and compares passwords and tokens.
enum Secret {
    private static let letters = Array("ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz23456789")

    /// Uses only letters and digits that are hard to confuse, so that the secret can be typed.
    static func random(count: Int) -> String { String((0..<count).map { _ in letters.randomElement() ?? "x" }) }

    static func hash(_ secret: String) -> String { hash(Array(secret.utf8)) }

    /// SHA-256 in hexadecimal digits.
    static func hash(_ bytes: [UInt8]) -> String {
        SHA256.hash(data: bytes).map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
    }

    /// Takes the same time wherever the first difference is.
    static func isEqual(_ left: some Collection<UInt8>, _ right: some Collection<UInt8>) -> Bool {
        left.count == right.count && zip(left, right).reduce(0) { $0 | ($1.0 ^ $1.1) } == 0
    }
}
