// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import Primitives
internal import Tenancy

/// A program's request for a personal token, which a person approves in a browser, as in RFC 8628.
///
/// It is a row, so that the request, the approval and each poll can reach different portals.
struct DeviceLogin: Row {
    static let kind = "device-login"
    static let lifeMinutes = 10
    /// Anybody can begin a login, so their number needs a bound.
    static let countMax = 2_000
    /// Without vowels, so that no code is a word (RFC 8628).
    private static let letters = Array("BCDFGHJKLMNPQRSTVWXZ")

    /// The code that the person types, without its hyphen.
    var id: String
    /// SHA-256 of the secret with which the program polls, in hexadecimal digits.
    var secretHash: String
    /// Numeric address of the program.
    var host: String
    var label: String
    var isReadOnly: Bool
    var tokenExpiresAt: Timestamp?
    var expiresAt: Timestamp
    /// The account that has approved the login. It and `approvedAt` are nil while the login waits.
    var account: String?
    var approvedAt: Timestamp?
    /// The id of the session that has approved it; nil from an earlier release.
    var session: String?

    var userCode: String { "\(id.prefix(4))-\(id.suffix(4))" }

    static func newID() -> String { String((0..<8).compactMap { _ in letters.randomElement() }) }
}

extension Rows {
    /// The login that waits for a person who has typed `code`, in any letter case and with any separators.
    func waitingLogin(_ code: String, at now: Timestamp) throws -> DeviceLogin {
        guard let login = try find(DeviceLogin.self, code.uppercased().filter(\.isLetter)), now < login.expiresAt,
            login.account == nil
        else {
            throw TenancyRefusal.invalid(
                field: "code", "no login waits for this code: check it, or run the command again", validValue: "")
        }
        return login
    }

    /// The login of a program that polls.
    func login(_ id: String, secretHash: String, at now: Timestamp) throws -> DeviceLogin {
        guard let login = try find(DeviceLogin.self, id), now < login.expiresAt,
            constantTimeEqual(login.secretHash.utf8, secretHash.utf8)
        else { throw TenancyRefusal.conflict(.outdated, "the login was denied, has expired or is used up") }
        return login
    }
}
