// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text

struct TopicDescribe: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe", abstract: "Shows partitions, offsets, size and settings of topics.",
        discussion: """
            START and END are the first offset that can be read and the one the next record gets. RECORDS is what lies \
            between them: more than there are records where transactions or compaction have left gaps. Of the settings only \
            those are shown that somebody set; --all shows every one with where its value comes from.

            EXAMPLES:
              myelin topic describe orders
              myelin topic describe orders --all
              myelin topic describe orders --output json | jq '.topics[0].partitions'
            """, aliases: ["show"])

    @Argument(help: "Topics.", completion: .topics)
    var names: [String]

    @Flag(help: "Every setting, not only those that were set.")
    var all = false

    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> { ["--all": all] }

    func validate() throws {
        if names.isEmpty { throw ValidationError("Name at least one topic") }
    }

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let topics = try await cluster.describeTopics(names)
        let report = TopicDescriptionReport(topics: topics, showsAllConfigs: all)
        try await cluster.show(topics, report, as: common.output, in: context) { .topic($0.name) }
    }
}

struct TopicDescriptionReport: Report {
    let topics: [Admin.TopicDescription]
    let showsAllConfigs: Bool

    var document: JSONValue { ["topics": .array(topics.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        var lines: [String] = []
        for topic in topics.succeeded {
            if !lines.isEmpty { lines.append("") }
            lines += facts(topic).lines(on: terminal)
            lines.append("")
            lines += PartitionTable(partitions: topic.partitions, showsTopic: false).lines(on: terminal)
            lines += configLines(topic, terminal)
        }
        return lines
    }

    private func facts(_ topic: Admin.TopicDescription) -> Facts {
        let records = topic.partitions.reduce(0) { $0 + $1.highWatermark.distance(from: $1.logStartOffset) }
        var facts = Facts()
        facts.add("topic", Cell(topic.name, .bold))
        facts.add("id", "\(topic.topicID)")
        if topic.isInternal { facts.add("internal", "yes") }
        facts.add("partitions", "\(topic.partitions.count)")
        facts.add("replication factor", "\(topic.replicationFactor)")
        let isCounted = topic.partitions.failed.isEmpty
        let byteCount = topic.partitions.reduce(0) { $0 + $1.byteCount }
        facts.add("records", Cell(isCounted ? Wording.grouped(records) : "-"))
        facts.add(topic.tier == nil ? "size" : "local size", Cell(isCounted ? Wording.bytes(byteCount) : "-"))
        if let tier = topic.tier {
            facts.add(
                "in object store",
                Cell("\(Wording.count(tier.recordCount, "record")), \(Wording.bytes(tier.byteCount))"))
        }
        if let summary = Admin.TopicProtection(of: topic)?.summary { facts.add("protection", Cell(summary)) }
        if let mirror = topic.mirror { facts.add("mirror", Cell(mirror.explanation)) }
        for copy in topic.copies {
            facts.add("copy in", copy.problem.isEmpty ? Cell(copy.place) : Cell("\(copy.place), stopped", .warning))
        }
        return facts
    }

    private func configLines(_ topic: Admin.TopicDescription, _ terminal: Terminal) -> [String] {
        let entries = topic.configs.filter { showsAllConfigs || $0.origin != .defaultValue }
        guard !entries.isEmpty else { return [] }
        return [""] + ConfigTable(entries: entries).lines(on: terminal)
    }
}

/// Settings with value and origin.
struct ConfigTable {
    let entries: [Admin.ConfigEntry]

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("SETTING"), .text("VALUE"), .text("ORIGIN")])
        for entry in entries {
            table.add([
                Cell(entry.name), Cell(entry.shownValue),
                Cell(entry.origin.shown, entry.origin == .defaultValue ? .dim : .plain),
            ])
        }
        return table.lines(on: terminal)
    }
}

extension Admin.ConfigEntry {
    var shownValue: String { isSensitive ? "(hidden)" : value ?? "-" }

    var document: JSONValue {
        [
            "name": .string(name), "value": .optional(value), "origin": .string("\(origin)"),
            "defaultValue": .optional(defaultValue), "isSensitive": .boolean(isSensitive),
            "isReadOnly": .boolean(isReadOnly), "type": .string(type), "documentation": .string(documentation),
            "validValues": .strings(validValues),
            "synonyms": .fields(of: synonyms),
        ]
    }
}

extension Admin.ConfigOrigin {
    /// For people; documents have the name of the case.
    var shown: String {
        switch self {
        case .unspecified: "unknown"
        case .topic: "topic"
        case .broker: "set for this broker"
        case .brokerDefault: "set for all brokers"
        case .clientMetrics: "the subscription"
        case .staticBroker: "broker, at start"
        case .defaultValue: "default"
        case .group: "group"
        case .commandLine: "command line"
        case .environment: "environment"
        case .file: "file"
        }
    }
}

extension Admin.TopicDescription {
    fileprivate var document: JSONValue {
        let tier = tier.map {
            ["byteCount": .integer($0.byteCount), "recordCount": .integer($0.recordCount)] as JSONValue
        }
        return [
            "name": .string(name), "topicId": .topicID(topicID), "isInternal": .boolean(isInternal),
            "replicationFactor": .integer(replicationFactor), "partitions": .array(partitions.map(\.document)),
            "configs": .array(configs.map(\.document)), "tier": tier ?? .null,
            "mirror": mirror.map { .object($0.definition) } ?? .null, "copies": .array(copies.map(\.document)),
            "protection": Admin.TopicProtection(of: self)?.document ?? .null, "error": .error(error),
        ]
    }
}
