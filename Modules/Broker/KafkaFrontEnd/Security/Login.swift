// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import ControllerNode
internal import KafkaProtocol
internal import Kerberos
internal import Metadata
internal import Primitives
internal import Settings
package import Shard
internal import Transport

/// The authentication state of a connection to a SASL listener.
final class Login {
    enum Exchange {
        case none
        case underWay(SaslServer)
        /// GSSAPI, before and after the client's ticket is verified.
        case kerberos(AcceptedTicket?)
        /// What the client sent is being checked.
        case checking
    }

    /// A client that has not logged in within this time is disconnected, even if it keeps sending requests.
    static let millisecondsMax: Int64 = 30_000

    /// Whether the client has logged in, or need not. Until then only login requests are answered.
    private(set) var isProved: Bool
    var exchange = Exchange.none
    /// Whether frames hold only a SASL message without a header, as they do after version 0 of SaslHandshake.
    var isBare = false
    /// When the client must have reauthenticated (KIP-368), or nil if the session does not expire.
    private(set) var expiresAt: Instant?
    /// That of the latest request, until the client has logged in.
    var clientID: String?

    init(isNeeded: Bool) { isProved = !isNeeded }

    var isChecking: Bool { if case .checking = exchange { true } else { false } }

    /// Whether the client has logged in, or need not, and is not logging in again.
    var isSettled: Bool { isProved && !isBare && !isUnderWay && !isChecking }

    var isKerberos: Bool { if case .kerberos = exchange { true } else { false } }

    /// Whether the client may send the next message of an exchange.
    var isUnderWay: Bool {
        switch exchange {
        case .underWay, .kerberos: true
        case .none, .checking: false
        }
    }

    func succeed(until expiresAt: Instant?) {
        (isProved, exchange, isBare) = (true, .none, false)
        self.expiresAt = expiresAt
    }

    /// Whether the client may send requests of this API now.
    func admits(_ api: APIKey, at now: Instant) -> Bool {
        if isProved, expiresAt == nil { return true }
        switch api {
        case .apiVersions, .saslHandshake, .saslAuthenticate: return true
        default: return isValid(at: now)
        }
    }

    /// Whether the client has logged in, or need not, and its session has not ended.
    func isValid(at now: Instant) -> Bool { isProved && expiresAt.map { now < $0 } ?? true }
}

/// The result of one SASL message, with the bytes to send to the client.
package enum LoginOutcome {
    case challenge([UInt8])
    /// - Parameter forMilliseconds: The lifetime of the session, or nil if it does not expire.
    case loggedIn(ClientIdentity, [UInt8], forMilliseconds: Int64?)
    case refused(SaslRefusal)
}

/// Handles the SASL messages of clients, on Kafka's listeners, over RPC and over HTTP.
package struct LoginHandler {
    /// How long the answer to a failed login waits, so that passwords cannot be tried quickly.
    package static let refusalMilliseconds: Int64 = 100

    let shard: BrokerShard
    private var kafka: KafkaService { .of(shard) }

    package init(shard: BrokerShard) { self.shard = shard }

    /// Handles one SASL message, and calls `answer` with the reply for the client, or with nil if the login failed.
    func authenticate(
        _ message: [UInt8], on connection: KafkaConnection, then answer: @escaping (_ message: [UInt8]?) -> Void
    ) {
        if case .kerberos(let ticket) = connection.login.exchange {
            return authenticate(message, after: ticket, on: connection, then: answer)
        }
        guard case .underWay(var server) = connection.login.exchange else { return answer(nil) }
        let mechanism = server.mechanism
        guard mechanism.revealsSecret else {
            let step = server.receive(message, knowing: shard.image.security)
            connection.login.exchange = .underWay(server)
            return proceed(.init(step: step, credential: server.credential), mechanism, connection, answer)
        }
        connection.login.exchange = .checking
        let carried = LoopConfined((connection, answer), home: shard.index)
        let isTaken = kafka.shared.logins?.receive(message, by: server, for: shard) { shard, checked in
            let (connection, answer) = carried.value(on: shard)
            LoginHandler(shard: shard).proceed(checked, mechanism, connection, answer)
        }
        // Close without an answer, because clients then retry.
        if isTaken != true { connection.reject(.tooManyLogins) }
    }

    func proceed(
        _ checked: LoginWorker.Answer, _ mechanism: SaslMechanism, _ connection: KafkaConnection,
        _ answer: @escaping ([UInt8]?) -> Void
    ) {
        guard connection.isOpen else { return }
        guard !checked.isBusy else { return connection.reject(.tooManyLogins) }
        let label = connection.label(clientID: connection.login.clientID)
        switch judge(checked, by: mechanism, of: connection.client, label) {
        case .challenge(let message): answer(message)
        case .loggedIn(let client, let message, let milliseconds):
            connection.loggedIn(as: client, forMilliseconds: milliseconds)
            answer(message)
        case .refused(let reason):
            connection.login.exchange = .none
            connection.draining()
            // Kafka lets these two be tried again as well: the next attempt has a new authenticator, at a later time.
            let mayPass = mechanism == .gssapi && (reason == .replayedTicket || reason == .notYetValid)
            shard.schedule(afterMilliseconds: Self.refusalMilliseconds) {
                guard reason.isTemporary || mayPass else { return answer(nil) }
                connection.reject(mayPass ? .loginFailed : .loginUnchecked)
            }
        }
    }

    /// Decides the outcome of a SASL message, from a listener or over RPC, and records it in the metrics and the audit.
    ///
    /// - Parameter client: The connection's client as it was before this login.
    package func judge(
        _ checked: LoginWorker.Answer, by mechanism: SaslMechanism, of client: ClientIdentity, _ label: ClientLabel
    ) -> LoginOutcome {
        var client = client
        func refuse(_ user: String?, _ reason: SaslRefusal) -> LoginOutcome {
            let reason = reason.given(currentMetadata: shard.knowsAllLogins)
            if let user { client.principal = .user(user) }
            kafka.metrics.loggedIn(by: mechanism, reason)
            shard.audit(
                AuditEvent(AuditEvent.login, by: client, at: shard.wallClock, .failed, detail: reason.rawValue),
                of: label)
            return .refused(reason)
        }
        switch checked.step {
        case .challenge(let message): return .challenge(message)
        case .authenticated(let user, let message):
            var proved = client
            (proved.principal, proved.proof, proved.credential) = (user, .sasl(mechanism), checked.credential)
            proved.external = nil
            if let external = checked.external {
                do {
                    try shard.identityResolver.resolve(&proved, by: external, hasName: !checked.needsBinding)
                } catch {
                    client.external = external
                    return refuse(user.name, error)
                }
            }
            // A connection cannot switch users, because its state was granted to the first one.
            guard client.proof == .none || client.principal == proved.principal else {
                client.external = proved.external
                return refuse(proved.principal.name, .otherUser)
            }
            // The credential may have gone since the exchange began.
            guard !shard.image.security.hasEnded(loginOf: proved) else { return refuse(user.name, .unknownUser) }
            kafka.metrics.loggedIn(by: mechanism, nil)
            shard.audit(AuditEvent(AuditEvent.login, by: proved, at: shard.wallClock))
            return .loggedIn(proved, message, forMilliseconds: sessionMilliseconds(checked.expiresAt))
        case .refused(let user, let reason): return refuse(user, reason)
        case .token: preconditionFailure("nobody has checked the token")
        }
    }

    /// The lifetime of a session that starts now, or nil if it does not expire.
    private func sessionMilliseconds(_ tokenEnd: Timestamp?) -> Int64? {
        let bound = Int64(shard.node.settings[.reauthenticationMilliseconds])
        let left = tokenEnd.map { max(1, $0.rawValue - shard.wallClock.rawValue) }
        return bound > 0 ? min(bound, left ?? bound) : left
    }
}
