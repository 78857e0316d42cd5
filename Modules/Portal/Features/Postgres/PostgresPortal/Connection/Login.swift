// SPDX-License-Identifier: Apache-2.0

internal import HTTPCalls
internal import PortalService
internal import ServiceSettings
internal import Settings
internal import PostgresProtocol
internal import Primitives
internal import Tenancy
internal import Transport

/// Takes a new connection through the choice of TLS, the startup message and the password.
struct Login: Sendable {
    let service: SelfService
    let connections: ConnectionTable
    let limits: PostgresLimits
    let offersTLS: Bool

    /// Nil if the client was refused, has left, or only wanted to cancel a query.
    func perform(on socket: ClientSocket, as key: BackendKey) async -> Connection? {
        var stream = MessageStream(socket, stallTime: limits.loginTime)
        let end = service.clock.uptime + limits.loginTime
        do {
            try connections.admitLogin(from: socket.host)
            guard let startup = try await readStartup(from: socket, until: end) else { return nil }
            if startup.needsNegotiation { stream.send(.negotiateProtocolVersion(refused: startup.extensions)) }
            guard let user = startup.parameters["user"], !user.isEmpty else {
                throw PostgresError(.invalidAuthorizationSpecification, "the startup message names no user")
            }
            try requireEncryption(of: socket)
            stream.send(.passwordRequest)
            try await stream.flush()
            let credentials = Credentials(user: user, token: try await readPassword(from: socket, until: end))
            let account = try await authenticate(credentials, from: socket.host)
            let interpreter = try Interpreter(
                service: service, environment: try environment(of: startup), startup: startup.parameters,
                host: socket.host)
            try connections.admit(key, as: account.email)
            return Connection(
                socket, key: key, credentials: credentials, interpreter: interpreter, service: service,
                connections: connections, limits: limits)
        } catch ClientSocket.Fault.closed {
            return nil
        } catch ClientSocket.Fault.timedOut {
            stream.send(.error(.fatal(.queryCanceled, "the client has not logged in within \(limits.loginTime)")))
        } catch {
            var refusal = PostgresError(error, logger: service.logger)
            refusal.isFatal = true
            stream.send(.error(refusal))
        }
        try? await stream.flush()
        return nil
    }

    /// Answers the requests for encryption that precede it. Nil after a CancelRequest, which gets no answer.
    private func readStartup(from socket: ClientSocket, until end: Duration) async throws -> OpeningMessage.Startup? {
        var requests: Set<OpeningMessage> = []
        while true {
            let count = try OpeningMessage.bodyByteCount(after: await read(4, from: socket, until: end))
            let message = try OpeningMessage(body: await read(count, from: socket, until: end))
            switch message {
            case .startup(let startup): return startup
            case .cancelRequest(let key):
                connections.cancelWork(of: key)
                return nil
            case _ where socket.isEncrypted || !requests.insert(message).inserted:
                throw PostgresError(.protocolViolation, "the client has asked for encryption twice")
            case .sslRequest where offersTLS:
                guard try await socket.startTLS(after: UInt8(ascii: "S")) else {
                    throw PostgresError(.protocolViolation, "unencrypted bytes have followed the request for TLS")
                }
            case .sslRequest, .gssEncryptionRequest:
                try await socket.write([UInt8(ascii: "N")], patience: end - service.clock.uptime)
            }
        }
    }

    private func readPassword(from socket: ClientSocket, until end: Duration) async throws -> String {
        let header = try ClientMessage.Header(await read(ClientMessage.Header.byteCount, from: socket, until: end))
        guard header.bodyByteCount <= limits.passwordByteCountMax else {
            throw PostgresError(.protocolViolation, "the password is too long")
        }
        switch try ClientMessage(header, body: await read(header.bodyByteCount, from: socket, until: end)) {
        case .password(let token): return token
        case .terminate: throw ClientSocket.Fault.closed
        default: throw PostgresError(.protocolViolation, "the client has sent another message in place of its password")
        }
    }

    private func read(_ count: Int, from socket: ClientSocket, until end: Duration) async throws -> SharedBytes {
        try await socket.read(count, within: end - service.clock.uptime)
    }

    /// The client is refused before it is asked for its token, so that no token crosses a network in plaintext.
    private func requireEncryption(of socket: ClientSocket) throws(PostgresError) {
        // Under a public address, a proxy on this machine may pass on the connections of other machines.
        let portal = service.settings[.portalAddress].flatMap { HTTPLocation($0) }
        let mayBeProxied = offersTLS && portal?.server.isLoopback == false
        let isLocal = NetworkAddress(host: socket.host, port: 0).isLoopback && !mayBeProxied
        guard !socket.isEncrypted, !isLocal else { return }
        throw PostgresError(
            .invalidAuthorizationSpecification, "a client on another machine has to use TLS",
            hint: offersTLS
                ? "Connect with sslmode=verify-full."
                : "The portal has no certificate. Its operator has to set myelin.portal.ssl.keystore.location.")
    }

    private func authenticate(_ credentials: Credentials, from host: String) async throws -> Account {
        service.noteRequest()
        do {
            return try await service.logInForSQL(user: credentials.user, token: credentials.token, from: host).account
        } catch let refusal as CredentialRefusal {
            throw PostgresError(.invalidPassword, "password authentication failed: \(refusal)")
        }
    }

    /// Tools name `postgres` or the user if they are given no database. Both mean the portal's first environment.
    private func environment(of startup: OpeningMessage.Startup) throws(PostgresError) -> String {
        let (names, database) = (service.environments.map(\.name), startup.parameters["database"] ?? "")
        if names.contains(database) { return database }
        guard ["", "postgres", startup.parameters["user"]].contains(database) else {
            throw PostgresError(
                .invalidCatalogName, "database \"\(database)\" does not exist",
                hint: "The database is an environment of the portal: \(names.joined(separator: ", ")).")
        }
        return names[0]
    }
}

/// What a connection has logged in with. It presents them again for each statement.
struct Credentials: Sendable {
    let user: String
    let token: String
}
