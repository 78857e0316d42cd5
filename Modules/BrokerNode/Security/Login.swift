// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import ControllerNode
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings

/// How far the client of a SASL listener has come in proving who it is.
struct Login {
    enum Exchange {
        case none
        case underWay(SaslServer)
        /// What the client sent is being checked.
        case checking
    }

    /// A client that has not proved who it is by then is cut off, however busy it is.
    static let millisecondsMax: Int64 = 30_000

    /// False: nothing but what is needed to log in is answered.
    private(set) var isProved: Bool
    var exchange = Exchange.none
    /// Frames hold a SASL message and nothing else: so a client goes on after version 0 of SaslHandshake.
    var isBare = false
    /// When the client must have proved itself again (KIP-368); nil: never.
    private(set) var expiresAt: Instant?

    init(isNeeded: Bool) { isProved = !isNeeded }

    var isChecking: Bool { if case .checking = exchange { true } else { false } }

    mutating func succeed(until expiresAt: Instant?) {
        (isProved, exchange, isBare) = (true, .none, false)
        self.expiresAt = expiresAt
    }

    /// Whether a request is answered now.
    func admits(_ api: APIKey, at now: Instant) -> Bool {
        if isProved, expiresAt == nil { return true }
        switch api {
        case .apiVersions, .saslHandshake, .saslAuthenticate: return true
        default: return isProved && expiresAt.map { now < $0 } ?? true
        }
    }
}

/// What a message of a login has led to. The client is sent the bytes.
enum LoginOutcome {
    case challenge([UInt8])
    /// - Parameter forMilliseconds: How long the login holds; nil: for ever.
    case loggedIn(Principal, [UInt8], forMilliseconds: Int64?)
    case refused
}

extension BrokerShard {
    /// How long the answer to a failed login waits, so that passwords cannot be tried quickly.
    static let refusalMilliseconds: Int64 = 100

    /// Goes one step on in a login and calls `answer` with what the client is to be sent; nil: it has failed.
    func authenticate(
        _ message: [UInt8], on connection: KafkaConnection, then answer: @escaping (_ message: [UInt8]?) -> Void
    ) {
        guard case .underWay(var server) = connection.login.exchange else { return answer(nil) }
        let mechanism = server.mechanism
        guard mechanism.revealsSecret else {
            let step = server.receive(message, knowing: image.security)
            connection.login.exchange = .underWay(server)
            return proceed(.init(step: step), mechanism, connection, answer)
        }
        connection.login.exchange = .checking
        let carried = LoopConfined((connection, answer), home: index)
        let isTaken = logins?.receive(message, by: server, for: self) { shard, checked in
            let (connection, answer) = carried.value(on: shard)
            shard.proceed(checked, mechanism, connection, answer)
        }
        // Without an answer clients try again.
        if isTaken != true { connection.reject(.tooManyLogins) }
    }

    private func proceed(
        _ checked: LoginWorker.Answer, _ mechanism: SaslMechanism, _ connection: KafkaConnection,
        _ answer: @escaping ([UInt8]?) -> Void
    ) {
        guard connection.isOpen else { return }
        switch judge(checked, by: mechanism, of: connection.client) {
        case .challenge(let message): answer(message)
        case .loggedIn(let user, let message, let milliseconds):
            connection.loggedIn(as: user, by: mechanism, forMilliseconds: milliseconds)
            answer(message)
        case .refused:
            connection.login.exchange = .none
            connection.draining()
            schedule(afterMilliseconds: Self.refusalMilliseconds) { answer(nil) }
        }
    }

    /// Says what a message of a login has led to, on a listener or over RPC; counts the outcome and tells the audit.
    ///
    /// - Parameter client: The connection's client as it was before this login.
    func judge(
        _ checked: LoginWorker.Answer, by mechanism: SaslMechanism, of client: ClientIdentity
    ) -> LoginOutcome {
        var client = client
        func refuse(_ user: String?, _ reason: SaslRefusal) -> LoginOutcome {
            if let user { client.principal = .user(user) }
            metrics.loggedIn(by: mechanism, reason)
            audit(AuditEvent(AuditEvent.login, by: client, at: wallClock, .failed, detail: reason.rawValue))
            return .refused
        }
        switch checked.step {
        case .challenge(let message): return .challenge(message)
        case .authenticated(let user, let message):
            // A connection stays its first user's: what it holds was given to that one.
            guard client.proof == .none || client.principal == user else { return refuse(user.name, .otherUser) }
            // The credential may have gone since the exchange began.
            guard knows(user, by: mechanism) else { return refuse(user.name, .unknownUser) }
            (client.principal, client.proof) = (user, .sasl(mechanism))
            metrics.loggedIn(by: mechanism, nil)
            audit(AuditEvent(AuditEvent.login, by: client, at: wallClock))
            return .loggedIn(user, message, forMilliseconds: sessionMilliseconds(checked.expiresAt))
        case .refused(let user, let reason): return refuse(user, reason)
        case .token: preconditionFailure("nobody has checked the token")
        }
    }

    /// How long a login holds that is made now; nil: for ever.
    private func sessionMilliseconds(_ tokenEnd: Timestamp?) -> Int64? {
        let bound = Int64(node.settings[.reauthenticationMilliseconds])
        let left = tokenEnd.map { max(1, $0.rawValue - wallClock.rawValue) }
        return bound > 0 ? min(bound, left ?? bound) : left
    }

    /// Whether a user can still log in as it did. What a token says holds until it ends.
    func knows(_ user: Principal, by mechanism: SaslMechanism) -> Bool {
        switch mechanism {
        case .oauthBearer: true
        case .plain: !image.security.credentials(of: user.name).isEmpty
        case .scramSHA256, .scramSHA512: image.security.credential(of: user.name, mechanism) != nil
        }
    }

    /// Ends the connections of users whose credential is gone.
    func reviewLogins() {
        for connection in loggedInConnections.values {
            guard case .sasl(let mechanism) = connection.client.proof,
                !knows(connection.client.principal, by: mechanism)
            else { continue }
            connection.reject(.revoked)
        }
    }
}
