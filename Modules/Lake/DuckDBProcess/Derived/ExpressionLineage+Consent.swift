// SPDX-License-Identifier: Apache-2.0
import Text

// The expressions that read a column with rounded numbers, and still do not count as a use of its digits.
extension ExpressionLineage {
    private static let picking: Set = ["struct_extract", "array_extract", "list_extract", "map_extract_value"]
    private static let extracting: Set = ["->>", "json_extract_string", "json_extract"]

    /// Nil if the expression has no rule of its own under `Focus.numbers`.
    func origin(withConsent call: JSONValue) throws(DerivedRefusal) -> Origin? {
        if let content = WrittenCasts.content(of: call) {
            guard let operand = WrittenCasts.acceptedOperand(of: content) else { return try origin(of: content) }
            return try origin(ofAccepted: operand)
        }
        let (function, arguments) = (SyntaxTree.function(of: call), call.list("children"))
        if call["type"] == "OPERATOR_COALESCE" {
            // A column counts only in the rows for which an earlier operand has found no original.
            var (originals, read) = ([Origin](), Set<SourceField>())
            for argument in arguments {
                var sources = try origin(of: argument).sources
                if Self.isPath(argument) {
                    let value = try origin(of: Self.withoutCasts(argument))
                    sources.formIntersection(value.sources(lackingOriginalsIn: originals))
                    if value.sources.allSatisfy({ !$0.jsonPath.isEmpty }) { originals.append(value) }
                }
                read.formUnion(sources)
            }
            return .computed(read)
        }
        if Self.extracting.contains(function), let key = arguments.last?["value"]?["value"]?.stringValue,
            Self.withoutCasts(arguments[0])["expression_class"] == "BOUND_REF"
        {
            let document = try origin(of: Self.withoutCasts(arguments[0]))
            guard document.changedSources.isEmpty, document.sources.allSatisfy(\.isWholeRest) else { return nil }
            let name = key.hasPrefix("$.") ? key.dropFirst(2).filter { $0 != "\"" } : key
            return document.editingSources { $0.jsonPath = [name] }
        }
        guard TimeDigits.transforming.contains(function), let lambda = call["function_data"], arguments.count > 1
        else { return nil }
        let isMap = SyntaxTree.function(of: arguments[0]) == "map_values"
        let list = try origin(of: isMap ? arguments[0].list("children").first ?? .null : arguments[0])
        // The body numbers its parameters from the last one, and then the columns that it captures.
        let position: [Origin] = lambda["has_index"] == true ? [.computed([])] : []
        let captured = try origins(of: arguments.dropFirst().filter { $0["type"] != "LAMBDA" })
        let body = ExpressionLineage(
            columns: position + [list.element ?? .indexed(list)] + captured, bindings: bindings, focus: focus)
        return .computed(try body.origin(of: lambda["lambda_expr"] ?? .null).sources.union(list.changedSources))
    }

    /// The consent covers the value that is picked, and not an index or a computation that an alias stands for.
    private func origin(ofAccepted operand: JSONValue) throws(DerivedRefusal) -> Origin {
        let arguments = operand.list("children")
        guard Self.picking.contains(SyntaxTree.function(of: operand)), let whole = arguments.first else {
            return .computed(try origin(of: operand).changedSources)
        }
        return Origin(from: try [origin(ofAccepted: whole)] + origins(of: Array(arguments.dropFirst())))
    }

    /// Whether it is a column or a fixed part of one, perhaps with casts.
    private static func isPath(_ expression: JSONValue) -> Bool {
        let value = withoutCasts(expression)
        let (function, arguments) = (SyntaxTree.function(of: value), value.list("children"))
        guard picking.contains(function) || extracting.contains(function), arguments.count == 2 else {
            return value["expression_class"] == "BOUND_REF"
        }
        return isPath(arguments[0]) && withoutCasts(arguments[1])["expression_class"] == "BOUND_CONSTANT"
    }

    private static func withoutCasts(_ expression: JSONValue) -> JSONValue {
        let isCast = SyntaxTree.function(of: expression) == "__cast" && expression["function_data"]?["try_cast"] != true
        let inner = isCast ? expression.list("children").first : WrittenCasts.content(of: expression)
        return inner.map(withoutCasts) ?? expression
    }
}
