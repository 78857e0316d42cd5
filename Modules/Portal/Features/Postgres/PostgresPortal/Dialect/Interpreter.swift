// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import PostgresProtocol
internal import Tenancy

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

        /// The command tag, such as `SET`. If it is nil, the connection sends `SELECT` and the number of rows.
        var tag: String?
        var rows: ResultRows?
        var notices: [PostgresError] = []
        var deallocation: Deallocation?
    }

    /// The connection sends these as ParameterStatus after the login, and later those that have changed.
    private(set) var reportedSettings = [
        "server_version": "15.0", "server_encoding": "UTF8", "client_encoding": "UTF8", "DateStyle": "ISO, MDY",
        "IntervalStyle": "postgres", "TimeZone": "UTC", "integer_datetimes": "on", "standard_conforming_strings": "on",
    ]
    /// The connection closes all portals whenever a Sync or the end of a Query finds it idle.
    private(set) var transactionStatus = TransactionStatus.idle

    private let service: SelfService
    private let environment: String
    private let host: String

    /// - Parameters:
    ///   - environment: The name of an environment that exists.
    ///   - startup: All parameters of the StartupMessage, such as `user`, `application_name` and `options`.
    ///   - host: The client's address, for the audit log.
    init(service: SelfService, environment: String, startup: [String: String], host: String) throws(PostgresError) {
        self.service = service
        self.environment = environment
        self.host = host
    }

    /// The connection calls this for each error that it sends, whichever message caused it.
    func noteError() { if transactionStatus == .inTransaction { transactionStatus = .failed } }

    /// - Parameters:
    ///   - parameterTypes: One for each parameter; nil where the client has left the type open.
    ///   - account: As the token gives it at this moment.
    func describe(_ statement: Statement, parameterTypes: [PostgresType?], for account: Account) async throws
        -> Description
    {
        throw PostgresError(.featureNotSupported, "this statement cannot be described")
    }

    /// A Describe of a portal also calls this, and the following Execute sends the outcome.
    func execute(_ statement: Statement, parameters: [Parameter], for account: Account) async throws -> Outcome {
        throw PostgresError(.featureNotSupported, "this statement cannot be run")
    }
}
