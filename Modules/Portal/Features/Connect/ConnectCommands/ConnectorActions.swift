// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import ConnectModel
import PortalAPI
import Tenancy
import Text

struct ConnectorPause: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "pause", abstract: "Pauses a connector, which keeps its connections.",
        discussion: """
            EXAMPLES:
              myelin connector pause shop.customers
              myelin connector pause shop.customers --environment test
            """)

    @OptionGroup var connector: ConnectorArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await connector.perform(.pause, at: portal, as: common.output, in: context)
    }
}

struct ConnectorResume: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume", abstract: "Resumes a paused or stopped connector.",
        discussion: """
            EXAMPLES:
              myelin connector resume shop.customers
              myelin connector resume shop.customers --environment test
            """)

    @OptionGroup var connector: ConnectorArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await connector.perform(.resume, at: portal, as: common.output, in: context)
    }
}

struct ConnectorStop: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "stop", abstract: "Stops a connector, and closes its connections.",
        discussion: """
            EXAMPLES:
              myelin connector stop shop.customers
              myelin connector stop shop.customers --environment test
            """)

    @OptionGroup var connector: ConnectorArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await connector.perform(.stop, at: portal, as: common.output, in: context)
    }
}

struct ConnectorRestart: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "restart", abstract: "Restarts a connector and its tasks.",
        discussion: """
            EXAMPLES:
              myelin connector restart shop.customers
              myelin connector restart shop.customers --environment test
            """)

    @OptionGroup var connector: ConnectorArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await connector.perform(.restart, at: portal, as: common.output, in: context)
    }
}

struct ConnectorReset: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset", abstract: "Deletes a connector's offsets, so that it starts from the beginning.",
        discussion: """
            EXAMPLES:
              myelin connector reset shop.customers --accept unread-changes
              myelin connector reset reports.orders --yes
            """)

    @OptionGroup var connector: ConnectorArgument
    @OptionGroup var losses: ConnectorLossOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let found = try await portal.call(connector.call(ConnectorEndpoints.connector))
        let loss = found.type == .source ? ConnectorLoss.unreadChanges : nil
        if let loss { try losses.require(loss) }
        let change = PortalChange(
            verb: ("reset", "reset"), object: "the offsets of connector \(connector.name)",
            consequences: ["Connector \(connector.name) starts from the beginning, and delivers its records again."],
            call: connector.call(ConnectorEndpoints.resetOffsets).adding(ConnectorLoss.field, loss?.name),
            fields: ["connector": .string("\(connector.name)")])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct ConnectorDelete: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes a connector with its key and access. Its topics stay.",
        discussion: """
            EXAMPLES:
              myelin connector delete shop.customers
              myelin connector delete shop.customers --force --yes
            """, aliases: ["remove"])

    @OptionGroup var connector: ConnectorArgument

    @Flag(help: "Delete it even if the worker does not answer. Its secrets then stay on the worker.")
    var force = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let found = try await portal.call(connector.call(ConnectorEndpoints.connector))
        let slot = ConnectorStatus.slot(in: found.config ?? [:]).map {
            "PostgreSQL keeps its write-ahead log until you drop the replication slot '\($0)'."
        }
        let change = PortalChange(
            verb: ("delete", "deleted"), object: "connector \(connector.name)",
            consequences: ["Connector \(connector.name) stops, and loses its key and its access."],
            call: connector.call(ConnectorEndpoints.deleteConnector).adding("force", force ? "true" : nil),
            fields: ["connector": .string("\(connector.name)")])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
        if let slot { context.console.tell(slot) }
    }
}

extension ConnectorArgument {
    /// Connect acts after it has answered, so the state in the answer may still be the former one.
    fileprivate func perform(
        _ action: ConnectorAction, at portal: PortalSession, as format: OutputFormat, in context: CommandEnvironment
    ) async throws {
        let answer = try await portal.verbatim(call(ConnectorEndpoints.endpoint(for: action)))
        try context.show(
            Sentence("told the worker to \(action.rawValue) connector \(name)", answer.document), as: format)
        for warning in answer.warnings { context.console.tell(warning) }
    }
}
