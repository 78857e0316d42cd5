// SPDX-License-Identifier: Apache-2.0
import Text

/// The text of a query with its syntax tree, which together turn the location of an error into a line and a column.
struct QuerySource {
    /// DuckDB's `[start,length]`, in bytes.
    struct Location {
        let start, length: Int

        init?(_ error: JSONValue?) {
            let numbers = (error?["location"]?.stringValue ?? "").split { !$0.isNumber }.compactMap { Int($0) }
            guard numbers.count == 2 else { return nil }
            (start, length) = (numbers[0], numbers[1])
        }
    }

    let text: String
    /// What `json_serialize_sql` returns.
    let tree: JSONValue

    /// The tree of the text's only statement, which is a SELECT.
    func statement() throws(DuckDBFault) -> JSONValue {
        if tree["error_type"] == "parser", let cause = tree["error_message"]?.stringValue {
            throw .refused(message(String(cause.prefix(1_000)), at: Location(tree)?.start))
        }
        guard case .array(let statements)? = tree["statements"], statements.count == 1 else {
            throw .refused("a query must be one SELECT statement; a PIVOT must list its values with IN")
        }
        return statements[0]
    }

    /// What a statement that contains the query has failed with.
    ///
    /// DuckDB counts from the start of the text in which it met the error, and that may be a view or a macro of ours.
    /// So the message names a place only if a part of the query has exactly this location.
    func message(of failure: Script.Failure) -> String {
        guard let location = failure.location, Self.has(location, tree) else { return failure.text }
        return message(failure.text, at: location.start)
    }

    /// Adds `(line 2, column 5)` to the first line of a message. The portal's editor marks that place.
    ///
    /// - Parameter offset: In bytes. A column counts Unicode scalars, from 1.
    func message(_ message: String, at offset: Int?) -> String {
        guard let offset, (0...text.utf8.count).contains(offset) else { return message }
        let lines = text.utf8.prefix(offset).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        let column = 1 + (lines.last?.count { !UTF8.isContinuation($0) } ?? 0)
        let end = message.firstIndex(of: "\n") ?? message.endIndex
        return "\(message[..<end]) (line \(lines.count), column \(column))\(message[end...])"
    }

    /// Where a node of the tree begins.
    static func offset(of node: JSONValue) -> Int? { node["query_location"].flatMap { Int($0.text) } }

    private static func has(_ location: Location, _ node: JSONValue) -> Bool {
        switch node {
        case .array(let elements): return elements.contains { has(location, $0) }
        case .object(let members):
            let length = node["query_location_length"].flatMap { Int($0.text) }
            return offset(of: node) == location.start && length == location.length
                || members.contains { has(location, $0.value) }
        default: return false
        }
    }
}
