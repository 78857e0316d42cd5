// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
package import ArgumentParser
import HTTPCalls
import PortalAPI
import Primitives
import RegistryClient
import SchemaRegistry
import ServiceSettings
import Settings
import Transport
import WireProtocol

/// Names for shell completion.
///
/// The parser asks for them in a synchronous closure, so they are fetched before parsing starts.
package struct KnownNames: Sendable {
    @TaskLocal package static var current = KnownNames()

    var topics: [String] = []
    var groups: [String] = []
    var users: [String] = []
    var roles: [String] = []
    var policies: [String] = []
    var links: [String] = []
    var subjects: [String] = []
    var profiles: [String] = []
    var tenants: [String] = []
    var applications: [String] = []

    /// Whether these are arguments that the scripts of `myelin completions` call the tool with.
    package static func isAsked(by arguments: [String]) -> Bool { arguments.first == "---completion" }

    /// - Parameter arguments: The completion request, which ends with the words typed so far.
    package static func find(for arguments: [String], in context: CommandEnvironment) async -> KnownNames {
        var names = KnownNames()
        names.profiles = (try? ProfileFile.load(from: context.profilePath))?.profiles.map(\.name) ?? []
        var silent = context
        silent.terminal.isInteractive = false
        if !portalCommands.isDisjoint(with: arguments.prefix(2)) {
            try? await names.addPortal(of: arguments, in: silent)
        }
        if let connection = try? connection(in: arguments), connection.reachesOnlyPortal(in: silent) {
            try? await names.addTeam(connection, in: silent)
            return names
        }
        guard let address = try? connection(in: arguments).address(in: silent),
            let client = try? await address.open(deadlineMilliseconds: context.completionMilliseconds)
        else { return names }
        async let topics = try? client.topicsWithoutSizes()
        async let groups = try? client.groups()
        async let users = try? client.users()
        async let policies = try? client.policies()
        names.topics = await topics?.map(\.name) ?? []
        names.groups = await groups?.map(\.groupID) ?? []
        names.users = await users?.map(\.name) ?? []
        names.roles = await Set((users ?? []).flatMap(\.roles)).sorted()
        names.policies = await policies?.map(\.name) ?? []
        if arguments.prefix(3).contains(where: ["schema", "produce"].contains) {
            names.subjects = (try? await RegistryClient(client).subjects())?.map(\.rawValue) ?? []
        }
        if arguments.prefix(2).contains("link") {
            names.links =
                (try? await client.call(Admin.linkStatus, .with { $0.skipsProgress = true }))?.links.map(\.name) ?? []
        }
        await client.close()
        return names
    }

    /// The commands whose completions come from a portal.
    private static let portalCommands: Set = ["tenant", "app", "request", "export"]

    private mutating func addPortal(of arguments: [String], in context: CommandEnvironment) async throws {
        let portal = try Self.portal(Self.connection(in: arguments), in: context)
        tenants = try await portal.list(TenantEndpoints.tenants).map(\.name)
        for tenant in tenants {
            applications += try await portal.list(ApplicationEndpoints.applications, tenant).map(
                \.name)
        }
    }

    private mutating func addTeam(_ connection: ConnectionOptions, in context: CommandEnvironment) async throws {
        let team = TeamSession(
            portal: try Self.portal(connection, in: context), options: try TeamOptions.parse([]), connection: connection
        )
        topics = try await team.ownTopics(counted: false).map(\.name)
        groups = try await team.listGroups(states: [], types: []).groups.map(\.groupID)
    }

    private static func portal(_ connection: ConnectionOptions, in context: CommandEnvironment) throws -> PortalSession
    {
        var portal = try PortalOptions.parse([]).session(connection, in: context)
        (portal.client.milliseconds, portal.client.retries) = (context.completionMilliseconds, false)
        return portal
    }

    /// The connection and login options among the words typed so far.
    private static func connection(in arguments: [String]) throws -> ConnectionOptions {
        let words = arguments.flatMap { word in
            word.hasPrefix("--") ? word.split(separator: "=", maxSplits: 1).map { String($0) } : [word]
        }
        let given = ["--cluster", "--profile", "--login", "--ca", "--certificate"].flatMap { option in
            guard let place = words.lastIndex(of: option), place + 1 < words.count else { return [String]() }
            return [option, words[place + 1]]
        }
        return try ConnectionOptions.parse(given)
    }
}

extension CompletionKind {
    package static var topics: CompletionKind { .custom { _, _, _ in KnownNames.current.topics } }
    package static var groups: CompletionKind { .custom { _, _, _ in KnownNames.current.groups } }
    package static var users: CompletionKind { .custom { _, _, _ in KnownNames.current.users } }
    package static var roles: CompletionKind { .custom { _, _, _ in KnownNames.current.roles } }
    package static var policies: CompletionKind { .custom { _, _, _ in KnownNames.current.policies } }
    package static var links: CompletionKind { .custom { _, _, _ in KnownNames.current.links } }
    package static var subjects: CompletionKind { .custom { _, _, _ in KnownNames.current.subjects } }
    package static var tenants: CompletionKind { .custom { _, _, _ in KnownNames.current.tenants } }
    package static var applications: CompletionKind { .custom { _, _, _ in KnownNames.current.applications } }
    package static var profiles: CompletionKind { .custom { _, _, _ in KnownNames.current.profiles } }
    package static var settings: CompletionKind {
        .list(
            Set([SettingsTable.topic, .node, .group, .clientMetrics].flatMap { $0.definitions.map(\.name) }).sorted())
    }
}
