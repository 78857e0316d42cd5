// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import CommunityModel
import PortalAPI
import Tenancy
import Text

struct UseCaseConfirm: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "confirm",
        abstract: "Confirms the value that somebody else has stated. For cost viewers and platform administrators.",
        discussion: """
            EXAMPLES:
              myelin use-case confirm payments.card-fraud 250000
            """)

    @Argument(help: "Its name: TENANT.NAME.")
    var name: String

    @Argument(help: "The amount a year. The portal refuses it if the use case states another.")
    var amount: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let stated = try await portal.call(PortalCall(UseCaseEndpoints.useCase, name))
        let value = UseCase.Value(stated.value?.kind ?? .make, amountPerYear: try stated.money.amount(amount))
        let useCase = try await portal.verbatim(PortalCall(UseCaseEndpoints.confirm, name, body: value))
        try context.show(Sentence("confirmed the value of \(useCase.name)", useCase.document), as: common.output)
    }
}

struct UseCaseUnconfirm: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "unconfirm", abstract: "Withdraws the confirmation of a value, which takes it out of all sums.",
        discussion: """
            EXAMPLES:
              myelin use-case unconfirm payments.card-fraud
            """)

    @Argument(help: "Its name: TENANT.NAME.")
    var name: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await PortalChange(
            verb: ("withdraw", "withdrew"), object: "the confirmation of \(name)",
            call: PortalCall(UseCaseEndpoints.unconfirm, name), fields: ["name": .string(name)]
        ).perform(confirmation, at: portal, as: common.output, in: context)
    }
}
