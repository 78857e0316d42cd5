// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

extension ReplicationVia: ExpressibleByArgument {}

struct TopicReplication: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "replication", abstract: "Shows or changes how a topic of the portal replicates between zones.",
        discussion: """
            Replication through the object store avoids cross-zone traffic, but every write waits for the store. The \
            command prints the settings that producers need for that.

            EXAMPLES:
              myelin topic replication payments.orders
              myelin topic replication payments.orders --via store --dry-run
              myelin topic replication payments.orders --via network
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(help: ArgumentHelp("The new path of the records. Without it nothing changes.", valueName: "path"))
    var via: ReplicationVia?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let details = try await portal.call(topic.call(TopicEndpoints.topic))
        guard let live = details.live else { throw Failure("the cluster of \(topic.name) does not answer now") }
        var report = PathReport(name: topic.name, via: ReplicationVia(settings: live.settings))
        if let via, via != report.via {
            try await change(to: via, at: portal, in: context)
            report.via = via
            report.outcome = confirmation.validateOnly ? .checked : .changed
        }
        try context.show(report, as: common.output)
    }

    private func change(to via: ReplicationVia, at portal: PortalSession, in context: CommandEnvironment) async throws {
        let body = TopicChange(settings: [ReplicationVia.settingName: SettingText(via.settingValue)])
        let check = try await portal.call(topic.call(TopicEndpoints.checkEdit, body: body))
        if let violation = check.violations.first {
            throw Failure("\(topic.name) cannot be changed: '\(violation.field)' \(violation.rule)")
        }
        guard !confirmation.validateOnly else { return }
        try context.confirm(
            ["This replicates \(topic.name) through the store.".printable, ReplicationVia.storeCaution], "Continue?",
            unless: confirmation.yes || via == .network)
        try await portal.perform(topic.call(TopicEndpoints.editTopic, body: body))
    }
}

private struct PathReport: Report {
    enum Outcome: String {
        case unchanged = "replicates"
        case checked = "would replicate"
        case changed = "now replicates"
    }

    let name: String
    var via: ReplicationVia
    var outcome = Outcome.unchanged

    private var tuning: ProducerTuning { .throughStore }

    var document: JSONValue {
        let settings: JSONValue = [
            "librdkafka": ClientSettings(tuning.librdkafka).document, "java": ClientSettings(tuning.java).document,
            "advice": .strings(tuning.advice),
        ]
        return [
            "name": .string(name), "via": .string(via.rawValue), "changed": .boolean(outcome == .changed),
            "producerSettings": via == .store ? settings : JSONValue.null,
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        let heading = "\(name) \(outcome.rawValue) through the \(via.rawValue)".printable
        guard via == .store else { return [heading] }
        func block(_ client: String, _ settings: [String: String]) -> [String] {
            let assignments: [String] = settings.map { "\($0.key)=\($0.value)" }
            return ["# Add these to the settings of a \(client) producer."] + assignments.sorted()
        }
        return .sections([heading], block("Java", tuning.java), block("librdkafka", tuning.librdkafka), tuning.advice)
    }
}
