// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import PortalAPI
import Primitives
import ServiceSettings
import Settings
import Text
import ToolRecords
import WireProtocol

struct TopicAlter: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "alter", abstract: "Changes settings of a topic or adds partitions.",
        discussion: """
            All changes of one call are made, or none. Partitions can only be added; records with a key that was hashed over \
            the old number stay where they are, new ones of the same key may go elsewhere. A change that destroys \
            records says how many and asks; without a terminal it needs --yes or --accept.

            EXAMPLES:
              myelin topic alter orders --set retention.ms=1d
              myelin topic alter orders --unset retention.ms
              myelin topic alter orders --append cleanup.policy=compact --dry-run
              myelin topic alter orders --partitions 12 --dry-run
            """)

    @Argument(help: "Topic.", completion: .topics)
    var name: String

    @Option(name: .shortAndLong, help: ArgumentHelp("New number of partitions, more than now.", valueName: "count"))
    var partitions: Int32?

    @OptionGroup var changes: ConfigChangeOptions

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var losses: LossOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> {
        ["--append": !changes.append.isEmpty, "--subtract": !changes.subtract.isEmpty]
    }

    private var validateOnly: Bool { confirmation.validateOnly }

    func validate() throws {
        guard changes.alterations.isEmpty, partitions == nil else { return }
        throw ValidationError("Nothing to change: give --set, --unset, --append, --subtract or --partitions")
    }

    private var summary: String {
        (changes.summaries + [partitions.map { "\($0) partitions" }].compactMap(\.self)).joined(separator: ", ")
    }

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let alteration = Admin.TopicAlteration.with {
            $0.name = name
            $0.configs = changes.alterations
            $0.partitionCount = partitions
        }
        try changes.checkUnsetNames(of: .topic, in: context)
        for (key, value) in changes.newValues.sorted(by: <) where key.hasSuffix("retention.ms") {
            if let milliseconds = DurationText.parse(value) { context.tell(key, lasts: milliseconds) }
        }
        let outcomes: [Admin.TopicOutcome]
        switch try await cluster.loss(by: alteration, isDryRun: validateOnly) {
        case .failure(let error): outcomes = [.with { ($0.name, $0.error) = (name, error) }]
        case .success(let loss):
            try await changes.confirm(loss, of: name, confirmation, losses, on: cluster, in: context)
            outcomes = try await cluster.alterTopics([alteration], accepting: loss?.name, validateOnly: validateOnly)
        }
        let report = OutcomeReport(
            outcomes: outcomes, listName: "topics",
            line: { "\(validateOnly ? "would change" : "changed") topic \($0.name): \(summary)" },
            fields: { $0.fields + [.init("changed", .boolean($0.error == nil && !validateOnly))] })
        try await cluster.show(outcomes, report, as: common.output, in: context) { .topic($0.name) }
        if let warning = ReplicationVia.warning(about: changes.newValues) {
            context.console.tell("warning: \(warning)")
        }
        context.warnOfRenamings(ifMasksAreAmong: changes.set + changes.append)
        if let node = cluster as? NodeSession, !validateOnly,
            changes.alterations.contains(where: { $0.name == Residency.settingName })
        {
            await warnOfMirrors(on: node, in: context)
        }
    }

    /// A residency binds a mirror only once its link has brought it there.
    private func warnOfMirrors(on node: NodeSession, in context: CommandEnvironment) async {
        do throws(RPCError) {
            for place in try await node.client.call(Admin.copyGraph, .with { $0.topic = name }).nodes
            where !place.problem.isEmpty {
                context.console.tell("warning: \(place.problem)")
            }
        } catch {
            context.console.tell("warning: cannot tell whether the topic's mirrors have the residency: \(error)")
        }
    }
}

/// Changes of settings; shared by topics and brokers.
struct ConfigChangeOptions: ParsableArguments {
    @Option(name: [.customShort("s"), .long], help: ArgumentHelp("Gives a setting a value.", valueName: "key=value"))
    var set: [Assignment] = []

    @Option(help: ArgumentHelp("Removes an override, so that the default applies.", valueName: "key"))
    var unset: [String] = []

    @Option(help: ArgumentHelp("Adds to a setting that is a list.", valueName: "key=value"))
    var append: [Assignment] = []

    @Option(help: ArgumentHelp("Takes from a setting that is a list.", valueName: "key=value"))
    var subtract: [Assignment] = []

    var alterations: [Admin.ConfigAlteration] {
        return set.map { alteration($0.key, .set, $0.value) } + unset.map { alteration($0, .delete, "") }
            + append.map { alteration($0.key, .append, $0.value) }
            + subtract.map { alteration($0.key, .subtract, $0.value) }
    }

    /// The values of `--set` as the cluster applies them, which is without surrounding whitespace.
    var newValues: [String: String] { Dictionary(set.map { ($0.key, $0.value.trimmingSpaces) }) { $1 } }

    /// One for each change, as it is told to people.
    var summaries: [String] {
        return set.map { "\($0.key)=\($0.value)" } + unset.map { "\($0) unset" }
            + append.map { "\($0.key) has \($0.value) too" } + subtract.map { "\($0.key) without \($0.value)" }
    }

    /// Brokers delete any name without an error, as Kafka's tools need, so the tool refuses what looks like a
    /// misspelling. Any other unknown name may be a setting of a later release.
    func checkUnsetNames(of type: Admin.ConfigResourceType, in context: CommandEnvironment) throws {
        let table: SettingsTable =
            switch type {
            case .topic: .topic
            case .group: .group
            case .clientMetrics: .clientMetrics
            case .broker, .unspecified: .node
            }
        for name in unset where table[name] == nil {
            if type == .broker, KafkaSettings.dynamicDefinition(of: name) != nil { continue }
            if let nearest = table.nearestName(to: name) {
                throw Failure("\(SettingError.unknown(name: name, nearest: nearest))")
            }
            context.console.tell("warning: this tool knows no setting '\(name)'")
        }
    }

    private func alteration(_ name: String, _ operation: Admin.ConfigOperation, _ value: String)
        -> Admin.ConfigAlteration
    { .with { ($0.name, $0.operation, $0.value) = (name, operation, value) } }
}
