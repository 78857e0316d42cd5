// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct PolicyPersonalData: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "personal-data", abstract: "Shows or sets the residency that topics of personal data need.",
        discussion: """
            The portal checks it when a topic is created or classified as personal data, and when its residency \
            changes. Only platform administrators set it.

            EXAMPLES:
              myelin policy personal-data
              myelin policy personal-data --residency 'eu-*'
              myelin policy personal-data --residency none
            """)

    @Option(
        help: ArgumentHelp(
            "The regions within which a residency has to lie; '*' for any residency, or 'none'.", valueName: "regions"))
    var residency: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let edit = residency.map { PersonalDataRuleEdit(residency: $0.lowercased() == "none" ? "" : $0) }
        let call =
            edit.map { PortalCall(ResidencyEndpoints.setPersonalDataRule, body: $0) }
            ?? PortalCall(ResidencyEndpoints.personalDataRule)
        let rule = try await portal.call(call)
        var text =
            rule.residency.map { "personal data needs a residency" + ($0 == "*" ? "" : " within \($0)") }
            ?? "personal data needs no residency"
        if rule.breakingCount > 0 {
            let rest = rule.breakingCount - rule.breaking.count
            text +=
                "; not given one yet: \(rule.breaking.joined(separator: ", "))" + (rest > 0 ? " and \(rest) more" : "")
        }
        let fields: JSONValue = [
            "residency": .optional(rule.residency), "breakingCount": .integer(rule.breakingCount),
            "breaking": .strings(rule.breaking),
        ]
        try context.show(Sentence(text, fields), as: common.output)
    }
}
