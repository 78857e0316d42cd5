// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Which people may create their own accounts, once the platform has an administrator.
public enum AccountRegistration: Hashable, Sendable {
    case open
    /// Only visitors on the portal's own machine may.
    case local
    case closed

    public func admits(isLocal: Bool) -> Bool { self == .open || self == .local && isLocal }
}

/// The code of `myelin portal setup-code`, with which the first administrator registers at any portal of the cluster.
public struct SetupCode: Row {
    public static let kind = "setup-code"
    private static let lifeMilliseconds: Int64 = 3_600_000
    /// There is one row, so a new code ends the one before it.
    fileprivate static let id = "portal"

    /// SHA-256 of the code, in hexadecimal digits.
    fileprivate var hash: String
    public var validUntil: Timestamp
    public var id: String { Self.id }

    public init(_ code: String, at now: Timestamp) {
        (hash, validUntil) = (fingerprint(of: code.utf8), now.advanced(byMilliseconds: Self.lifeMilliseconds))
    }
}

/// What the portal knows about a visitor who wants to register.
public struct Registrant: Sendable {
    /// Whether the visitor is on the portal's own machine, and has not come through a proxy.
    public var isLocal: Bool
    public var setupCode: String?

    public init(isLocal: Bool, setupCode: String? = nil) { (self.isLocal, self.setupCode) = (isLocal, setupCode) }
}

extension TenancyRefusal {
    fileprivate static let needsSetupCode = forbidden(
        needs: "a setup code, because the first account becomes the platform's administrator: take it from this "
            + "portal's log, or from 'myelin portal setup-code', and give it as --setup-code or setupCode")
    fileprivate static let wrongSetupCode = forbidden(
        needs: "another setup code, because this one is wrong, too old or of another portal: take it from this "
            + "portal's log, or from 'myelin portal setup-code'")

    public var isAboutSetupCode: Bool { self == .needsSetupCode || self == .wrongSetupCode }
}

extension Accounts {
    /// Refuses unless the visitor may register. The first administrator has to show access to a portal's machine, to
    /// its log or to the cluster.
    ///
    /// - Parameters:
    ///   - loggedCode: The setup code that this portal writes to its log.
    ///   - admins: As for `register`.
    public func checkMayRegister(
        _ visitor: Registrant, under registration: AccountRegistration, loggedCode: String, admins: [String],
        at now: Timestamp
    ) throws {
        guard try awaitsFirstAdmin(admins: admins) else {
            if registration.admits(isLocal: visitor.isLocal) { return }
            throw TenancyRefusal.forbidden(needs: "a platform administrator, because registration is closed")
        }
        guard !visitor.isLocal else { return }
        let codes = [SetupCode(loggedCode, at: now), try find(SetupCode.self, SetupCode.id)].compactMap(\.self)
        let given = visitor.setupCode.map { SetupCode($0, at: now).hash }
        guard codes.contains(where: { $0.hash == given && $0.validUntil > now }) else {
            throw given == nil ? TenancyRefusal.needsSetupCode : .wrongSetupCode
        }
    }

    /// Whether the next account to register becomes the platform's administrator.
    public func awaitsFirstAdmin(admins: [String]) throws -> Bool {
        try admins.isEmpty && find(Milestone.self, Milestone.firstAccount) == nil
    }
}

extension Accounts<Draft> {
    /// Creates an account for another person, and the link with which that person sets its password.
    ///
    /// - Parameter passwordHash: Of a password that nobody knows. An account without one would go to the first person
    ///   who claims the address at the identity provider.
    public mutating func add(name: String, email: String, passwordHash: String, code: String, by admin: Account) throws
        -> OneTimeLink
    {
        try admin.checkIsPlatformAdmin()
        let account = try create(name: name, email: email, passwordHash: passwordHash)
        return try makePasswordLink(code: code, for: account.email, by: admin)
    }
}
