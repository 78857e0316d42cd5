// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import PostgresProtocol
internal import Tenancy

extension PostgresError {
    /// Words of a refused query, in the order in which they are looked for.
    private static let queryStates: KeyValuePairs = [
        "Parser Error": SQLState.syntaxError, "syntax error": .syntaxError, "Referenced column": .undefinedColumn,
        "Function with name": .undefinedFunction, "No function matches": .undefinedFunction,
        "Table with name": .undefinedTable, "Conversion Error": .invalidTextRepresentation,
        "Out of Range Error": .numericValueOutOfRange, "was ended at its time limit": .queryCanceled,
        "was ended at its memory limit": SQLState("53200"), "myelin.sql.cache.bytes": .programLimitExceeded,
    ]

    /// Tells the client what the API would tell it.
    ///
    /// - Parameter logger: Gets an unexpected error, of which the client learns nothing.
    init(_ error: any Error, logger: Logger? = nil) {
        switch error {
        case let error as PostgresError: self = error
        case is CancellationError: self.init(.queryCanceled, "the statement was cancelled")
        case is CredentialRefusal: self = .fatal(.invalidAuthorizationSpecification, "the login has ended: \(error)")
        case is QueryRows.Abandoned: self.init(.queryCanceled, "\(error)")
        case let denial as TableDenied:
            self.init(
                .insufficientPrivilege, "you may not read \(denial.topic.name)",
                hint: "Ask its owners for access, on the topic's page in the portal.")
        case let long as LongTopic:
            self.init(TenancyRefusal.invalid(field: "query", long.rule, validValue: ""), logger: logger)
        case TenancyRefusal.invalid("query", let rule, _):
            let firstLine = rule.prefix { $0 != "\n" }
            let state = Self.queryStates.first { firstLine.firstRange(of: $0.key) != nil }?.value ?? SQLState("42000")
            let cause = rule.trimmingPrefix("cannot be run: ")
            self.init(state, cause.startIndex == rule.startIndex ? "the query \(rule)" : String(cause))
        default:
            guard let details = Problem(error)?.details else {
                logger?.error("a statement on the SQL port failed: \(error)")
                self.init(.internalError, "the portal failed; its log tells why")
                return
            }
            self.init(SQLState(httpStatus: details.status), details.detail)
        }
    }
}

extension SQLState {
    fileprivate init(httpStatus: Int) {
        self =
            switch httpStatus {
            case 403: .insufficientPrivilege
            case 404: .undefinedTable
            // Insufficient resources, after which a client may try again on the same connection.
            case 429, 503: SQLState("53000")
            default: .objectNotInPrerequisiteState
            }
    }
}
