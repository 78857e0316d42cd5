// SPDX-License-Identifier: Apache-2.0

/// How statements in a resident DuckDB have ended. Unlike a `DuckDBFault`, it follows from them and their data.
package enum StatementOutcome: Sendable {
    case printed([UInt8])
    /// In DuckDB's words, such as the kind `Conversion`. The message may quote a row of any table.
    case failed(kind: String, message: String)
    case tooMuchOutput
    case tooSlow
    case outOfMemory

    /// Whether the process is of no further use. After an internal error, DuckDB may refuse all statements.
    package var endsProcess: Bool {
        switch self {
        case .printed, .tooMuchOutput: false
        case .failed(let kind, _): kind == "INTERNAL" || kind == "FATAL"
        case .tooSlow, .outOfMemory: true
        }
    }
}
