// SPDX-License-Identifier: Apache-2.0

internal import Cryptography

/// The keys that are derived from the operator's key file.
package struct SnapshotKey: Sendable {
    package static let secretByteCountMin = 32
    static let digestByteCount = 16

    /// Tells whether a snapshot was made with this key, and reveals nothing of it.
    let id: [UInt8]
    private let cipher: AuthenticatedCipher
    private let digestKey: [UInt8]
    private let signatureKey: [UInt8]

    /// Returns nil if the file is too short. A line break or spaces at its end do not count, because editors and secret
    /// stores add and drop them.
    package init?(file: [UInt8]) {
        let secret = Array(file.dropLast(file.reversed().prefix { [9, 10, 13, 32].contains($0) }.count))
        guard secret.count >= Self.secretByteCountMin else { return nil }
        func derived(_ purpose: String) -> [UInt8] {
            HashFunction.sha256.authenticationCode(of: Array("myelin snapshot \(purpose)".utf8), key: secret)
        }
        (id, digestKey, signatureKey) = (Array(derived("id").prefix(8)), derived("digest"), derived("signature"))
        cipher = AuthenticatedCipher(key: derived("cipher"))
    }

    /// The digest of a secret is keyed, or the index would let anybody test a guess.
    static func digest(of bytes: [UInt8], under key: SnapshotKey?) -> [UInt8] {
        let whole = key.map { HashFunction.sha256.authenticationCode(of: bytes, key: $0.digestKey) }
        return Array((whole ?? HashFunction.sha256.hash(bytes)).prefix(digestByteCount))
    }

    func signature(of bytes: [UInt8]) -> [UInt8] {
        HashFunction.sha256.authenticationCode(of: bytes, key: signatureKey)
    }

    func encrypt(_ bytes: [UInt8], as name: SnapshotName, using numbers: inout some RandomNumberGenerator) -> [UInt8] {
        let nonce = (0..<AuthenticatedCipher.nonceByteCount).map { _ in UInt8(truncatingIfNeeded: numbers.next()) }
        return cipher.encrypt(bytes, context: Array(name.path.utf8), nonce: nonce)
    }

    func decrypt(_ bytes: [UInt8], as name: SnapshotName) -> [UInt8]? {
        cipher.decrypt(bytes, context: Array(name.path.utf8))
    }
}
