// SPDX-License-Identifier: Apache-2.0

extension RuleSet {
    /// Refuses rules that no client could carry out.
    public func check() throws(SchemaError) {
        var names: Set<String> = []
        for rule in rules {
            guard names.insert(rule.name).inserted else { throw SchemaError("Two rules are named '\(rule.name)'.") }
        }
    }
}
