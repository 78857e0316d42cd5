// SPDX-License-Identifier: Apache-2.0

package import Text

/// The expression of a rule of type `CEL` or `CEL_FIELD`: `guard ; body`, or the body alone.
package struct RuleExpression: Sendable {
    /// The rule applies only where this is true.
    private(set) var guardian: CELExpression?
    let body: CELExpression

    package init(_ rule: Rule, _ budget: WorkBudget) throws(ParseError) {
        // The Python client skips a rule without an expression.
        let text = Array((rule.expression ?? "true").unicodeScalars)
        let separator = Self.separator(in: text)
        do {
            if let separator, !text[..<separator].allSatisfy(\.properties.isWhitespace) {
                guardian = try CELExpression(parsing: text, in: 0..<separator, budget: budget)
            }
            body = try CELExpression(parsing: text, in: (separator.map { $0 + 1 } ?? 0)..<text.count, budget: budget)
        } catch {
            throw ParseError(error.message, at: "rule '\(rule.name)'" + (error.path.isEmpty ? "" : ", \(error.path)"))
        }
    }

    /// The position of the semicolon that ends the guard, which is the first one outside of strings and comments.
    package static func separator(in text: [Unicode.Scalar]) -> Int? {
        let part = text.prefix(CELExpression.characterCountMax + 1)
        guard part.contains(";") else { return nil }
        var lexer = CELLexer(part, of: text)
        // CEL has no token for a semicolon, so the lexer stops there.
        while (try? lexer.advance()) != nil {
            if case .end = lexer.token { return nil }
        }
        return text[lexer.start] == ";" ? lexer.start : nil
    }

    func uses(_ variable: String) -> Bool { body.uses(variable) || guardian?.uses(variable) == true }

    /// Whether the condition is met. As in Java clients, only `false` fails it, and a guard with an error skips it.
    func holds(by evaluator: inout CELEvaluator) throws(CELFault) -> Bool {
        if let guardian {
            guard case .bool(true)? = try? evaluator.evaluate(guardian) else {
                try evaluator.budget.spend(1)
                return true
            }
        }
        do {
            if case .bool(false) = try evaluator.evaluate(body) { return false }
        } catch {
            guard error == .undecided else { throw error }
        }
        return true
    }
}

extension Rule {
    /// Clients look up a rule's type without regard to letter case.
    func hasType(_ name: String) -> Bool { type.uppercased() == name }

    package var isCEL: Bool { hasType("CEL") || hasType("CEL_FIELD") }
}
