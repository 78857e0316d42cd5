// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import Text

/// Says that an address belonged to an account that was deleted. Declarations and habits go on naming such an address,
/// so its next account gets a role only with a proof.
struct FormerAddress: Row {
    static let kind = "former-address"

    /// SHA-256 of the address, in hexadecimal digits, so that the row does not keep the address itself.
    var id: String

    init(_ email: String) { id = HashFunction.sha256.hash(Array(email.utf8)).hexadecimal }
}
