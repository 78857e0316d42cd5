// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import ConnectModel
import PortalAPI

struct ConnectorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "connector", abstract: "Manages a tenant's Kafka Connect sources and sinks.",
        discussion: """
            EXAMPLES:
              myelin connector list shop
              myelin connector put shop.customers -f customers.json
            """,
        subcommands: [
            ConnectorList.self, ConnectorShow.self, ConnectorPlugins.self, ConnectorValidate.self, ConnectorPut.self,
            ConnectorPause.self, ConnectorResume.self, ConnectorStop.self, ConnectorRestart.self,
            ConnectorShowOffsets.self, ConnectorReset.self, ConnectorDelete.self,
        ], defaultSubcommand: ConnectorList.self)
}

/// Which connector, and in which cluster.
struct ConnectorArgument: ParsableArguments, EndpointTarget {
    @Argument(
        help: ArgumentHelp("Name of the connector, as TENANT.NAME.", valueName: "connector"),
        transform: { text in
            guard let name = ApplicationName(text) else {
                throw ValidationError("write it with its tenant, as shop.customers")
            }
            return name
        })
    var name: ApplicationName

    @OptionGroup var environment: EnvironmentOptions

    var names: [String] { [name.tenant, name.name] }
    var query: KeyValuePairs<String, String?> { environment.query }
}

struct ConnectorList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists a tenant's connectors with their states.",
        discussion: """
            EXAMPLES:
              myelin connector list
              myelin connector list shop --output json
            """)
    static let endpoint = ConnectorEndpoints.connectors
    static let format = ListFormat<ConnectorView>("connectors", whenEmpty: "{name} has no connector")

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(tenant.name, query: environment.query) }
}

struct ConnectorShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows a connector's state, the cause of a failure, and its settings.",
        discussion: """
            EXAMPLES:
              myelin connector show shop.customers
              myelin connector show shop.customers --output json
            """, aliases: ["describe"])
    static let endpoint = ConnectorEndpoints.connector

    @OptionGroup var target: ConnectorArgument
    @OptionGroup var common: CommonPortalOptions
}

struct ConnectorPlugins: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "plugins", abstract: "Lists the plug-ins of a tenant's worker.",
        discussion: """
            EXAMPLES:
              myelin connector plugins
              myelin connector plugins shop --output json
            """)
    static let endpoint = ConnectorEndpoints.plugins
    static let format = ListFormat<ConnectorPlugin>(
        "plugins", whenEmpty: "the worker has no plug-in that teams may use")

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(tenant.name, query: environment.query) }
}

struct ConnectorShowOffsets: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "offsets", abstract: "Shows how far a connector has come.",
        discussion: """
            EXAMPLES:
              myelin connector offsets shop.customers
              myelin connector offsets shop.customers --output json
            """)
    static let endpoint = ConnectorEndpoints.offsets

    @OptionGroup var target: ConnectorArgument
    @OptionGroup var common: CommonPortalOptions
}
