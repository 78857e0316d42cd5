// SPDX-License-Identifier: Apache-2.0

/// The encryption that every upload asks for. S3 refuses these headers in a read.
public struct ServerSideEncryption: Sendable {
    private static let header = "x-amz-server-side-encryption"

    private let algorithm: String
    private let keyID: String?

    /// - Parameter algorithm: `AES256`, `aws:kms` or `aws:kms:dsse`.
    /// - Parameter keyID: The KMS key; nil for the one that Amazon manages.
    public init(algorithm: String, keyID: String?) { (self.algorithm, self.keyID) = (algorithm, keyID) }

    var headers: [String: String] {
        var headers = [Self.header: algorithm]
        headers["\(Self.header)-aws-kms-key-id"] = keyID
        return headers
    }

    /// A server that does not know the headers may ignore them. The key is not compared, because the answer has the
    /// ARN for an id or an alias.
    func requireConfirmation(in answer: S3Answer) throws(ObjectStoreFault) {
        guard answer.headers[Self.header] != algorithm else { return }
        throw ObjectStoreFault(
            .refused,
            "\(answer.request) was answered without a confirmation of the encryption \(algorithm) "
                + "(check that the store supports myelin.store.encryption)")
    }
}
