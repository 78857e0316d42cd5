// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import HTTPCalls
import Transport

/// A command that works through the portal as well as on the RPC port. `chosenPortal` is the one rule that decides.
///
/// - SeeAlso: docs/reference/cli.md
protocol PortalCapable {
    var common: CommonOptions { get }
    var team: TeamOptions { get }
    /// The options that the portal cannot honour, each with whether the user has given it.
    var nodeOptions: KeyValuePairs<String, Bool> { get }
}

/// Whether a command asks a broker, always or unless it goes through the portal.
package func canUseRPCPort(_ command: Any.Type) -> Bool {
    command is any NodeCommand.Type || command is any RegistryCommand.Type || command is any PortalCapable.Type
}

/// Sends a command through the portal.
struct TeamOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Work through this portal, with your permissions and masks. It is the default if you have only a portal login.",
            valueName: "url"))
    var portal: String?

    @Option(help: ArgumentHelp("Work through the portal, in this cluster. Default: its first.", valueName: "name"))
    var environment: String?
}

extension PortalCapable {
    var nodeOptions: KeyValuePairs<String, Bool> { [:] }

    /// The portal that the command goes through; nil for the RPC port.
    ///
    /// A cluster that the user has named is never exchanged for the portal, even if it is down.
    /// - Parameter registry: The options of a command that could also ask a registry of its own.
    func chosenPortal(registry: RegistryOptions? = nil, in context: CommandEnvironment) throws -> TeamSession? {
        let connection = common.connection
        if team.portal == nil, team.environment == nil {
            guard registry?.address(connection, in: context) == nil, connection.hasOnlyPortalLogin(in: context) else {
                return nil
            }
            guard connection.reachesOnlyPortal(in: context) else {
                if let portal = connection.portalOfLogin(in: context) { context.warnOfLocalNode(inPlaceOf: portal) }
                return nil
            }
        }
        let login = connection.loginOptions
        try Self.refuse([
            "--cluster": connection.cluster != nil, "--login": login.login != nil,
            "--certificate": login.certificate != nil, "--registry": registry?.isGiven == true,
        ])
        try Self.refuse(nodeOptions)
        var options = try PortalOptions.parse([])
        options.portal = team.portal
        return TeamSession(portal: try options.session(connection, in: context), options: team, connection: connection)
    }

    private static func refuse(_ options: KeyValuePairs<String, Bool>) throws {
        guard let option = options.first(where: \.value)?.key else { return }
        throw Failure.notThroughPortal(option, advice: ["Leave it out if you can do without it."])
    }
}

extension ConnectionOptions {
    /// The portal of the user's login; nil if there is no token.
    func portalOfLogin(in context: CommandEnvironment) -> String? {
        let profile = chosenProfile(in: context)
        guard context.variable("MYELIN_TOKEN") ?? context.variable("MYELIN_TOKEN_FILE") ?? profile?.token != nil else {
            return nil
        }
        return (self.profile == nil ? context.variable("MYELIN_PORTAL") : nil) ?? profile?.portal
            ?? PortalSession.builtIn
    }

    /// Whether the user has a token for a portal, and has named neither a cluster nor credentials for one.
    func hasOnlyPortalLogin(in context: CommandEnvironment) -> Bool {
        let login = loginOptions.given.completed(by: Login(environment: context.environment))
        guard context.address == nil, cluster == nil, login.user == nil, login.certificate == nil,
            profile != nil || context.variable("MYELIN_CLUSTER") == nil,
            // A file that cannot be read, or a profile that it lacks, may name a cluster.
            let file = try? ProfileFile.load(from: context.profilePath)
        else { return false }
        if let name = profile ?? file.current, file[name]?.namesCluster != false { return false }
        return portalOfLogin(in: context) != nil
    }

    /// Whether the user has only a portal login, and does not mean the node at the default address.
    ///
    /// A profile has decided that at its login, so a node that starts later does not redirect its commands.
    func reachesOnlyPortal(in context: CommandEnvironment) -> Bool {
        guard hasOnlyPortalLogin(in: context) else { return false }
        return chosenProfile(in: context) != nil || !context.isLocalNodeListening()
    }

    private func chosenProfile(in context: CommandEnvironment) -> Profile? {
        guard let file = try? ProfileFile.load(from: context.profilePath) else { return nil }
        return (profile ?? file.current).flatMap { file[$0] }
    }
}

extension CommandEnvironment {
    /// Warns unless the portal is local too, and therefore most likely belongs to that node.
    func warnOfLocalNode(inPlaceOf portal: String) {
        guard HTTPLocation(portal)?.server.isLoopback == false else { return }
        console.tell(
            "commands on topics, groups and schemas use the node at \(NodeAddress.builtIn), not the portal",
            advice: ["To use the portal, add --portal \(portal.quoted)"])
    }
}

extension Failure {
    static let rpcPortAdvice = "Name a broker with --cluster HOST:PORT, or ask your platform's operators."

    static let needsRPCPort = Failure(
        "this command needs the RPC port of a broker, and you have only a portal login", advice: [rpcPortAdvice])

    /// - Parameter what: An option, or a use of the command.
    package static func notThroughPortal(_ what: String, advice: [String] = []) -> Failure {
        .usage(
            "\(what) does not work through the portal",
            advice: advice + ["It needs the RPC port of a broker, with --cluster HOST:PORT in place of the portal."])
    }
}
