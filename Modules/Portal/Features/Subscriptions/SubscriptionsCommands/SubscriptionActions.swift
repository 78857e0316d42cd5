// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import PortalAPI
import SubscriptionsModel
import Text

struct SubscriptionEditCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "edit", abstract: "Sends the next records to another URL, with the same secret.",
        discussion: """
            For another tenant's topic, the URL has to keep its host and port, which the owner has approved.

            EXAMPLES:
              myelin subscription edit shop.alerts --url https://example.com/v2/stock
              myelin subscription edit shop.alerts --region eu-west-1
            """)

    @OptionGroup var subscription: SubscriptionArgument

    @Option(help: "Where the records are posted.")
    var url: String?

    @OptionGroup var place: RegionOption
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if url == nil, place.region == nil { throw ValidationError("give --url or --region") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = subscription.call(SubscriptionEndpoints.edit, body: SubscriptionEdit(url: url, region: place.region))
        try context.show(try await portal.verbatim(call), as: common.output)
    }
}

struct SubscriptionReplaceSecret: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace-secret", abstract: "Replaces the secret of the signatures, and shows it this once.",
        discussion: """
            Requests that the receiver refuses until it has the new secret are repeated.

            EXAMPLES:
              myelin subscription replace-secret shop.alerts
              myelin subscription replace-secret shop.alerts --output json
            """)

    @OptionGroup var subscription: SubscriptionArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try context.show(
            try await portal.verbatim(subscription.call(SubscriptionEndpoints.replaceSecret)), as: common.output)
    }
}

struct SubscriptionPause: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "pause", abstract: "Pauses a subscription, which keeps its position.",
        discussion: """
            EXAMPLES:
              myelin subscription pause shop.alerts
              myelin subscription pause shop.alerts --environment test
            """)

    @OptionGroup var subscription: SubscriptionArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let answer = try await portal.verbatim(subscription.call(SubscriptionEndpoints.pause))
        try context.show(Sentence("paused subscription \(subscription.name)", answer.document), as: common.output)
    }
}

struct SubscriptionResume: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume", abstract: "Resumes a paused subscription, or lets a failing one try again now.",
        discussion: """
            EXAMPLES:
              myelin subscription resume shop.alerts
              myelin subscription resume shop.alerts --environment test
            """)

    @OptionGroup var subscription: SubscriptionArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let answer = try await portal.verbatim(subscription.call(SubscriptionEndpoints.resume))
        try context.show(Sentence("resumed subscription \(subscription.name)", answer.document), as: common.output)
    }
}

struct SubscriptionSkip: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "skip", abstract: "Gives up the record that the receiver does not take.",
        discussion: """
            'myelin subscription show' names the record. The receiver never gets it.

            EXAMPLES:
              myelin subscription skip shop.alerts 2/1742
              myelin subscription skip shop.alerts 2/1742 --environment test
            """)

    @OptionGroup var subscription: SubscriptionArgument

    @Argument(help: "The record, as PARTITION/OFFSET.")
    var record: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let answer = try await portal.verbatim(
            subscription.call(SubscriptionEndpoints.skip, body: SkippedRecord(record: record)))
        try context.show(
            Sentence("subscription \(subscription.name) skips record \(record)", answer.document), as: common.output)
    }
}

struct SubscriptionAcceptLoss: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "accept-loss", abstract: "Lets a subscription continue without the records that are gone.",
        discussion: """
            'myelin subscription show' names the loss.

            EXAMPLES:
              myelin subscription accept-loss shop.alerts records:100:3f9c2a7b
              myelin subscription accept-loss shop.alerts records:100:3f9c2a7b --environment test
            """)

    @OptionGroup var subscription: SubscriptionArgument

    @Argument(help: "Name of the loss.")
    var loss: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let answer = try await portal.verbatim(
            subscription.call(SubscriptionEndpoints.acceptLoss, body: LossAcceptance(loss: loss)))
        try context.show(
            Sentence("accepted the loss of subscription \(subscription.name)", answer.document), as: common.output)
    }
}

struct SubscriptionDelete: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes a subscription with its position and its access.",
        discussion: """
            EXAMPLES:
              myelin subscription delete shop.alerts
              myelin subscription delete shop.alerts --yes
            """, aliases: ["remove"])

    @OptionGroup var subscription: SubscriptionArgument
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let found = try await portal.call(subscription.call(SubscriptionEndpoints.show))
        let change = PortalChange(
            verb: ("delete", "deleted"), object: "subscription \(subscription.name)",
            consequences: ["\(found.server) gets no more records of \(found.topic), and the position is lost."],
            call: subscription.call(SubscriptionEndpoints.delete),
            fields: ["subscription": .string("\(subscription.name)")])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}
