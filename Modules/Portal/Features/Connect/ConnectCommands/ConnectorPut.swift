// SPDX-License-Identifier: Apache-2.0

public import ArgumentParser
import CommandLineTool
import ConnectModel
import PortalAPI
import Tenancy
import Text

extension ConnectorFormat: ExpressibleByArgument {}

struct ConnectorLossOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Accepts a loss that a refusal or a warning has named. Repeatable.", valueName: "loss"))
    var accept: [String] = []

    /// Refuses as the portal would, so that a dry run does too.
    func require(_ loss: ConnectorLoss) throws {
        guard !accept.contains(loss.name) else { return }
        throw Failure("the loss '\(loss.name)' is not accepted", advice: [loss.text, "Add --accept \(loss.name)"])
    }
}

struct ConnectorSettingsOptions: ParsableArguments {
    @Option(
        name: [.customShort("f"), .long],
        help: ArgumentHelp(
            "JSON or YAML with the settings, as Connect takes them; - is standard input.", valueName: "file"),
        completion: .file())
    var file: String

    @Option(help: ArgumentHelp("A setting whose value is read from a file. Repeatable.", valueName: "setting=file"))
    var secret: [String] = []

    @Option(help: "Format of the values. Default: as before, or as the topic has it.")
    var format: ConnectorFormat?

    @Option(help: "Format of the keys.")
    var keyFormat: ConnectorFormat?

    @Option(help: "Why a sink needs another tenant's topics.")
    var purpose: String?

    @Flag(help: "Ask for another tenant's topics without their masks.")
    var unmasked = false

    @OptionGroup var losses: ConnectorLossOptions

    func request(in context: CommandEnvironment) throws -> ConnectorRequest {
        let documents = try DeclaredFiles(in: context).documents(in: [file])
        guard documents.count == 1 else { throw Failure.usage("'\(file)' has to have the settings of one connector") }
        // Connect's own request to create a connector has the settings under `config`.
        let nested = try documents[0].pairs("the file").first { $0.key == "config" && $0.value.isMapping }
        var config = try (nested?.value ?? documents[0]).connectorSettings()
        for pair in secret {
            let parts = pair.split(separator: "=", maxSplits: 1).map(String.init)
            guard parts.count == 2 else { throw Failure.usage("--secret has to be SETTING=FILE") }
            config[parts[0]] = try SecretSource.file(parts[1]).read(for: parts[0], in: context)
        }
        return ConnectorRequest(
            config: config, format: format, keyFormat: keyFormat, masked: unmasked ? false : nil, purpose: purpose,
            accept: losses.accept)
    }
}

struct ConnectorPut: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "put", abstract: "Creates a connector, or replaces its settings.",
        discussion: """
            An update keeps the secrets that it leaves out, unless it could send them elsewhere.

            EXAMPLES:
              myelin connector put shop.customers -f customers.json
              myelin connector put shop.crm -f crm.yaml --secret database.password=pw.txt
            """)

    @OptionGroup var connector: ConnectorArgument
    @OptionGroup var settings: ConnectorSettingsOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = connector.call(ConnectorEndpoints.putConnector, body: try settings.request(in: context))
        try context.show(try await portal.verbatim(call), as: common.output)
    }
}

struct ConnectorValidate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "validate", abstract: "Has the worker check a connector's settings, and changes nothing.",
        discussion: """
            EXAMPLES:
              myelin connector validate shop.customers -f customers.json
              myelin connector validate shop.customers -f customers.json --output json
            """)

    @OptionGroup var connector: ConnectorArgument
    @OptionGroup var settings: ConnectorSettingsOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = connector.call(ConnectorEndpoints.validate, body: try settings.request(in: context))
        let validation = try await portal.verbatim(call)
        try context.show(validation, as: common.output)
        guard validation.errorCount > 0 else { return }
        throw Failure("the settings have \(Wording.count(Int64(validation.errorCount), "error"))")
    }
}
