// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import Text

/// Finds the fields of a record's JSON as Myelin's SQL does, and gives each as its text.
///
/// Flink's format `json` cannot do that. It reads a name in another letter case as null, and hides the record's text.
struct JSONFields {
    /// The name of a member in the path of a field.
    struct Name {
        let text: String
        /// Whether a record may write it in any letter case.
        let ignoresCase: Bool
    }

    private static let document = "`$json`"

    private let topic: String
    /// The record's partition and offset, which an error shows.
    private let position: Term
    /// Flink computes a column again at each use, and so parses the record each time. An UNNEST computes it once.
    private let unnests: Bool
    private var paths: [[Name]] = []

    init(topic: String, position: Term, unnests: Bool) {
        (self.topic, self.position, self.unnests) = (topic, position, unnests)
    }

    mutating func text(at path: [Name]) -> Term {
        paths.append(path)
        return Term(element(paths.count - 1, of: "fields"), .text)
    }

    /// The FROM clause that adds the fields to a table.
    func source(_ table: String) -> String {
        guard !paths.isEmpty else { return table }
        let exact = paths.map { "JSON_VALUE(\(Self.document), \(FlinkScript.jsonPath($0.map(\.text))))" }
        let fields = paths.enumerated().map { field(at: $1, exact: element($0, of: "exact")) }
        let start =
            unnests
            ? "\(table)\n  CROSS JOIN UNNEST(ARRAY[\(checkedDocument)]) AS json_once(\(Self.document))"
            : "(SELECT *, \(checkedDocument) AS \(Self.document) FROM \(table))"
        return adding(fields, as: "fields", to: adding(exact, as: "exact", to: start))
    }

    private func element(_ index: Int, of list: String) -> String {
        unnests ? "`$\(list)`[\(index + 1)]" : "`$\(list)\(index + 1)`"
    }

    private func adding(_ values: [String], as list: String, to source: String) -> String {
        let items = values.enumerated().map { "\n    \($1)" + (unnests ? "" : " AS \(element($0, of: list))") }
            .joined(separator: ",")
        return unnests
            ? "\(source)\n  CROSS JOIN UNNEST(ARRAY[ARRAY[\(items)]]) AS \(list)_once(`$\(list)`)"
            : "(SELECT *,\(items)\n  FROM \(source))"
    }

    /// Stops the job at a record that Myelin can read, and in which Flink's parser would find only nulls.
    private var checkedDocument: String {
        let (whole, bare) = ("DECODE(`_value_bytes`, 'UTF-8')", #"REGEXP_REPLACE(`_value`, '^\x{feff}', '')"#)
        let checked = position.giving(
            Term(bare, .text), if: "\(bare) IS JSON",
            else: "a record of \(topic) has NaN or Infinity, or is not JSON; its partition and offset are")
        let isDoubtful = #"REGEXP(\#(whole), '(?s)^(\x00|(\x{feff}|\s*\{.*(NaN|Infinity))\s*[{,}\]])')"#
        return "CASE WHEN \(isDoubtful) THEN \(checked) ELSE \(whole) END"
    }

    /// - Parameter exact: The field's value if the record spells the path as the columns do, and has a scalar there.
    private func field(at path: [Name], exact: String) -> String {
        let document = Self.document
        let nested = "JSON_QUERY(\(document), \(FlinkScript.jsonPath(path.map(\.text))))"
        let isNamed = #"REGEXP(\#(document), '"\#(Self.pattern(of: path[path.count - 1].text))"\s*:\s*+(?!null)')"#
        let start = "CASE WHEN \(exact) IS NOT NULL OR NOT \(isNamed) THEN \(exact)"
        let patterns = path.map { $0.ignoresCase ? Self.pattern(of: $0.text) : nil }
        let lenient = Set(patterns.compactMap(\.self)).sorted()
        guard !lenient.isEmpty else { return "\(start) ELSE \(nested) END" }

        // All spellings of a name become one substitute.
        let renamed = lenient.enumerated().reduce(document) {
            #"REGEXP_REPLACE(\#($0), '"\#($1.element)"\s*:', '"-name-\#($1.offset)-":')"#
        }
        let substitutes = zip(path, patterns).map { name, pattern in
            pattern.flatMap(lenient.firstIndex).map { "-name-\($0)-" } ?? name.text
        }
        // Myelin takes two spellings in one object for two fields. A pattern cannot tell which object has a name.
        let twins = lenient.map { #"REGEXP(\#(document), '(?s)"(\#($0))"\s*:.*"(?!\1")\#($0)"\s*:')"# }
        let isPresent = "JSON_EXISTS(\(renamed), \(FlinkScript.jsonPath(substitutes)))"
        let found = position.giving(
            Term(FlinkScript.jsonText(at: substitutes, in: renamed), .text),
            if: "NOT (\(twins.joined(separator: " OR "))) OR NOT \(isPresent)",
            else: "a record of \(topic) writes \(path.map(\.text).joined(separator: ".")) in several letter cases; "
                + "its partition and offset are")
        return "\(start)\n      WHEN \(nested) IS NOT NULL THEN \(nested)\n      ELSE \(found) END"
    }

    /// A regular expression for a name in any letter case. JSON may escape what is not a letter or a digit of ASCII.
    private static func pattern(of name: String) -> String {
        let parts = name.lowercased().unicodeScalars.map { scalar -> String in
            let text = String(scalar)
            if scalar.isASCII, Character(scalar).isLetter || Character(scalar).isNumber || text == "_" { return text }
            let escapes = Set([text, text.uppercased()]).sorted().map { spelling in
                spelling.utf16.map { #"\\u"# + String(0x10000 + Int($0), radix: 16).dropFirst() }.joined()
            }
            return #"(?:\\?\x{\#(String(scalar.value, radix: 16))}|\#(escapes.joined(separator: "|")))"#
        }
        return "(?iu:\(parts.joined()))"
    }
}
