// SPDX-License-Identifier: Apache-2.0

/// A command or an option as users of other tools type it, and what the tool makes of it.
struct ForeignSpelling: Sendable {
    enum Meaning: Sendable {
        /// Stands for these commands, below the one where it is typed. They may end with options.
        case command(String)
        /// Stands for this option, and the value stays as it is.
        case option(String)
        /// Takes no value, and stands for these options.
        case flag(String)
        /// Its value is an argument of the command.
        case argument
        /// Its value is the address of a Kafka port.
        case kafkaPort
        /// Is refused with this sentence, because it would mean something else here.
        case answer(String)
        /// Is refused, and this command is suggested.
        case term(for: String)
    }

    let words: [String]
    /// The commands in which it counts, such as `topic create`. The empty text is the tool itself, and nil any command.
    let scopes: [String]?
    let meaning: Meaning
    /// The values that it applies to.
    var condition: (@Sendable (String) -> Bool)?
    /// Whether the command then only shows what it would do, unless `--execute` is given too.
    var needsExecute = false

    /// Whether it applies although the command has an option of that name.
    var overridesOwnOption: Bool { scopes != nil && condition != nil }

    /// - Parameter words: Separated by spaces.
    init(_ words: String, in scopes: [String]? = nil, _ meaning: Meaning) {
        self.words = words.split(separator: " ").map(String.init)
        self.scopes = scopes
        self.meaning = meaning
    }

    func onlyFor(_ condition: @escaping @Sendable (_ value: String) -> Bool) -> ForeignSpelling {
        var spelling = self
        spelling.condition = condition
        return spelling
    }

    var untilExecuted: ForeignSpelling {
        var spelling = self
        spelling.needsExecute = true
        return spelling
    }

    static func namesKafkaPort(_ option: String) -> Bool {
        entries(for: option, in: "").contains { if case .kafkaPort = $0.meaning { true } else { false } }
    }

    /// The entries for a word, in the order of the table.
    static func entries(for word: String, in scope: String) -> [ForeignSpelling] {
        table.filter { $0.words.contains(word) && $0.scopes?.contains(scope) ?? true }
    }
}
