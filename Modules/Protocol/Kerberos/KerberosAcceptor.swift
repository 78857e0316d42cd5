// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity

/// Verifies the tickets of a broker's clients with its keytab. It never asks the KDC.
public final class KerberosAcceptor: @unchecked Sendable {
    // Proof of @unchecked: after the initializer, only `lane` uses the credentials and the rules.

    private let credentials: GSSCredentials
    private let keytabPath: String
    private let rules: KerberosNameRules
    private let defaultRealm = KerberosLibrary.defaultRealm
    private let lane = BlockingLane(name: "myelin.kerberos")

    /// Checks the rules and the keytab, and blocks while it does.
    ///
    /// - Parameters:
    ///   - principal: Nil for every principal of `service` in the keytab.
    ///   - replayCachePath: A file in which the library remembers the logins of the last minutes.
    public init(
        keytabPath: String, principal: String?, service: String, rules: [String], replayCachePath: String
    ) throws(KerberosFault) {
        self.keytabPath = keytabPath
        self.rules = try KerberosNameRules(rules)
        let name = try GSSName(principal ?? service, isService: principal == nil)
        credentials = try GSSCredentials(accepting: name, keytabPath: keytabPath, replayCachePath: replayCachePath)
    }

    /// Verifies a client's first message, and calls `then` on another thread.
    ///
    /// - Returns: False, without doing anything, if too many logins are waiting.
    public func accept(_ token: [UInt8], then: @escaping @Sendable (Result<AcceptedTicket, KerberosFault>) -> Void)
        -> Bool
    {
        lane.maybeRun { [self] in then(Result { () throws(KerberosFault) in try accept(token) }) }
    }

    private func accept(_ token: [UInt8]) throws(KerberosFault) -> AcceptedTicket {
        // The library takes a keytab that it cannot read for one without the ticket's key.
        try GSSCredentials.keytabName(keytabPath)
        let context = GSSContext()
        let (client, server, reply, lifetimeSeconds) = try context.accept(token, with: credentials)
        // A KDC may give such a ticket to anybody (RFC 8062).
        guard !client.hasPrefix("WELLKNOWN/ANONYMOUS@") else { throw KerberosFault(.invalidTicket, "it is anonymous") }
        // A container often has no krb5.conf.
        let realm = defaultRealm ?? KerberosName(server)?.realm ?? ""
        let user = rules.user(of: client, defaultRealm: realm).flatMap { Principal.user($0).isOneUser ? $0 : nil }
        return try AcceptedTicket(
            principal: client, user: user, lifetimeMilliseconds: Int64(lifetimeSeconds) * 1_000, reply: reply,
            protection: context)
    }
}
