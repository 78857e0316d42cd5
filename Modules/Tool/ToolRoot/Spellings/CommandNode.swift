// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import Foundation

/// A place in the tree of commands.
struct CommandNode {
    static var root: CommandNode { CommandNode(type: MyelinCommand.self, path: []) }

    let type: any ParsableCommand.Type
    /// Without the name of the tool.
    let path: [String]

    var name: String { path.joined(separator: " ") }
    var isGroup: Bool { !type.configuration.subcommands.isEmpty }
    /// The names and aliases of its subcommands.
    var names: [String] { type.configuration.subcommands.flatMap { [$0._commandName] + $0.configuration.aliases } }
    var defaultChild: CommandNode? { type.configuration.defaultSubcommand.flatMap { self[$0._commandName] } }
    var helpCommand: String { (["myelin"] + path + ["--help"]).joined(separator: " ") }

    subscript(word: String) -> CommandNode? {
        let child = type.configuration.subcommands.first {
            $0._commandName == word || $0.configuration.aliases.contains(word)
        }
        return child.map { CommandNode(type: $0, path: path + [$0._commandName]) }
    }

    /// What a command takes on its command line.
    struct Signature {
        /// Whether an option takes a value, by its names with their dashes.
        var options: [String: Bool] = [:]
        var takesArguments = false
    }

    /// The parser tells a command's options only in its machine-readable help.
    func signature() throws -> Signature {
        // The help of a group would describe every command below it.
        let text = isGroup ? GroupOptions._dumpHelp() : type._dumpHelp()
        let help = try JSONDecoder().decode(Help.self, from: Data(text.utf8))
        var signature = Signature()
        for argument in help.command.arguments ?? [] {
            if argument.kind == "positional" { signature.takesArguments = true }
            for name in argument.names ?? [] {
                signature.options[(name.kind == "long" ? "--" : "-") + name.name] = argument.kind == "option"
            }
        }
        return signature
    }
}

/// What may stand before the name of a command.
private struct GroupOptions: ParsableArguments {
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions
}

private struct Help: Decodable {
    struct Command: Decodable { let arguments: [Argument]? }

    struct Argument: Decodable {
        let kind: String
        let names: [Name]?
    }

    struct Name: Decodable { let kind, name: String }

    let command: Command
}
