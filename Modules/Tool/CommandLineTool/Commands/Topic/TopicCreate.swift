// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct TopicCreate: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Creates topics.",
        discussion: """
            Partitions and replicas come from the cluster's settings num.partitions and default.replication.factor unless \
            given. Settings of topics: myelin config list.

            EXAMPLES:
              myelin topic create orders
              myelin topic create payments --partitions 6 --set retention.ms=7d
              myelin topic create customers --set cleanup.policy=compact
              myelin topic create returns --partitions 6 --dry-run
              myelin topic create orders --if-not-exists
            """)

    @Argument(help: "Names: letters, digits, dot, underscore and hyphen, at most 249.")
    var names: [String]

    @Option(name: .shortAndLong, help: ArgumentHelp("Partitions of each topic.", valueName: "count"))
    var partitions: Int32?

    @Option(name: .shortAndLong, help: ArgumentHelp("Replicas of each partition.", valueName: "count"))
    var replicationFactor: Int16?

    @Option(
        name: [.customShort("s"), .long],
        help: ArgumentHelp("Setting that differs from the default.", valueName: "key=value"))
    var set: [Assignment] = []

    @Flag(help: "Succeed if the topic exists already.")
    var ifNotExists = false

    @Flag(name: .customLong("dry-run"), help: "Check everything, create nothing.")
    var validateOnly = false

    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> { ["--replication-factor": replicationFactor != nil] }

    func validate() throws {
        if names.isEmpty { throw ValidationError("Name at least one topic") }
        if let partitions, partitions < 1 { throw ValidationError("--partitions is \(partitions); the minimum is 1") }
        if let replicationFactor, replicationFactor < 1 {
            throw ValidationError("--replication-factor is \(replicationFactor); the minimum is 1")
        }
    }

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let topics = names.map { name in
            Admin.NewTopic.with {
                $0.name = name
                $0.partitionCount = partitions ?? 0
                $0.replicationFactor = replicationFactor ?? 0
                $0.configs = set.map(\.setting)
            }
        }
        var outcomes = try await cluster.createTopics(topics, validateOnly: validateOnly)
        let existing = outcomes.filter { ifNotExists && $0.error?.code == .alreadyExists }.map(\.name)
        for index in outcomes.indices where existing.contains(outcomes[index].name) { outcomes[index].error = nil }
        if outcomes.contains(where: { $0.error == nil }) { context.warnOfRenamings(ifMasksAreAmong: set) }
        let report = OutcomeReport(
            outcomes: outcomes, listName: "topics",
            line: { existing.contains($0.name) ? "topic \($0.name) exists already" : $0.line(created: !validateOnly) },
            fields: {
                $0.fields + [
                    .init("created", .boolean($0.error == nil && !validateOnly && !existing.contains($0.name)))
                ]
            }
        )
        try await cluster.show(outcomes, report, as: common.output, in: context) {
            // That a name is not found is no news of one that is to be made.
            $0.error?.code == .notFound ? .other("topic '\($0.name)'") : .topic($0.name)
        }
    }
}

extension Assignment {
    var setting: Admin.ConfigSetting { .with { ($0.name, $0.value) = (key, value) } }
}

extension Admin.TopicOutcome {
    fileprivate func line(created: Bool) -> String {
        // A dry run through the portal does not tell the cluster's defaults.
        guard replicationFactor >= 0 else { return "would create topic \(name)" }
        let size = "\(Wording.count(Int64(partitionCount), "partition")) and replication factor \(replicationFactor)"
        return created ? "created topic \(name) with \(size)" : "would create topic \(name) with \(size)"
    }

    var fields: [JSONMember] {
        [
            .init("name", .string(name)), .init("topicId", .topicID(topicID)),
            .init("partitionCount", partitionCount < 0 ? .null : .integer(partitionCount)),
            .init("replicationFactor", replicationFactor < 0 ? .null : .integer(replicationFactor)),
            .init("configs", .settings(configs)),
        ]
    }
}
