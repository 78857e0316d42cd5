// SPDX-License-Identifier: Apache-2.0

internal import COpenSSL
package import Primitives

/// Who has issued a revocation list, and when the issuer has promised the next one.
package struct RevocationListValidity {
    package let issuer: String
    package let nextUpdate: Timestamp

    /// - Parameter list: An `X509_CRL`.
    /// - Returns: nil if the list names no next update.
    package init?(of list: OpaquePointer) {
        guard let time = unsafe X509_CRL_get0_nextUpdate(list) else { return nil }
        issuer = unsafe DistinguishedName(copying: X509_CRL_get_issuer(list)).description
        nextUpdate = unsafe Certificate.time(time)
    }
}
