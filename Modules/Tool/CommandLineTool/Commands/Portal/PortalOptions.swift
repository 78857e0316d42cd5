// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
import HTTPCalls
import PortalAPI
import Text
import TextFiles
import Transport

/// A command that asks a portal.
package protocol PortalCommand: ToolCommand {
    var common: CommonPortalOptions { get }
    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws
}

extension PortalCommand {
    package func run(in context: CommandEnvironment) async throws { try await askPortal(in: context) }

    func askPortal(in context: CommandEnvironment) async throws {
        let portal = try common.portalOptions.session(common.connection, in: context)
        defer { portal.tellUnknownWords(on: context.console) }
        warnOfIgnoredCluster(at: portal, on: context.console)
        try await run(portal, in: context)
    }

    /// Scripts pass `--cluster` to every command, so it is not refused. On the portal's own host it is no surprise.
    private func warnOfIgnoredCluster(at portal: PortalSession, on console: Console) {
        guard let cluster = common.connection.cluster else { return }
        let hosts = NodeAddress.parts(of: cluster).map { NetworkAddress(parsing: $0)?.host }
        guard !hosts.contains(HTTPLocation(portal.url)?.server.host) else { return }
        console.tell(
            "--cluster has no effect: this command asks the portal at \(portal.url)",
            advice: ["Choose with --portal, and with --environment where the command has it."])
    }
}

/// The options of a command that asks a portal and prints a result.
package struct CommonPortalOptions: ParsableArguments {
    @OptionGroup package var portalOptions: PortalOptions
    /// Selects the profile and the trusted authorities.
    @OptionGroup package var connection: ConnectionOptions
    @OptionGroup private var outputOptions: OutputOptions

    package var output: OutputFormat { outputOptions.output }

    package init() {}
}

/// Which portal is asked.
package struct PortalOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Address of the portal. Default: MYELIN_PORTAL, the profile, \(PortalSession.builtIn). The token comes from MYELIN_TOKEN, MYELIN_TOKEN_FILE or the profile.",
            valueName: "url"))
    package var portal: String?

    /// Opens a session. A flag overrides a variable, which overrides the profile, which overrides the default.
    package func session(_ connection: ConnectionOptions, in context: CommandEnvironment) throws -> PortalSession {
        let file = try ProfileFile.load(from: context.profilePath)
        let profile = (connection.profile ?? file.current).flatMap { file[$0] }
        if let name = connection.profile, profile == nil { throw file.unknown(name) }
        let named = portal ?? (connection.profile == nil ? context.variable("MYELIN_PORTAL") : nil) ?? profile?.portal
        let url = try PortalSession.address(named ?? PortalSession.builtIn)
        // Use the profile's token only for the portal that issued it.
        let own = profile?.portal == url ? profile : nil
        return try PortalSession(
            url, token: context.portalToken() ?? own?.token,
            ca: connection.loginOptions.ca ?? context.variable("MYELIN_CA") ?? own?.portalCA)
    }

    package init() {}
}

extension CommandEnvironment {
    /// Kubernetes gives a pod its token as a file.
    fileprivate func portalToken() throws -> String? {
        if let token = variable("MYELIN_TOKEN") { return token }
        guard let path = variable("MYELIN_TOKEN_FILE") else { return nil }
        let token = try TextFile(path, in: self).text.trimmingSpaces
        guard !token.isEmpty, !token.contains(where: \.isWhitespace) else {
            throw Failure("MYELIN_TOKEN_FILE names \(path), which has to hold one token and nothing else")
        }
        return token
    }
}
