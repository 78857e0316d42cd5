// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import PostgresProtocol
internal import Primitives
internal import Tenancy

/// Answers the messages of a client that has logged in.
///
/// It is sendable because only one task uses it at a time: its own, or one that its own task awaits.
final class Connection: @unchecked Sendable {
    private static let skippedPartByteCount = 64 << 10

    var stream: MessageStream
    var objects: PreparedObjects
    let interpreter: Interpreter
    private let key: BackendKey
    private let credentials: Credentials
    private let service: SelfService
    private let connections: ConnectionTable
    private let limits: PostgresLimits
    /// After an error in the extended protocol, all messages up to the next Sync are dropped.
    private var awaitsSync = false
    private var reportedSettings: [String: String] = [:]

    init(
        _ socket: ClientSocket, key: BackendKey, credentials: Credentials, interpreter: Interpreter,
        service: SelfService, connections: ConnectionTable, limits: PostgresLimits
    ) {
        stream = MessageStream(socket, stallTime: limits.stallTime)
        objects = PreparedObjects(limits: limits)
        (self.key, self.credentials, self.interpreter) = (key, credentials, interpreter)
        (self.service, self.connections, self.limits) = (service, connections, limits)
    }

    /// Returns when the connection is over.
    func run() async {
        do {
            stream.send(.authenticationOK)
            stream.send(.backendKey(key))
            try await becomeReady()
            while try await answerNextMessage() { try await stream.flushIfFull() }
        } catch ClientSocket.Fault.timedOut {
            stream.send(.error(.fatal(.protocolViolation, "a message was not complete after \(limits.stallTime)")))
        } catch let error as PostgresError {
            stream.send(.error(error))
        } catch {
            return
        }
        objects.closeCursors()
        try? await stream.flush()
    }

    /// Returns false after Terminate.
    ///
    /// - Throws: What ends the connection.
    private func answerNextMessage() async throws -> Bool {
        let header = try await readHeader()
        let body = try await readBody(after: header)
        guard header.type != "X" else { return false }
        guard !awaitsSync || header.type == "S" else { return true }
        do {
            guard let body else {
                throw PostgresError(
                    .programLimitExceeded,
                    "a message has \(header.bodyByteCount) bytes, and the limit is \(limits.messageByteCountMax)")
            }
            _ = try await RequestScope.serving { try await answer(try ClientMessage(header, body: body)) }
        } catch let error where !(error is ClientSocket.Fault) {
            let refusal = PostgresError(error, logger: service.logger)
            guard !refusal.isFatal else { throw refusal }
            interpreter.noteError()
            // Nothing can go on with them before the transaction ends, and an error may have cost one of them rows.
            objects.closeCursors()
            stream.send(.error(refusal))
            awaitsSync = !header.endsCycle
            try await header.endsCycle ? becomeReady() : stream.flush()
        }
        return true
    }

    private func readHeader() async throws -> ClientMessage.Header {
        do {
            return try .init(await stream.socket.read(ClientMessage.Header.byteCount, within: limits.idleTime))
        } catch ClientSocket.Fault.timedOut {
            throw PostgresError.fatal(.idleSessionTimeout, "the connection was idle for \(limits.idleTime)")
        }
    }

    /// Nil for a body that is too large. It is read all the same, so that the client gets its answer and can go on.
    private func readBody(after header: ClientMessage.Header) async throws -> SharedBytes? {
        guard header.bodyByteCount > limits.messageByteCountMax else {
            return try await stream.socket.read(header.bodyByteCount, within: limits.stallTime)
        }
        let end = service.clock.uptime + limits.stallTime
        for rest in stride(from: header.bodyByteCount, to: 0, by: -Self.skippedPartByteCount) {
            _ = try await stream.socket.read(min(rest, Self.skippedPartByteCount), within: end - service.clock.uptime)
        }
        return nil
    }

    private func answer(_ message: ClientMessage) async throws {
        switch message {
        case .query(let text):
            try await interruptibly { try await self.runQuery(text) }
            try await becomeReady()
        case .parse(let name, let text, let oids): try parse(text, as: name, parameterOIDs: oids)
        case .bind(let bind): try await interruptibly { try await self.bind(bind) }
        case .describe(.statement(let name)): try await interruptibly { try await self.describe(statement: name) }
        case .describe(.portal(let name)):
            try await interruptibly { try await self.describe(self.objects.cursor(name)) }
        case .execute(let name, let count):
            try await interruptibly { try await self.execute(self.objects.cursor(name), rowCountMax: count) }
        case .close(let target):
            objects.close(target)
            stream.send(.closeComplete)
        case .flush: try await stream.flush()
        case .sync:
            awaitsSync = false
            try await becomeReady()
        case .functionCall:
            throw PostgresError(.featureNotSupported, "the protocol's function calls are not supported: use SELECT")
        case .password: throw PostgresError.fatal(.protocolViolation, "the client has logged in already")
        case .copy, .terminate: break
        }
    }

    private func becomeReady() async throws {
        if interpreter.transactionStatus == .idle { objects.closeCursors() }
        for (name, value) in interpreter.reportedSettings.sorted(by: <) where reportedSettings[name] != value {
            stream.send(.parameterStatus(name: name, value: value))
        }
        reportedSettings = interpreter.reportedSettings
        stream.send(.readyForQuery(interpreter.transactionStatus))
        try await stream.flush()
    }

    private func interruptibly(_ body: @escaping @Sendable () async throws -> Void) async throws {
        try await connections.work(for: key, body)
    }

    // MARK: Rights

    /// Does the work of one statement under the checks of a query that comes by HTTP.
    func asAccount<Value>(_ work: (Account) async throws -> Value) async throws -> Value {
        service.noteRequest()
        await service.catchUp()
        if let obstacle = await service.auditLog.obstacle { throw obstacle }
        let account = try await currentAccount()
        let (result, facts) = await RequestTrail.following { try await work(account) }
        if let obstacle = facts.auditObstacle { throw obstacle }
        // An error can quote a row, so it is withheld like the rows.
        if case .failure = result, !Task.isCancelled { try await currentAccount() }
        return try result.get()
    }

    /// - Throws: `CredentialRefusal` once the token has ended, which ends the connection.
    @discardableResult
    func currentAccount() async throws -> Account {
        try await service.sqlHolder(user: credentials.user, token: credentials.token).account
    }
}
