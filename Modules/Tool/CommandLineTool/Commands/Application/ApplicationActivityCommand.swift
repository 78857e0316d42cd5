// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import PortalAPI
import Text
import ToolRecords

struct ApplicationActivityCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "activity", abstract: "Shows when an application was last used or refused, and its traffic.",
        discussion: """
            EXAMPLES:
              myelin app activity payments.billing
            """)

    @OptionGroup var application: ApplicationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let activity = try await portal.call(application.call(ApplicationEndpoints.activity))
        let refusal =
            activity.lastRefusal.map { "; at \($0.at.text) \($0.text)" }
            ?? (activity.areRefusalsChecked == false ? "; refusals were not checked" : "")
        let use =
            activity.lastUsedAt.map { "last used at \($0.text)" }
            ?? (refusal.isEmpty ? "never used" : "no use has succeeded")
        let traffic =
            "wrote \(activity.writtenBytes) bytes and read \(activity.readBytes) bytes in \(activity.days) days"
        try context.show(
            Sentence("\(use); \(traffic)\(refusal)".printable, try JSONValue(parsing: activity.json())),
            as: common.output)
    }
}
