// SPDX-License-Identifier: Apache-2.0

/// The SQLSTATE of an error, by its name in the appendix "PostgreSQL Error Codes" of PostgreSQL's manual.
package struct SQLState: Hashable, Sendable {
    package let code: String

    package init(_ code: String) { self.code = code }

    package static let warning = SQLState("01000")
    package static let protocolViolation = SQLState("08P01")
    package static let featureNotSupported = SQLState("0A000")
    package static let numericValueOutOfRange = SQLState("22003")
    package static let datetimeFieldOverflow = SQLState("22008")
    package static let characterNotInRepertoire = SQLState("22021")
    package static let invalidParameterValue = SQLState("22023")
    package static let invalidTextRepresentation = SQLState("22P02")
    package static let invalidBinaryRepresentation = SQLState("22P03")
    package static let activeSQLTransaction = SQLState("25001")
    package static let readOnlySQLTransaction = SQLState("25006")
    package static let noActiveSQLTransaction = SQLState("25P01")
    package static let inFailedSQLTransaction = SQLState("25P02")
    package static let invalidSQLStatementName = SQLState("26000")
    package static let invalidAuthorizationSpecification = SQLState("28000")
    package static let invalidPassword = SQLState("28P01")
    package static let invalidCursorName = SQLState("34000")
    package static let invalidSavepointSpecification = SQLState("3B001")
    package static let invalidCatalogName = SQLState("3D000")
    package static let insufficientPrivilege = SQLState("42501")
    package static let syntaxError = SQLState("42601")
    package static let undefinedColumn = SQLState("42703")
    package static let undefinedObject = SQLState("42704")
    package static let undefinedFunction = SQLState("42883")
    package static let undefinedTable = SQLState("42P01")
    package static let undefinedParameter = SQLState("42P02")
    package static let duplicateCursor = SQLState("42P03")
    package static let duplicatePreparedStatement = SQLState("42P05")
    package static let tooManyConnections = SQLState("53300")
    package static let programLimitExceeded = SQLState("54000")
    package static let objectNotInPrerequisiteState = SQLState("55000")
    package static let queryCanceled = SQLState("57014")
    package static let idleSessionTimeout = SQLState("57P05")
    package static let internalError = SQLState("XX000")
}

/// What an ErrorResponse or a NoticeResponse tells the client.
package struct PostgresError: Error, Hashable, Sendable {
    package let state: SQLState
    package let message: String
    package var hint: String?
    /// The place in the text that the client sent, in Unicode scalars from 1.
    package var position: Int?
    /// The function of PostgreSQL that reports such an error. Some drivers decide by it whether they try again.
    package var routine: String?
    /// Whether the connection ends after it.
    package var isFatal = false

    package init(_ state: SQLState, _ message: String, hint: String? = nil, position: Int? = nil) {
        self.state = state
        self.message = message
        self.hint = hint
        self.position = position
    }

    package static func fatal(_ state: SQLState, _ message: String, hint: String? = nil) -> PostgresError {
        var error = PostgresError(state, message, hint: hint)
        error.isFatal = true
        return error
    }
}
