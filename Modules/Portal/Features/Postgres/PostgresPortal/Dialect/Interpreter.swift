// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import PostgresProtocol
internal import Tenancy
internal import Text

/// The settings and the transaction of one connection, and the answers to its statements.
///
/// Only the connection's task uses it. That task is cancelled by a CancelRequest and when the client vanishes. The
/// connection turns errors other than `PostgresError` into one with `PostgresError.init(_:)`.
final class Interpreter {
    /// What a client is told about a statement before it binds values.
    struct Description {
        /// One for each parameter.
        var parameterTypes: [PostgresType]
        /// Nil for a statement without rows.
        var columns: [PostgresColumn]?
    }

    struct Outcome {
        /// Prepared statements that the connection has to forget.
        enum Deallocation {
            case all
            case named(String)
        }

        /// A declared cursor is a portal, so the connection keeps it.
        enum CursorCommand {
            /// The outcome's rows are those of the cursor.
            case declare(String)
            case fetch(String, count: Int)
            /// Nil for all.
            case close(String?)
        }

        /// The command tag, such as `SET`. If it is nil, the connection sends `SELECT` and the number of rows.
        var tag: String?
        var rows: ResultRows?
        var notices: [PostgresError] = []
        var deallocation: Deallocation?
        var cursorCommand: CursorCommand?
    }

    /// The connection sends these as ParameterStatus after the login, and later those that have changed.
    var reportedSettings: [String: String] { state.settings.reported }
    /// The connection closes all portals whenever a Sync or the end of a Query finds it idle.
    var transactionStatus: TransactionStatus { state.status }

    private let service: SelfService
    private let host: String
    private var state: TransactionState

    /// - Parameters:
    ///   - environment: The name of an environment that exists.
    ///   - startup: All parameters of the StartupMessage, such as `user`, `application_name` and `options`.
    ///   - host: The client's address, for the audit log.
    init(service: SelfService, environment: String, startup: [String: String], host: String) throws(PostgresError) {
        self.service = service
        self.host = host
        state = TransactionState(try SessionSettings(database: environment, startup: startup))
    }

    /// The connection calls this for each error that it sends, whichever message caused it.
    func noteError() { state.fail() }

    /// - Parameters:
    ///   - parameterTypes: One for each parameter; nil where the client has left the type open.
    ///   - account: As the token gives it at this moment.
    func describe(_ statement: Statement, parameterTypes: [PostgresType?], for account: Account) async throws
        -> Description
    {
        let open = parameterTypes.indices.filter { parameterTypes[$0] == nil }
        let inferred = try await types(at: open, of: statement, with: parameterTypes.map(Parameter.null), for: account)
        let types = parameterTypes.indices.map { parameterTypes[$0] ?? inferred[$0] }
        var description = Description(parameterTypes: types.map { $0 ?? .text })
        switch try command(of: statement, parameters: types.map(Parameter.null)) {
        case .query(let tokens):
            let runner = runner(for: account)
            let query = try await runner.translate(tokens)
            let columns = try await locatingErrors(in: query, of: statement) { try await runner.columns(of: query) }
            description.columns = OutputNames(of: tokens).applied(to: query.withCatalogTypes(columns))
        case .show(let name): description.columns = try show(name).columns
        case .fetch: throw PostgresError(.featureNotSupported, "FETCH cannot be described as a prepared statement")
        default: break
        }
        return description
    }

    /// A Describe of a portal also calls this, and the following Execute sends the outcome.
    func execute(_ statement: Statement, parameters: [Parameter], for account: Account) async throws -> Outcome {
        let parameters = try await withoutIdleOffsets(parameters, of: statement, for: account)
        switch try command(of: statement, parameters: parameters) {
        case .query(let tokens): return try await query(tokens, of: statement, for: account)
        case .set(let assignments, let isLocal, let tag):
            var changed = state
            try changed.set(assignments, isLocal: isLocal)
            if changed.settings.timeZone != state.settings.timeZone {
                try await runner(for: account, with: changed.settings).checkTimeZone()
            }
            state = changed
            return Outcome(tag: tag)
        case .resetAll:
            state.resetAll()
            return Outcome(tag: "RESET")
        case .show(let name): return Outcome(tag: "SHOW", rows: try show(name))
        case .begin(let modes, let tag):
            let notice = PostgresError(.activeSQLTransaction, "there is already a transaction in progress")
            let notices = state.status == .idle ? [] : [notice]
            state.begin()
            try state.set(modes, isLocal: true)
            return Outcome(tag: tag, notices: notices)
        case .end(let commits, let chains):
            let notice = PostgresError(.noActiveSQLTransaction, "there is no transaction in progress")
            let notices = state.status == .idle ? [notice] : []
            let isCommitted = try state.end(commits: commits, chains: chains)
            return Outcome(tag: isCommitted ? "COMMIT" : "ROLLBACK", notices: notices)
        case .savepoint(let name):
            try state.addSavepoint(name)
            return Outcome(tag: "SAVEPOINT")
        case .release(let name):
            try state.release(name)
            return Outcome(tag: "RELEASE")
        case .rollBack(let name):
            try state.rollBack(to: name)
            return Outcome(tag: "ROLLBACK")
        case .declare(let name, let tokens):
            try state.requireBlock(for: "DECLARE CURSOR")
            var outcome = try await query(tokens, of: statement, for: account)
            (outcome.tag, outcome.cursorCommand) = ("DECLARE CURSOR", .declare(name))
            return outcome
        case .fetch(let name, let count): return Outcome(cursorCommand: .fetch(name, count: count))
        case .close(let name):
            return Outcome(tag: name == nil ? "CLOSE CURSOR ALL" : "CLOSE CURSOR", cursorCommand: .close(name))
        case .deallocate(let name):
            return Outcome(
                tag: name == nil ? "DEALLOCATE ALL" : "DEALLOCATE", deallocation: name.map { .named($0) } ?? .all)
        case .discardAll:
            guard state.status == .idle else {
                throw PostgresError(.activeSQLTransaction, "DISCARD ALL cannot run inside a transaction block")
            }
            state.resetAll()
            return Outcome(tag: "DISCARD ALL", deallocation: .all)
        case .nothing(let tag): return Outcome(tag: tag)
        }
    }

    /// The types that the statement implies for the parameters at these places.
    private func types(at places: [Int], of statement: Statement, with parameters: [Parameter], for account: Account)
        async throws -> [Int: PostgresType]
    {
        guard !places.isEmpty else { return [:] }
        let uses = try ParameterUses(of: statement)
        // The most common filter needs no look-up.
        var columns = [PostgresColumn(name: "_timestamp", type: PostgresType(.timestamptz))]
        if places.flatMap(uses.columnNames).contains(where: { $0 != "_timestamp" }) {
            switch try command(of: statement, parameters: parameters) {
            case .query(let tokens), .declare(_, let tokens):
                columns += try await runner(for: account).topicColumns(of: tokens)
            default: break
            }
        }
        return places.reduce(into: [:]) { $0[$1] = uses.type(of: $1, among: columns) }
    }

    /// pgJDBC sends each time as text with the offset of its JVM, which PostgreSQL ignores for a type without a zone.
    private func withoutIdleOffsets(_ parameters: [Parameter], of statement: Statement, for account: Account)
        async throws -> [Parameter]
    {
        var local: [Int: Parameter] = [:]
        for (place, parameter) in parameters.enumerated() where (24...40).contains(parameter.literal.utf8.count) {
            guard let time = parameter.literal.wholeMatch(of: #/('[0-9-]{10} [0-9:.]+)[+-]([0-9:]+)'/#), time.2 != "00"
            else { continue }
            local[place] = Parameter(literal: "\(time.1)'")
        }
        let types = try await types(at: Array(local.keys), of: statement, with: parameters, for: account)
        return parameters.indices.map { place in
            let hasNoZone = types[place] == PostgresType(.timestamp) || types[place] == PostgresType(.date)
            return (hasNoZone ? local[place] : nil) ?? parameters[place]
        }
    }

    private func command(of statement: Statement, parameters: [Parameter]) throws(PostgresError) -> Command {
        let command = try Command(statement.tokens(with: parameters))
        guard state.status != .failed || command.endsFailure else {
            throw PostgresError(
                .inFailedSQLTransaction,
                "current transaction is aborted, commands ignored until end of transaction block")
        }
        return command
    }

    private func runner(for account: Account, with settings: SessionSettings? = nil) -> QueryRunner {
        QueryRunner(service: service, settings: settings ?? state.settings, account: account, host: host)
    }

    private func query(_ tokens: [Token], of statement: Statement, for account: Account) async throws -> Outcome {
        let runner = runner(for: account)
        let query = try await runner.translate(tokens)
        if query.readsTopics { try state.noteReadOfTopics() }
        let answer = try await locatingErrors(in: query, of: statement) { try await runner.answer(query) }
        var rows = ResultRows(answer.rows)
        rows.columns = OutputNames(of: tokens).applied(to: query.withCatalogTypes(rows.columns))
        let warnings = state.settings.wantsWarnings ? answer.warnings : []
        return Outcome(rows: rows, notices: warnings.map { PostgresError(.warning, $0) })
    }

    private func locatingErrors<Value>(in query: Translation, of statement: Statement, _ run: () async throws -> Value)
        async throws -> Value
    {
        do {
            return try await run()
        } catch let refusal as TenancyRefusal {
            throw PostgresError(refusal).located(in: query.text, of: statement)
        }
    }

    /// - Parameter name: Nil for all settings.
    private func show(_ name: String?) throws(PostgresError) -> ResultRows {
        guard let name else {
            return ResultRows(
                columns: ["name", "setting", "description"].map { PostgresColumn(name: $0, type: .text) },
                rows: state.settings.all.map { [.string($0.name), .string($0.value), ""] })
        }
        let setting = try state.settings.value(of: name)
        return ResultRows(columns: [PostgresColumn(name: setting.name, type: .text)], rows: [[.string(setting.value)]])
    }
}
