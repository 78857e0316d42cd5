// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
package import ClusterSecurity
package import NodeRuntime
import Primitives
import Transport
import WireProtocol

/// Checks the callers of the admin port of a portal or a lake worker, by asking its first cluster.
///
/// It keeps neither answers nor connections, so a changed password or rule applies to the next scrape.
package struct ClusterLogins: Sendable {
    /// Well below the ten seconds after which Prometheus gives up a scrape, so that it learns why it was refused.
    private static let callMilliseconds: Int64 = 3_000

    private let cluster: String
    private let own: RPCCredentials
    /// Trusts the brokers and shows no certificate, because a connection cannot change its identity.
    private let visitorTLS: TLSContext?
    private let log: EventLog

    /// - Parameters:
    ///   - cluster: RPC addresses of some brokers.
    ///   - credentials: Those of the portal.
    init(cluster: String, credentials: RPCCredentials, log: EventLog) throws {
        self.cluster = cluster
        self.log = log
        own = credentials
        var files = credentials.tls?.settings
        files?.certificatePath = nil
        files?.keyPath = nil
        visitorTLS = try files.map { try TLSContext($0) }
    }

    /// The rules about the cluster itself, and the bindings of identities; nil if the cluster allows everything.
    package func authorizer() async throws(LoginFault) -> Authorizer? {
        try await askAsPortal { admin throws(RPCError) in
            guard
                var authorizer = try await admin.authorizer(
                    knowing: .with { $0.resourceType = ResourceKind.cluster.word })
            else { return nil }
            for user in try await admin.usersWithIdentities() {
                for identity in user.identities.compactMap(ExternalIdentity.init) {
                    authorizer.image.replay(.identityBound(identity, user: user.name))
                }
            }
            return authorizer
        }
    }

    /// Takes no tokens, because a broker that accepts a token does not tell which user it names.
    package func user(provedBy login: HTTPLogin) async throws(LoginFault) -> Principal? {
        guard case .password(let password, let user) = login else { return nil }
        return try await verify(password, of: user) ? .user(user) : nil
    }

    /// Whether a broker lets the user log in with the password. The broker audits the login, and delays a refusal.
    private func verify(_ password: String, of user: String) async throws(LoginFault) -> Bool {
        let found = try await askAsPortal { admin throws(RPCError) in try await admin.user(named: user) }
        let known = found?.credentials.last.flatMap { SaslMechanism(rawValue: $0.mechanism) }
        // An unknown user is tried too, so that the answer takes as long as for a wrong password.
        let credentials = RPCCredentials(tls: visitorTLS, login: (user, password, known ?? .scramSHA512))
        return try await ask(as: .client(), credentials) { admin throws(RPCError) in
            do throws(RPCError) {
                // This call needs no right, so only the login can be refused.
                _ = try await admin.configs(of: .topic)
                return true
            } catch {
                guard error.code == .unauthorized else { throw error }
                return false
            }
        }
    }

    private func askAsPortal<Answer>(
        _ question: (AdminClient) async throws(RPCError) -> Answer
    ) async throws(LoginFault) -> Answer {
        try await ask(as: .portal, own, question)
    }

    private func ask<Answer>(
        as hello: Hello, _ credentials: RPCCredentials, _ question: (AdminClient) async throws(RPCError) -> Answer
    ) async throws(LoginFault) -> Answer {
        do throws(RPCError) {
            // A broker that hangs must not fail every scrape, so each question begins at another one.
            let admin = try AdminClient(
                address: cluster.split(separator: ",").shuffled().joined(separator: ","), hello: hello,
                deadlineMilliseconds: Self.callMilliseconds, credentials: credentials)
            let answer: Result<Answer, RPCError>
            do throws(RPCError) { answer = .success(try await question(admin)) } catch { answer = .failure(error) }
            await admin.close()
            return try answer.get()
        } catch {
            log.warning("a caller of /metrics cannot be checked: \(error.message)", limitedBy: "admin login")
            throw LoginFault("the portal cannot ask its cluster; its log says why")
        }
    }
}
