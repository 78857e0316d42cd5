// SPDX-License-Identifier: Apache-2.0

/// Why a text is not a valid document or schema.
public struct ParseError: Error, Hashable, Sendable, CustomStringConvertible {
    /// Where, for example `/fields/3/type` or `line 4`; empty for the whole.
    public var path: String
    /// What is wrong there, and a remedy where one is known.
    public var message: String

    public init(_ message: String, at path: String = "") {
        self.message = message
        self.path = path
    }

    static let overBudget = ParseError("Reading this takes too much work.")

    public var description: String { path.isEmpty ? message : "\(path): \(message)" }

    /// Evaluates `part`, and prefixes the path of any error with `step`.
    package static func within<Result>(
        _ step: @autoclosure () -> String, _ part: @autoclosure () throws(ParseError) -> Result
    ) throws(ParseError) -> Result {
        do {
            return try part()
        } catch {
            // A recursive type repeats its names at each level, and a name can be as long as its schema.
            throw ParseError(error.message, at: "/\(Substring(step().unicodeScalars.prefix(256)))\(error.path)")
        }
    }
}
