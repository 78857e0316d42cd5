// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Primitives

/// A command line in the tool's own words. It is made only of a line that the parser does not take as it is.
package struct Translation {
    /// The Kafka port that the user has named in place of `--cluster`.
    package private(set) var kafkaAddress: String?
    /// Whether `--dry-run` was added, because Kafka's script changes nothing without `--execute`.
    package var isPreview: Bool { needsExecute && !isExecuted }

    private var command = CommandNode.root
    private var rest: ArraySlice<String>
    /// The options of the tool itself that stand before the command's name.
    private var leading: [String] = []
    /// Other options that stand there, which only the command can take.
    private var postponed: [String] = []
    private var names: [String] = []
    private var options: [String] = []
    /// Arguments that the parser could take for options.
    private var dashedArguments: [String] = []
    private var needsExecute = false
    private var isExecuted = false

    package var arguments: [String] {
        let literal = dashedArguments + rest.dropFirst()
        return leading + names + options + (isPreview ? ["--dry-run"] : []) + (literal.isEmpty ? [] : ["--"] + literal)
    }

    /// Whether it asks for the help of the tool itself.
    var asksForOverview: Bool {
        command.path.isEmpty && options.allSatisfy(["-h", "--help", "--all"].contains) && rest.isEmpty
    }

    /// - Throws: `Failure.usage` for an unknown command, and with the equivalent of a spelling that is not accepted.
    package init(_ words: [String]) throws {
        rest = words[...]
        while command.isGroup, try enterSubcommand() {}
        guard postponed.isEmpty || !command.isGroup else {
            throw Failure.usage("a command is missing (see: \(command.helpCommand))")
        }
        rest = (postponed + rest)[...]
        let signature = try command.signature()
        while let word = rest.first, word != "--" {
            rest.removeFirst()
            try translate(word, signature)
        }
    }

    // MARK: Commands

    /// - Returns: False if the line ends at a group.
    private mutating func enterSubcommand() throws -> Bool {
        try skipLeadingOptions()
        if let word = rest.first, !word.hasPrefix("-") {
            if word == "help", names.isEmpty {
                names.append(rest.removeFirst())
                return true
            }
            if let child = command[word] {
                names.append(rest.removeFirst())
                command = child
                return true
            }
            // The word may be an argument of the group's default command.
            guard try command.defaultChild?.signature().takesArguments == true, names.first != "help" else {
                rest.removeFirst()
                // Kafka's scripts end with .sh in its archive, and without it in most packages.
                let bare = word.hasSuffix(".sh") ? String(word.dropLast(3)) : word
                guard try enter(foreign: bare.lowercased(), typed: word) else { throw unknownCommand(word) }
                return true
            }
        }
        // Kafka's scripts and kcat name the action by a flag, anywhere on the line.
        for index in rest.prefix(while: { $0 != "--" }).indices where rest[index].hasPrefix("-") {
            let isAction = ForeignSpelling.entries(for: rest[index], in: command.name).contains { $0.scopes != nil }
            guard isAction else { continue }
            let word = rest.remove(at: index)
            return try enter(foreign: word, typed: word)
        }
        guard let child = command.defaultChild else { return false }
        command = child
        return true
    }

    /// Passes the options that say where a command goes, which may stand before its name.
    private mutating func skipLeadingOptions() throws {
        guard rest.first?.hasPrefix("-") == true else { return }
        let own = try CommandNode.root.signature().options
        while let word = rest.first {
            let (name, attached) = Self.split(word)
            guard own[name] == true || name == "--portal" || ForeignSpelling.namesKafkaPort(name) else { return }
            let words = rest.prefix(attached == nil ? 2 : 1)
            rest = rest.dropFirst(words.count)
            if own[name] == true { leading += words } else { postponed += words }
        }
    }

    /// - Returns: False if the table has no command of that name here.
    private mutating func enter(foreign word: String, typed: String) throws -> Bool {
        for entry in ForeignSpelling.entries(for: word, in: command.name) {
            switch entry.meaning {
            case .command(let text):
                let words = text.split(separator: " ").map(String.init)
                let path = words.prefix { !$0.hasPrefix("-") }
                guard let target = path.reduce(Optional(command), { $0?[$1] }) else { continue }
                command = target
                names += path
                options += words.dropFirst(path.count)
                needsExecute = needsExecute || entry.needsExecute
                return true
            case .answer(let sentence): throw Failure.usage(noCommand(typed), advice: [sentence])
            case .term(let name): throw unknownCommand(typed, meant: name)
            case .option, .flag, .argument, .kafkaPort: continue
            }
        }
        return false
    }

    private func noCommand(_ word: String) -> String {
        "there is no command '\((command.path + [word]).joined(separator: " "))'"
    }

    private func unknownCommand(_ word: String, meant: String? = nil) -> Failure {
        let nearest = meant ?? Spelling.nearest(to: word, among: command.names)
        let help = command.path.isEmpty ? "myelin help --all" : command.helpCommand
        return .usage(noCommand(word) + (nearest.map { "; did you mean '\($0)'?" } ?? "") + " (see: \(help))")
    }

    // MARK: Options

    private mutating func translate(_ word: String, _ signature: CommandNode.Signature) throws {
        let (name, attached) = Self.split(word)
        let value = attached ?? rest.first
        let entry = ForeignSpelling.entries(for: name, in: command.name).first { entry in
            guard name.hasPrefix("-"), isOffered(entry.meaning, signature) else { return false }
            guard signature.options[name] == nil || entry.overridesOwnOption else { return false }
            guard let condition = entry.condition else { return true }
            return value.map(condition) == true
        }
        guard let entry else { return try keep(word, signature) }
        needsExecute = needsExecute || entry.needsExecute
        isExecuted = isExecuted || name == "--execute"
        switch entry.meaning {
        case .flag(let text):
            guard attached == nil else { throw Failure.usage("\(name) takes no value") }
            options += text.split(separator: " ").map(String.init)
        case .option(let own):
            let value = try takeValue(of: name, attached)
            options += value.hasPrefix("-") ? ["\(own)=\(value)"] : [own, value]
        case .argument:
            let value = try takeValue(of: name, attached)
            if value.hasPrefix("-") { dashedArguments.append(value) } else { options.append(value) }
        case .kafkaPort:
            guard kafkaAddress == nil else { throw Failure.usage("name the cluster once") }
            kafkaAddress = try takeValue(of: name, attached)
        case .answer(let sentence):
            throw Failure.usage("'\(command.name)' does not take \(name) as other tools do", advice: [sentence])
        case .command, .term: try keep(word, signature)
        }
    }

    private func isOffered(_ meaning: ForeignSpelling.Meaning, _ signature: CommandNode.Signature) -> Bool {
        switch meaning {
        case .option(let text), .flag(let text):
            text.split(separator: " ").first.map { signature.options[String($0)] != nil } ?? true
        case .kafkaPort: canUseRPCPort(command.type)
        case .command, .argument, .answer, .term: true
        }
    }

    /// Passes a word on, and with an option also its value, whatever that looks like.
    private mutating func keep(_ word: String, _ signature: CommandNode.Signature) throws {
        if Self.split(word).name == "--portal", signature.options["--portal"] == nil, canUseRPCPort(command.type) {
            throw Failure.notThroughPortal("'\(command.name)'")
        }
        options.append(word)
        if signature.options[word] == true, let value = rest.popFirst() { options.append(value) }
    }

    private mutating func takeValue(of name: String, _ attached: String?) throws -> String {
        guard let value = attached ?? rest.popFirst() else { throw Failure.usage("\(name) needs a value") }
        return value
    }

    /// The parts of `--name=value`. Any other word is all name.
    private static func split(_ word: String) -> (name: String, value: String?) {
        // Users of kcat write the key's separator directly behind the option, and it may be an equals sign.
        if word.hasPrefix("-K"), word.count > 2 { return ("-K", String(word.dropFirst(2))) }
        guard word.hasPrefix("-"), let sign = word.firstIndex(of: "=") else { return (word, nil) }
        return (String(word[..<sign]), String(word[sign...].dropFirst()))
    }
}
