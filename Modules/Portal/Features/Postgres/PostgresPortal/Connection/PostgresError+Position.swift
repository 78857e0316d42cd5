// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

extension PostgresError {
    /// Turns the message's `(line 2, column 5)` into a position in the client's text, at which psql draws its mark.
    ///
    /// The error gets none if parameters or rewrites have changed the text both before and after that place.
    /// - Parameter query: What DuckDB was given for the statement.
    func located(in query: String, of statement: Statement) -> PostgresError {
        guard let match = message.firstMatch(of: #/ \(line (\d+), column (\d+)\)/#), let line = Int(match.1),
            let column = Int(match.2)
        else { return self }
        var error = PostgresError(state, message.replacing(match.0, with: "", maxReplacements: 1), hint: hint)
        let (given, written) = (Array(query.unicodeScalars), Array(statement.text.unicodeScalars))
        let lines = given.split(separator: "\n", omittingEmptySubsequences: false)
        guard let start = statement.start, lines.indices.contains(line - 1),
            case let place = lines[line - 1].startIndex + column - 1, (0...given.count).contains(place)
        else { return error }
        if written.starts(with: given[..<place]) {
            error.position = start + place + 1
        } else if written.reversed().starts(with: given[place...].reversed()) {
            error.position = start + written.count - (given.count - place) + 1
        }
        return error
    }
}
