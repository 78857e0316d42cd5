// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import ConnectModel
import PortalAPI
import Text

struct WorkerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "worker", abstract: "Manages the registration of a tenant's Kafka Connect worker.",
        discussion: """
            EXAMPLES:
              myelin worker show shop
              myelin worker register shop https://connect.example.com:8083
            """,
        subcommands: [WorkerShow.self, WorkerRegister.self, WorkerPrepare.self, WorkerRemove.self],
        defaultSubcommand: WorkerShow.self)
}

struct WorkerShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows a tenant's worker, and whether it answers.",
        discussion: """
            EXAMPLES:
              myelin worker show
              myelin worker show shop --output json
            """, aliases: ["describe"])
    static let endpoint = ConnectorEndpoints.worker

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(tenant.name, query: environment.query) }
}

struct WorkerRegister: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "register", abstract: "Registers a tenant's worker, or replaces its registration.",
        discussion: """
            For platform administrators. The password is kept while the address and the user stay the same.

            EXAMPLES:
              myelin worker register shop https://connect:8083
              myelin worker register shop https://connect:8083 --region eu
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "Address of the worker's REST port.")
    var url: String

    @Option(help: ArgumentHelp("User of the REST port, for HTTP Basic.", valueName: "name"))
    var restUser: String?

    @Option(
        help: ArgumentHelp("File with that user's password; - is standard input.", valueName: "file"),
        completion: .file())
    var restPasswordFile: String?

    @Option(help: ArgumentHelp("CA certificates of the REST port, in PEM.", valueName: "file"), completion: .file())
    var restCa: String?

    @Option(help: "The worker's own application, whose keys then only platform administrators get.")
    var application: String?

    @Option(help: "Where it runs. Without it, its sinks cannot read topics that have a residency.")
    var region: String?

    @Option(help: ArgumentHelp("The brokers, if the worker has other addresses for them.", valueName: "addresses"))
    var brokers: String?

    @Option(help: ArgumentHelp("The schema registry, if the worker has another address for it.", valueName: "url"))
    var registryUrl: String?

    @OptionGroup var losses: ConnectorLossOptions
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let body = WorkerRegistration(
            url: url, user: restUser, password: try restPasswordFile.map(context.readSecret),
            ca: try restCa.map { try TextFile($0, in: context).text }, application: application, region: region,
            bootstrapServers: brokers, registryUrl: registryUrl, accept: losses.accept)
        let call = PortalCall(ConnectorEndpoints.registerWorker, tenant, query: environment.query, body: body)
        try context.show(try await portal.verbatim(call), as: common.output)
    }
}

struct WorkerRemove: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Removes the registration of a worker that has no connectors.",
        discussion: """
            EXAMPLES:
              myelin worker remove shop
              myelin worker remove shop --yes
            """, aliases: ["delete"])

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let worker = try await portal.call(PortalCall(ConnectorEndpoints.worker, tenant, query: environment.query))
        let change = PortalChange(
            verb: ("remove", "removed"), object: "the worker of \(tenant)",
            consequences: ["The portal forgets \(worker.url) and its login. The worker itself keeps running."],
            call: PortalCall(ConnectorEndpoints.unregisterWorker, tenant, query: environment.query),
            fields: ["tenant": .string(tenant)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}
