// SPDX-License-Identifier: Apache-2.0

import AlertsCommands
package import ArgumentParser
import BuildStamp
import CommandLineTool
import CommunityCommands
import ConnectCommands
import EncryptionCommands
import ReviewsCommands
import SubscriptionsCommands

/// The root of all commands.
struct MyelinCommand: ParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "myelin",
            abstract: "Works with the topics, groups and schemas of a Myelin cluster, and operates it.",
            discussion: """
                EXAMPLES:
                  myelin portal login https://portal.example  Logs in as a member of a team.
                  myelin topic create orders --partitions 6   Creates a topic.
                  myelin topic list                           Lists the topics.
                  myelin topic consume orders --from -10      Prints the last ten records.
                  myelin group lag                            Shows consumer lag.
                  myelin doctor                               Finds problems and suggests fixes.

                The tool connects to the address from --cluster, --profile, MYELIN_CLUSTER, the current profile, or \
                127.0.0.1:9190. With only a portal login, it works through the portal. It also understands the \
                common spellings of rpk, kcat and Kafka's scripts. Every command takes --output json or yaml, with stable field names.

                MANUAL: the portal serves it at /docs/, and the packages install it in /usr/share/myelin/manual.

                EXIT STATUS: 0 success, 1 failed or unhealthy, 2 invalid command line, 3 plan has changes, 130 \
                interrupted.
                """,
            version: "myelin \(Build.version)",
            subcommands: named ?? [],
            groupedSubcommands: named == nil ? groups.map { CommandGroup(name: $0, subcommands: $1) } : [])
    }

    private static let groups: KeyValuePairs<String, [any ParsableCommand.Type]> = [
        "Cluster operations": CoreCommands.cluster,
        "Topics and consumer groups": CoreCommands.topics,
        "Schema registry": CoreCommands.registry,
        "Kafka Connect and subscriptions": connectCommands + subscriptionCommands,
        "Iceberg tables and SQL": CoreCommands.lake,
        "Tiered storage and disaster recovery": CoreCommands.recovery,
        "Security and compliance": CoreCommands.security + reviewCommands + encryptionCommands,
        "Multi-tenancy and self-service": CoreCommands.selfService + alertCommands,
        "GitOps": CoreCommands.gitOps,
        "Data governance": CoreCommands.governance,
        "Chargeback": CoreCommands.chargeback,
        "Data products and community":
            CoreCommands.products + CommunityCommandList.useCases + CoreCommands.patterns + CommunityCommandList.posts
            + CoreCommands.search + CommunityCommandList.adoption,
        "Other": [CompletionsCommand.self] + CoreCommands.other,
    ]

    static var commandNames: [String] { groups.flatMap(\.value).compactMap { $0.configuration.commandName } }

    /// The commands that `--help` lists.
    private static let everyday = [
        "topic", "group", "schema", "sql", "connector", "portal", "tenant", "app", "apply", "usage", "cluster",
        "doctor",
    ]

    /// While `command(for:)` or `overview` runs, the only commands that the parser knows.
    @TaskLocal private static var named: [any ParsableCommand.Type]?

    // The parser passes these on by their types, so a command that has only one of them still gets it.
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    /// The help of the tool itself, with the everyday commands or with all of them by subject.
    static func overview(listingAll: Bool, columns: Int) -> String {
        guard !listingAll else { return helpMessage(columns: columns) }
        let commands = groups.flatMap(\.value)
        let listed = everyday.compactMap { name in commands.first { $0._commandName == name } }
        return $named.withValue(listed) { helpMessage(columns: columns) }
            + "\n  See 'myelin help --all' for all commands, by subject."
    }

    /// The command that the first arguments name, if it takes the others by itself. This spares the parser the levels
    /// above, each of which it describes several times. `command(for:)` handles all other lines, and explains errors.
    static func leaf(for arguments: [String]) -> (any ParsableCommand)? {
        var (commands, rest) = (groups.flatMap(\.value), arguments[...])
        while let word = rest.popFirst(), let command = commands.first(where: { $0._commandName == word }) {
            commands = command.configuration.subcommands
            if commands.isEmpty { return try? command.parseAsRoot(Array(rest)) }
        }
        return nil
    }

    /// Like `parseAsRoot`, but the parser gets only the commands that the arguments name. It searches its whole tree
    /// several times, which for all commands takes a quarter of a short run.
    static func command(for arguments: [String]) throws -> any ParsableCommand {
        let words = Set(arguments)
        let commands = groups.flatMap(\.value)
        let named = commands.filter { !words.isDisjoint(with: [$0._commandName] + $0.configuration.aliases) }
        return try $named.withValue(named.isEmpty ? nil : named) { try parseAsRoot(arguments) }
    }
}

/// For tests that walk the tree of commands.
package let rootCommand: any ParsableCommand.Type = MyelinCommand.self
