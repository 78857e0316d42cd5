// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import WireProtocol

struct LinkAlter: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "alter", abstract: "Changes which topics a link mirrors, and how it reaches its source.",
        discussion: """
            An existing mirror continues when its topic is no longer selected. To end it, then delete it with 'myelin \
            topic delete', or make it writable with 'myelin link promote --topics'.

            EXAMPLES:
              myelin link alter east --add-topics invoices,'audit.*'
              myelin link alter east --exclude audit.debug
              myelin link alter east --source east-4:9092,east-5:9092
              myelin link alter east --without quotas --with users
              myelin link alter east --set local.retention.ms=1h
            """)

    @Argument(help: "The link.", completion: .links)
    var name: String

    @Option(help: ArgumentHelp("Topics or patterns to select too.", valueName: "a,b"))
    var addTopics: [CommaList] = []

    @Option(help: ArgumentHelp("Topics or patterns to take from the selection.", valueName: "a,b"))
    var removeTopics: [CommaList] = []

    @Option(help: ArgumentHelp("Topics or patterns to leave out.", valueName: "a,b"))
    var exclude: [CommaList] = []

    @Option(help: ArgumentHelp("Exclusions to end.", valueName: "a,b"))
    var removeExclusions: [CommaList] = []

    @Option(help: ArgumentHelp("Other Kafka listeners of the same source.", valueName: "addresses"))
    var source: CommaList?

    @Option(help: ArgumentHelp("Another file of properties, which every broker must have.", valueName: "file"))
    var sourceConfig: BrokerPath?

    @Flag(help: "Reach the source without TLS and SASL.")
    var noSourceConfig = false

    @Option(
        help: ArgumentHelp(
            "What the link replicates from now on: settings, groups, acls, quotas, users, schemas, portal.",
            valueName: "parts"))
    var with: [CommaList] = []

    @Option(help: ArgumentHelp("What the link no longer replicates. What was copied stays.", valueName: "parts"))
    var without: [CommaList] = []

    @Option(
        help: ArgumentHelp("A topic setting that the mirrors get in place of the source's.", valueName: "key=value"))
    var set: [Assignment] = []

    @Option(help: ArgumentHelp("Takes a setting of --set back.", valueName: "key"))
    var unset: [String] = []

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var losses: LossOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if sourceConfig != nil, noSourceConfig {
            throw ValidationError("--source-config and --no-source-config contradict each other: give one of them")
        }
        let lists = addTopics + removeTopics + exclude + removeExclusions + with + without
        if lists.isEmpty, set.isEmpty, unset.isEmpty, source == nil, sourceConfig == nil, !noSourceConfig {
            throw ValidationError("Say what to change, for example --add-topics or --source")
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try losses.pass(try await lossesOfMirrors(on: node), isDryRun: validateOnly, in: context)
        let change = try await node.client.call(
            Admin.linkAlter,
            .with {
                ($0.name, $0.validateOnly) = (name, validateOnly)
                ($0.addedTopics, $0.removedTopics) = (addTopics.items, removeTopics.items)
                ($0.addedExclusions, $0.removedExclusions) = (exclude.items, removeExclusions.items)
                ($0.source, $0.propertiesPath) = (source?.items ?? [], noSourceConfig ? "" : sourceConfig?.absolute)
                ($0.addedParts, $0.removedParts) = (with.items, without.items)
                ($0.addedMirrorSettings, $0.removedMirrorSettings) = (set.map { "\($0.key)=\($0.value)" }, unset)
            })
        let report = LinkChangeReport(change: change, verb: ("change", "changed"), validateOnly: validateOnly)
        try context.show(SuggestingReport(report, node.connection), as: common.output)
    }

    /// The records that the mirrors would lose by `--set`. The change itself reports a setting that is not valid.
    private func lossesOfMirrors(on node: NodeSession) async throws -> [Admin.Flaw] {
        let alterations = set.map { setting in
            Admin.ConfigAlteration.with { ($0.name, $0.operation, $0.value) = (setting.key, .set, setting.value) }
        }
        guard alterations.contains(where: \.mayDestroyRecords) else { return [] }
        let status = try await node.client.call(
            Admin.linkStatus, .with { ($0.names, $0.skipsProgress) = ([name], true) })
        let mirrors = status.links.flatMap(\.mirrors).filter { $0.state == .mirroring }
        guard !mirrors.isEmpty else { return [] }
        return try await node.client.losses(ofAltering: mirrors.map { .topic($0.topic) }, alterations).compactMap(
            \.loss)
    }
}

struct LinkPause: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "pause", abstract: "Pauses a cluster link.",
        discussion: """
            The mirrors stay readable. Resume the link before the source deletes the records that it has not copied.

            EXAMPLES:
              myelin link pause east
            """)

    @OptionGroup var options: PauseOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await options.set(isPaused: true, on: node, as: common.output, in: context)
    }
}

struct LinkResume: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume", abstract: "Resumes a paused cluster link.",
        discussion: """
            Each mirror continues where its log ends. One that may have missed tombstones stays stopped until you accept \
            records:TOPIC, and one whose source has deleted uncopied offsets until you accept history:TOPIC.

            EXAMPLES:
              myelin link resume east
              myelin link resume east --accept records:customers
            """)

    @OptionGroup var options: PauseOptions
    @OptionGroup var losses: LossOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await options.set(isPaused: false, accepting: losses.accept, on: node, as: common.output, in: context)
    }
}

/// What `pause` and `resume` share.
struct PauseOptions: ParsableArguments {
    @Argument(help: "The link.", completion: .links)
    var name: String

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    fileprivate func set(
        isPaused: Bool, accepting losses: [String] = [], on node: NodeSession, as format: OutputFormat,
        in context: CommandEnvironment
    ) async throws {
        let change = try await node.client.call(
            Admin.linkAlter,
            .with { ($0.name, $0.isPaused, $0.accepted, $0.validateOnly) = (name, isPaused, losses, validateOnly) })
        let verb = isPaused ? ("pause", "paused") : ("resume", "resumed")
        let report = LinkChangeReport(change: change, verb: verb, validateOnly: validateOnly)
        try context.show(SuggestingReport(report, node.connection), as: format)
    }
}
