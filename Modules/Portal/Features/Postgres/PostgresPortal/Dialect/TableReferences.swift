// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// Finds the names of the tables in a query, and replaces them.
struct TableReferences {
    /// These have a FROM between their arguments.
    private static let functionsWithFrom: Set = ["extract", "substring", "trim", "overlay"]
    private static let beforeTable: Set = ["describe", "summarize", "pivot", "unpivot"]
    private static let queryStarts = beforeTable.union(["select", "with", "values", "from", "table"])

    /// Gets the parts of a name, and returns other parts, or nil to keep the name.
    let replacement: ([String]) throws -> [String]?

    static func paths(in tokens: [Token]) throws -> [[String]] {
        var paths: [[String]] = []
        let references = TableReferences { path in
            paths.append(path)
            return nil
        }
        _ = try references.replaced(in: tokens)
        return paths
    }

    /// - Parameters:
    ///   - defined: The names that a WITH has given, as far as they reach these tokens.
    ///   - owner: The word before the brackets around these tokens.
    ///   - isSource: Whether those brackets stand in the place of a table.
    func replaced(in tokens: [Token], defined: Set<String> = [], owner: String = "", isSource: Bool = false) throws
        -> [Token]
    {
        var (result, defined, index) = ([Token](), defined, 0)
        var (isInFrom, expectsTable) = (isSource, isSource)
        var (isInWith, isRecursive, pending) = (false, false, "")
        while index < tokens.count {
            var token = tokens[index]
            let (key, previous) = (tokens.isLabel(at: index) ? "" : token.key, tokens.key(at: index - 1))
            let isTable = exchange(&expectsTable, with: false)
            if token.kind == .group {
                let isDefinition = isInWith && (previous == "as" || previous == "materialized")
                token.children = try replaced(
                    in: token.children, defined: isDefinition && isRecursive ? defined.union([pending]) : defined,
                    owner: previous, isSource: isTable)
                if isDefinition { defined.insert(pending) }
            } else if isTable, token.name != nil, !Self.queryStarts.contains(key), key != "lateral" {
                result += try source(in: tokens, at: &index, defined: defined)
                continue
            } else if key == "with", index == 0 || isTable {
                (isInWith, isInFrom, isRecursive) = (true, false, tokens.key(at: index + 1) == "recursive")
            } else if tokens.beginsFromClause(at: index), !key.isEmpty, !Self.functionsWithFrom.contains(owner) {
                (isInWith, isInFrom, expectsTable) = (false, true, true)
            } else if key == "select" || key == "values" || !key.isEmpty && tokens.beginsLaterClause(at: index) {
                (isInWith, isInFrom) = (false, false)
            } else if index == 0 && Self.beforeTable.contains(key) || key == "table" {
                (isInFrom, expectsTable) = (false, true)
            } else if isInWith, ["with", "recursive", ","].contains(previous) {
                pending = token.name?.lowercased() ?? ""
            } else {
                expectsTable = isInFrom && (key == "join" || key == "," || key == "lateral")
            }
            result.append(token)
            index += 1
        }
        return result
    }

    /// Takes the name of a table or of a function.
    private func source(in tokens: [Token], at index: inout Int, defined: Set<String>) throws -> [Token] {
        let (path, space) = (tokens.path(at: index).map { $0.lowercased() }, tokens[index].space)
        let written = Array(tokens[index..<index + 2 * path.count - 1])
        index += written.count
        if tokens.key(at: index) == "(" {
            // In PostgreSQL, any function can stand for a table. Tools do that with these two.
            switch path.last {
            case "pg_get_keywords": index += 1
            case "string_to_array":
                index += 1
                var arguments = tokens[index - 1]
                arguments.children = [Token(.verbatim, "[string_split"), tokens[index - 1], Token(.verbatim, "]")]
                return [Token(.word, "unnest", space: space), arguments]
            default: return written
            }
        }
        guard path.count > 1 || !defined.contains(path[0]), let parts = try replacement(path) else { return written }
        let name = parts.map { Token(.quotedName, $0).sql }.joined(separator: ".")
        return [Token(.verbatim, name, space: space)]
    }
}
