// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import LakeRows

/// The remedy for a query that has failed on a type that inference has chosen.
enum TypeAdvice {
    private static let columnCountMax = 3

    /// - Parameter error: DuckDB's message.
    /// - Returns: Nil unless the query names an inferred column whose type may have caused the error.
    static func advice(for error: String, of query: String, on topic: String, _ schema: IcebergSchema) -> String? {
        guard OwnColumn.hasInferredColumns(schema) else { return nil }
        // The later lines list DuckDB's candidates, with all kinds of types.
        let cause = error.prefix { $0 != "\n" }.lowercased()
        let isAboutText = cause.contains("varchar") || cause.hasPrefix("conversion error")
        let isAboutScale = cause.contains("decimal") && (cause.contains("overflow") || cause.contains("scale"))
        let text = query.lowercased()
        let words = Set(text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))
        func suspects(among fields: [IcebergField], below prefix: String) -> [String] {
            fields.flatMap { field -> [String] in
                let name = field.name.lowercased()
                let isNamed = words.contains(name) || text.contains("\"\(name)\"")
                switch field.type {
                case .string:
                    return isNamed && isAboutText && field.mark?.isDecimalText != true ? [prefix + field.name] : []
                case .decimal: return isNamed && isAboutScale ? [prefix + field.name] : []
                case .structure(let inner): return suspects(among: inner, below: "\(prefix)\(field.name).")
                default:
                    return field.type.children.flatMap {
                        suspects(among: $0.type.children, below: prefix + field.name + ".")
                    }
                }
            }
        }
        let paths = suspects(among: schema.fields.filter { OwnColumn($0) == nil }, below: "").prefix(columnCountMax)
        guard let first = paths.first else { return nil }
        let reason =
            isAboutText
            ? "is text unless all its values have one other type"
            : "has as many decimal places as its finest value needs"
        return "An inferred column, such as \(paths.joined(separator: " or ")), \(reason). To declare its type, run "
            + "'myelin table create \(topic) --column \(paths.count == 1 ? first : "NAME"):TYPE'. "
            + "Values that do not fit that type are then null."
    }
}
