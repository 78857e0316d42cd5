// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Settings
import Text
import WireProtocol

struct ConfigExplain: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "explain", abstract: "Explains a setting: its value, origin, default and meaning.",
        discussion: """
            Asks the broker for the value it uses and for everything the value was chosen from, strongest first. --offline \
            explains the setting itself, without a node.

            EXAMPLES:
              myelin config explain log.retention.hours
              myelin config explain retention.ms --topic orders
              myelin config explain min.insync.replicas --offline
            """)

    @Argument(help: "Setting.", completion: .settings)
    var key: String

    @OptionGroup var resourceOptions: ConfigResourceOptions

    @Flag(help: "Ask no node.")
    var offline = false

    @OptionGroup var common: CommonOptions

    func run(in context: CommandEnvironment) async throws {
        let meaning = try SettingMeaning(of: key, owner: resourceOptions.owner)
        // If no resource is named, only a broker setting has a value. Other settings are just explained.
        let resource = resourceOptions.resource ?? (meaning.owner == .broker ? Admin.ConfigResource() : nil)
        guard !offline, let resource else {
            let report = SettingReport(meaning: meaning, entry: nil, connection: common.connection)
            return try context.show(report, as: common.output)
        }
        try await asking(common.connection, in: context) { node in
            let entry = try await explain(resource, on: node)
            let report = SettingReport(meaning: meaning, entry: entry, connection: common.connection)
            try context.show(report, as: common.output)
        }
    }

    private func explain(_ resource: Admin.ConfigResource, on node: NodeSession) async throws -> Admin.ConfigEntry {
        var resource = resource
        if resource.type == .unspecified {
            resource = .broker(try await node.client.clusterInfo().answeringNodeID.rawValue)
        }
        do {
            return try await node.client.explainConfig(key, of: resource)
        } catch {
            throw await error.code == .notFound
                ? node.failure(error, about: resource.subject) : node.address.explained(error)
        }
    }
}

struct SettingReport: Report {
    let meaning: SettingMeaning
    /// nil when no node was asked.
    let entry: Admin.ConfigEntry?
    /// For the command that changes the setting.
    var connection: ConnectionOptions?

    func lines(on terminal: Terminal) -> [String] {
        let definition = meaning.definition
        var facts = Facts()
        facts.add("setting", Cell(definition.name, .bold))
        if let entry {
            facts.add("value", Cell(entry.shownValue))
            facts.add("origin", Cell(entry.origin.shown))
        }
        facts.add("default", Cell(definition.isSensitive ? "(hidden)" : meaning.builtIn ?? "none"))
        facts.add("type", Cell(typeText))
        facts.add("allowed", Cell("\(definition.allowed)"))
        facts.add("kind", Cell(kindText))
        if !meaning.relatives.isEmpty {
            let name = meaning.owner == .broker ? "default of" : "defaults from"
            facts.add(name, Cell(meaning.relatives.joined(separator: ", ")))
        }
        facts.add("change", Cell(connection?.repeated(in: meaning.change) ?? meaning.change))
        return facts.lines(on: terminal) + ["", definition.documentation] + synonymLines(terminal)
    }

    private var kindText: String {
        let owner = meaning.owner.rawValue
        guard meaning.owner == .broker else { return owner }
        let decider = meaning.definition.effect == .onControllers ? ", decided by the controllers" : ""
        return "\(owner), \(meaning.definition.scope.rawValue)\(decider)"
    }

    private var typeText: String {
        let unit = meaning.definition.unit.rawValue
        return unit.isEmpty || unit == "count"
            ? meaning.definition.kind.rawValue : "\(meaning.definition.kind.rawValue), \(unit)"
    }

    private func synonymLines(_ terminal: Terminal) -> [String] {
        guard let entry, entry.synonyms.count > 1 else { return [] }
        var table = Table([.text("CHOSEN FROM"), .text("VALUE"), .text("ORIGIN")])
        for synonym in entry.synonyms {
            table.add([Cell(synonym.name), Cell(synonym.value ?? "(hidden)"), Cell(synonym.origin.shown)])
        }
        return [""] + table.lines(on: terminal)
    }

    var document: JSONValue {
        let definition = meaning.definition
        return [
            "name": .string(definition.name), "value": .optional(entry?.value),
            "origin": .optional(entry.map { "\($0.origin)" }),
            "defaultValue": definition.isSensitive ? .null : .optional(meaning.builtIn),
            "type": .string(definition.kind.rawValue), "unit": .string(definition.unit.rawValue),
            "allowed": .string("\(definition.allowed)"), "appliesTo": .string(meaning.owner.rawValue),
            "scope": .string(definition.scope.rawValue), "isSensitive": .boolean(definition.isSensitive),
            "hasEffect": .boolean(definition.effect != .none), "related": .strings(meaning.relatives),
            "documentation": .string(definition.documentation),
            "synonyms": entry?.document["synonyms"] ?? .array([]),
        ]
    }
}
