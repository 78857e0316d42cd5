// SPDX-License-Identifier: Apache-2.0

public import Text

extension RuleSet {
    /// Refuses what Confluent's registry refuses, and CEL that no client could parse.
    ///
    /// - Parameter expressions: Whether to check the syntax of CEL. Rules that are imported from another registry may
    ///   have mistakes.
    public func check(expressions: Bool = true, budget: WorkBudget = WorkBudget()) throws(ParseError) {
        if let enableAt, !Self.environments.contains(enableAt) {
            throw ParseError("'enableAt' must be one of \(Self.environments.joined(separator: ", ")).")
        }
        var names: Set<String> = []
        for rule in rules {
            try rule.checkName()
            guard names.insert(rule.name).inserted else { throw ParseError("Two rules are named '\(rule.name)'.") }
            guard !rule.type.isEmpty else { throw rule.fault("The type is missing.") }
            let hasTwoActions = [rule.onSuccess, rule.onFailure].contains { $0?.contains(",") == true }
            guard !hasTwoActions || rule.mode == .writeRead || rule.mode == .upDown else {
                throw rule.fault("Only the modes WRITEREAD and UPDOWN take two actions.")
            }
            if expressions, rule.isCEL { _ = try RuleExpression(rule, budget) }
        }
        if let rule = migrationRules.first(where: { !$0.mode.isMigration }) {
            throw rule.fault("The mode of a migration rule must be UPGRADE, DOWNGRADE or UPDOWN.")
        }
        if let rule = (domainRules + encodingRules).first(where: \.mode.isMigration) {
            throw rule.fault("The mode of a domain or encoding rule must be WRITE, READ or WRITEREAD.")
        }
    }

    private static let environments = ["ALL", "CLIENT", "GATEWAY", "SERVER", "NONE"]
}

extension Rule {
    private static let nameLengthMax = 256

    func fault(_ message: String) -> ParseError { ParseError(message, at: "rule '\(name)'") }

    fileprivate func checkName() throws(ParseError) {
        guard let first = name.unicodeScalars.first else { throw ParseError("A rule has no name.") }
        guard name.utf16.count <= Self.nameLengthMax else {
            throw ParseError("The name of a rule is longer than \(Self.nameLengthMax) characters.")
        }
        func isInitial(_ character: Unicode.Scalar) -> Bool { character.properties.isAlphabetic || character == "_" }
        guard isInitial(first),
            name.unicodeScalars.allSatisfy({ isInitial($0) || $0 == "-" || $0.properties.numericType == .decimal })
        else { throw fault("A name must begin with a letter or '_' and hold only letters, digits, '_' and '-'.") }
    }
}

extension Rule.Mode {
    fileprivate var isMigration: Bool { self == .upgrade || self == .downgrade || self == .upDown }
}
