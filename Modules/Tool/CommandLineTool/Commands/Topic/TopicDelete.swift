// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text

struct TopicDelete: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes topics with all their records.",
        discussion: """
            Says what will be lost and asks; without a terminal it needs --yes. A tiered topic is uploaded \
            first, and can be brought back for a time: see 'myelin topic restore'. A topic that has an Iceberg \
            table is refused: see 'myelin table delete'.

            EXAMPLES:
              myelin topic delete orders --dry-run
              myelin topic delete orders
              myelin topic delete orders customers --yes
            """, aliases: ["remove"])

    @Argument(help: "Topics. No patterns: every one has to be named.", completion: .topics)
    var names: [String]

    @Flag(help: "Deletes a tiered topic without the upload. The records that the object store lacks are lost.")
    var skipUpload = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> { ["--skip-upload": skipUpload] }

    func validate() throws {
        if names.isEmpty { throw ValidationError("Name at least one topic") }
    }

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let topics = try await cluster.summarizeTopics(names)
        for topic in topics { try await cluster.check(topic, about: .topic(topic.name)) }
        if !confirmation.validateOnly {
            let losses = topics.map(\.loss)
            let ways = topics.compactMap { $0.wayBack(isUploaded: !skipUpload) }
            let outlook = ways.isEmpty ? "It cannot be undone." : ways.joined(separator: " ") + " Nothing else can."
            try context.confirm(
                ["This deletes \(losses.joined(separator: ", ")) from \(cluster.place). \(outlook)"],
                topics.count == 1 ? "Delete the topic?" : "Delete the \(topics.count) topics?", unless: confirmation.yes
            )
        }
        let outcomes = try await cluster.deleteTopics(
            names, validateOnly: confirmation.validateOnly, skipsUpload: skipUpload)
        let losses = Dictionary(topics.map { ($0.name, $0.loss) }, uniquingKeysWith: { first, _ in first })
        let report = OutcomeReport(
            outcomes: outcomes, listName: "topics",
            line: { "\(confirmation.validateOnly ? "would delete" : "deleted") \(losses[$0.name] ?? $0.name)" },
            fields: { $0.fields + [.init("deleted", .boolean($0.error == nil && !confirmation.validateOnly))] })
        try await cluster.show(outcomes, report, as: common.output, in: context) { .topic($0.name) }
        if common.output == .table {
            for way in topics.compactMap({ $0.wayBack(isUploaded: !skipUpload) }) { context.console.note(way) }
        }
    }
}

extension Admin.TopicSummary {
    /// `topic orders with 6 partitions, 1,200 records and 3.4 MiB`.
    fileprivate var loss: String {
        let topic = "topic \(name) with \(Wording.count(Int64(partitionCount), "partition"))"
        guard isCounted else { return topic + " and all their records" }
        return topic
            + ", \(Wording.count(recordCount, "record")) and \(Wording.bytes(byteCount))\(tier == nil ? "" : " on the brokers")"
    }

    /// What a restore could bring back; nil if the topic is not tiered, or its objects go at once.
    fileprivate func wayBack(isUploaded: Bool) -> String? {
        guard let tier, tier.restorableMilliseconds > 0 else { return nil }
        return
            "For \(Wording.compactDuration(milliseconds: tier.restorableMilliseconds)), 'myelin topic restore \(name)' can "
            + (isUploaded
                ? "bring back its records from the object store."
                : "bring back the \(Wording.count(tier.recordCount, "record")) in the object store.")
    }
}
