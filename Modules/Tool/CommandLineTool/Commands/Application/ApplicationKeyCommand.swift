// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct ApplicationKeyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "key", abstract: "Rotates an application's key without downtime.",
        discussion: """
            Add a second key, move the application to it, then end the first.

            EXAMPLES:
              myelin app key add payments.billing --file billing.properties
              myelin app key end payments.billing 1
            """,
        subcommands: [ApplicationKeyList.self, ApplicationKeyAdd.self, ApplicationKeySet.self, ApplicationKeyEnd.self])
}

struct ApplicationKeyList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the keys of an application, the older one first.",
        discussion: """
            EXAMPLES:
              myelin app key list payments.billing
            """)

    @OptionGroup var application: ApplicationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let view = try await portal.call(application.call(ApplicationEndpoints.application))
        try context.show(KeyListReport(application: view.name, keys: view.keys), as: common.output)
    }
}

private struct KeyListReport: Report {
    let application: String
    let keys: [KeyEntry]

    var document: JSONValue {
        ["keys": .array(keys.map { ["number": .number("\($0.number)"), "issuedAt": .string($0.issuedAt.text)] })]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !keys.isEmpty else { return ["no keys; make one: myelin app key add \(application)".printable] }
        var table = Table([.text("KEY"), .text("ISSUED")])
        for key in keys { table.add([Cell("\(key.number)"), Cell(key.issuedAt.text)]) }
        return table.lines(on: terminal)
    }
}

struct ApplicationKeyAdd: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Gives an application a second key. Both work until you end one.",
        discussion: """
            EXAMPLES:
              myelin app key add payments.billing --file billing.properties
            """)

    @OptionGroup var application: ApplicationOptions
    @OptionGroup var settings: ClientSettingsOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let key = try await portal.call(application.call(ApplicationEndpoints.addKey))
        try settings.show(key, "added a key to", as: common.output, in: context)
    }
}

struct ApplicationKeyEnd: DeleteCommand {
    static let configuration = CommandConfiguration(
        commandName: "end",
        abstract: "Revokes one key of an application, and closes the connections that logged in with it.",
        discussion: """
            EXAMPLES:
              myelin app key end payments.billing 1
              myelin app key end payments.billing 1 --yes
            """)
    static let endpoint = ApplicationEndpoints.endKey
    static let lookup = ApplicationEndpoints.keyEntry
    static let verb = "revoke"

    @OptionGroup var application: ApplicationOptions

    @Argument(help: "Number of the key, as 'myelin app key list' shows it.")
    var number: Int

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(application.name, "\(number)", query: application.query) }
    var subject: String { "key \(number) of \(application.name)" }
    var loss: String { "Whatever still logs in with \(subject) is cut off." }
}
