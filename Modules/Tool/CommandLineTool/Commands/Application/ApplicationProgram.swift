// SPDX-License-Identifier: Apache-2.0

public import ArgumentParser
import PortalAPI
public import Tenancy
import Text

extension Program: ExpressibleByArgument {
    public init?(argument: String) { self.init(rawValue: argument.lowercased()) }
}

struct ApplicationSet: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Says which program an application is.",
        discussion: """
            It gets the names that the program needs, and loses those that only the other one needed. Its keys stay.

            EXAMPLES:
              myelin app set payments.totals --program quix-streams
            """)

    @OptionGroup var application: ApplicationOptions

    @Option(help: "What the application is.")
    var program: Program

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let name = application.name
        try await portal.perform(
            PortalCall(
                ApplicationEndpoints.changeApplication, name, query: application.environment.query,
                body: ApplicationChange(program: program)))
        try context.show(
            Sentence(
                "\(name) is \(program.rawValue) now; see its settings: myelin app settings \(name)",
                ["name": .string(name), "program": .string(program.rawValue)]), as: common.output)
    }
}

struct ApplicationSettings: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "settings", abstract: "Gives out the settings of an application, without its password.",
        discussion: """
            Put the password of a key where the settings say PASSWORD.

            EXAMPLES:
              myelin app settings payments.cdc --file worker.properties
            """)

    @OptionGroup var application: ApplicationOptions

    @Option(
        help: ArgumentHelp(
            "The identity to log in with. Default: the key, or else the newest identity.", valueName: "number"))
    var identity: Int?

    @OptionGroup var settings: ClientSettingsOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = application.call(ApplicationEndpoints.applicationSettings)
        var key = try await portal.call(call.adding("identity", identity.map(String.init)))
        key.clientConfig = key.clientConfig.withPasswordPlaceholder
        try settings.show(
            key, key.identity == nil ? "left out the password of" : "wrote the settings of", as: common.output,
            in: context)
    }
}
