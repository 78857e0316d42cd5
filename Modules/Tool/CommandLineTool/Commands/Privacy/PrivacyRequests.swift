// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct PrivacyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "privacy", abstract: "Finds, exports or erases people in all topics at once (GDPR).",
        discussion: """
            EXAMPLES:
              myelin privacy erase --subject customer-4711 --reference PRIVACY-128 --wait
              myelin privacy report 8be21f07c3aa > certificate.txt
            """,
        subcommands: [
            PrivacyFind.self, PrivacyExport.self, PrivacyErase.self, PrivacyList.self, PrivacyShow.self,
            PrivacyReport.self, PrivacyDownload.self, PrivacyRepeat.self, PrivacyClose.self, PrivacyAudit.self,
        ])
}

/// What the three kinds of request have in common.
struct PrivacyOptions: ParsableArguments {
    @OptionGroup var people: SubjectOptions

    @Option(help: ArgumentHelp("Such as the number of a ticket. Never a name.", valueName: "text"))
    var reference: String?

    @Option(
        help: ArgumentHelp("The deadline. By default in one month.", valueName: "date"),
        transform: explained { try Moment(reading: $0) })
    var due: Moment?

    @Flag(help: "Return only once the request has finished, and fail if it is incomplete.")
    var wait = false

    /// - Parameter agree: Returns false if the request is not to be made.
    func make(
        _ kind: PrivacyRequest.Action, at portal: PortalSession, as format: OutputFormat,
        in context: CommandEnvironment,
        agree: (PrivacyWish) async throws -> Bool = { _ in true }
    ) async throws {
        let given = try people.read(in: context)
        let wish = PrivacyWish(kind: kind, subjects: given.keys, reference: reference, due: due)
        guard try await agree(wish) else { return }
        let made = try await portal.call(PortalCall(PrivacyEndpoints.open, body: wish))
        try await portal.show(privacyRequest: made.id, waiting: wait, of: given, as: format, in: context)
    }
}

struct PrivacyFind: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "find", abstract: "Finds the topics that have records of people.",
        discussion: """
            Like all these commands, it is for privacy officers and the platform's administrators.

            EXAMPLES:
              myelin privacy find --subject customer-4711 --wait
              myelin privacy find --subjects-file people.csv --column customer
            """)

    @OptionGroup var request: PrivacyOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await request.make(.find, at: portal, as: common.output, in: context)
    }
}

struct PrivacyExport: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Finds people's records, for 'privacy download' to fetch.",
        discussion: """
            EXAMPLES:
              myelin privacy export --subject customer-4711 --reference PRIVACY-127 --wait
            """)

    @OptionGroup var request: PrivacyOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await request.make(.export, at: portal, as: common.output, in: context)
    }
}

struct PrivacyErase: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "erase", abstract: "Erases people's records from all topics, permanently.",
        discussion: """
            The teams that own or use the topics are told. Without a terminal it needs --yes. It is for privacy \
            officers and the platform's administrators. A tenant's admin has 'topic erase' for the tenant's own topics.

            EXAMPLES:
              myelin privacy erase --subjects-file people.txt --reference PRIVACY-128 --yes --wait
            """)

    @OptionGroup var request: PrivacyOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await request.make(.erase, at: portal, as: common.output, in: context) { wish in
            let checked = try await portal.verbatim(PortalCall(PrivacyEndpoints.check, body: wish))
            let extent = "the records of \(checked.value.people) from all topics in all environments"
            if confirmation.validateOnly {
                try context.show(Sentence("would erase \(extent)", checked.document), as: common.output)
                return false
            }
            try context.confirm(["This erases \(extent) permanently."], "Continue?", unless: confirmation.yes)
            return true
        }
    }
}

struct PrivacyRepeat: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "repeat", abstract: "Runs an incomplete request again, for the same people.",
        discussion: """
            EXAMPLES:
              myelin privacy repeat 3f9c2a7be0d1 --wait
            """)

    @Argument(help: "The request, as 'privacy list' shows it.")
    var id: String

    @Flag(help: "Return only once the request has finished, and fail if it is incomplete.")
    var wait = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await portal.perform(PortalCall(PrivacyEndpoints.runAgain, id))
        try await portal.show(privacyRequest: id, waiting: wait, as: common.output, in: context)
    }
}

struct PrivacyClose: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "close", abstract: "Gives an open request up, and deletes the hashes of its people.",
        discussion: """
            EXAMPLES:
              myelin privacy close 3f9c2a7be0d1 --yes
            """)

    @Argument(help: "The request, as 'privacy list' shows it.")
    var id: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await PortalChange(
            verb: ("close", "closed"), object: "privacy request \(id)",
            consequences: [
                "Request \(id) ends as it is, and cannot be repeated. Erasures that it has ordered continue."
            ],
            call: PortalCall(PrivacyEndpoints.close, id), fields: ["id": .string(id)]
        ).perform(confirmation, at: portal, as: common.output, in: context)
    }
}
