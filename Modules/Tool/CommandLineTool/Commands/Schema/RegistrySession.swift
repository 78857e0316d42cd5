// SPDX-License-Identifier: Apache-2.0

import AdminClient
import ArgumentParser
import Foundation
import HTTPCalls
import Primitives
import RegistryClient
import SchemaRegistry
import Text
import Transport

/// A command that asks a schema registry.
protocol RegistryCommand: ToolCommand {
    var registryOptions: RegistryOptions { get }
    var common: CommonOptions { get }
    func run(_ registry: RegistrySession, in context: CommandEnvironment) async throws
}

extension RegistryCommand {
    func run(in context: CommandEnvironment) async throws {
        try await registryOptions.asking(common.connection, in: context) { try await run($0, in: context) }
    }
}

/// A schema command that also works through the portal.
protocol TeamRegistryCommand: ToolCommand, PortalCapable {
    var registryOptions: RegistryOptions { get }
}

extension TeamRegistryCommand {
    /// Opens a session for the time of `body`, and explains what goes wrong in it.
    func askRegistry(in context: CommandEnvironment, _ body: (RegistrySession) async throws -> Void) async throws {
        guard let portal = try chosenPortal(registry: registryOptions, in: context) else {
            return try await registryOptions.asking(common.connection, in: context, body)
        }
        let registry = RegistrySession(portal)
        try await portal.explainingFailures(on: context.console) {
            do { try await body(registry) } catch { throw registry.explained(error) }
        }
    }
}

extension RegistryCommand where Self: TeamRegistryCommand {
    func run(in context: CommandEnvironment) async throws {
        try await askRegistry(in: context) { try await run($0, in: context) }
    }
}

/// Which registry is asked in place of the cluster's own.
struct RegistryOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Address of a schema registry. Default: MYELIN_REGISTRY, the cluster's own. A token comes from MYELIN_REGISTRY_TOKEN.",
            valueName: "url"))
    var registry: String?

    @Option(
        help: ArgumentHelp(
            "User of that registry. Default: MYELIN_REGISTRY_USER. The password comes from MYELIN_REGISTRY_PASSWORD, or is asked for.",
            valueName: "user"))
    var registryUser: String?

    @Option(
        help: ArgumentHelp(
            "PEM file of the CAs to trust for that registry. Default: MYELIN_REGISTRY_CA, those of the system.",
            valueName: "file"), completion: .file())
    var registryCa: String?

    /// Opens a session for the time of `body`, and explains what goes wrong in it.
    func asking(
        _ connection: ConnectionOptions, in context: CommandEnvironment, _ body: (RegistrySession) async throws -> Void
    ) async throws {
        func run(_ session: RegistrySession) async throws {
            do { try await body(session) } catch { throw session.explained(error) }
        }
        if let session = try namedSession(connection, in: context) { return try await run(session) }
        try await CommandLineTool.asking(connection, in: context) { try await run(RegistrySession($0)) }
    }

    /// For a command that asks the cluster anyway.
    func session(_ node: NodeSession, in context: CommandEnvironment) throws -> RegistrySession {
        try namedSession(node.connection, in: context) ?? RegistrySession(node)
    }

    var isGiven: Bool { (registry ?? registryUser ?? registryCa) != nil }

    /// A cluster on the command line comes before a registry in a variable.
    func address(_ connection: ConnectionOptions, in context: CommandEnvironment) -> String? {
        registry ?? ((connection.cluster ?? connection.profile) == nil ? context.variable("MYELIN_REGISTRY") : nil)
    }

    private func namedSession(_ connection: ConnectionOptions, in context: CommandEnvironment) throws
        -> RegistrySession?
    {
        guard let url = address(connection, in: context) else {
            guard registryUser == nil, registryCa == nil else {
                throw Failure.usage(
                    "--registry-user and --registry-ca need --registry; the cluster takes --login and --ca")
            }
            return nil
        }
        return try RegistrySession(url, as: .registry, user: registryUser, ca: registryCa, in: context)
    }
}

/// A client of a registry, and how it was found.
struct RegistrySession: Sendable {
    /// Each has its own options and variables, so that no registry gets the credentials of another.
    enum Role: String {
        case registry
        /// What `schema import` reads.
        case source

        func variable(_ name: String) -> String { "MYELIN_\(rawValue.uppercased())_\(name)" }
    }

    let client: RegistryClient
    /// nil for the cluster's own registry.
    let url: String?
    /// Set if the requests go through the portal.
    private(set) var portal: PortalRegistry?
    private let role: Role

    init(_ node: NodeSession) { (client, url, role) = (RegistryClient(node.client), nil, .registry) }

    init(_ portal: TeamSession) {
        let registry = PortalRegistry(session: portal)
        (client, url, role) = (RegistryClient(send: registry.answer), nil, .registry)
        self.portal = registry
    }

    /// May ask for a password.
    init(_ url: String, as role: Role, user: String?, ca: String?, in context: CommandEnvironment) throws {
        func variable(_ name: String) -> String? {
            context.environment[role.variable(name)].flatMap { $0.isEmpty ? nil : $0 }
        }
        guard !url.contains("@") else {
            throw Failure.usage(
                "the address of a registry takes no user and no password",
                advice: ["Use --\(role)-user and \(role.variable("PASSWORD"))."])
        }
        guard let location = HTTPLocation(url), !url.contains("?") else {
            throw Failure.usage("'\(url)' is not a valid address of a registry", advice: ["Write http://HOST:8081."])
        }
        var authorization = variable("TOKEN").map { "Bearer \($0.trimmingCharacters(in: .whitespacesAndNewlines))" }
        if let user = user ?? variable("USER") {
            let password =
                try variable("PASSWORD") ?? variable("PASSWORD_FILE").map(context.readSecret)
                ?? context.askSecret("Password of \(user) at \(url)")
            guard let password else {
                throw Failure.usage(
                    "there is no password for \(user), and no terminal to ask for one",
                    advice: ["Set \(role.variable("PASSWORD")) or \(role.variable("PASSWORD_FILE"))."])
            }
            authorization = "Basic \(Base64.encode("\(user):\(password)".utf8))"
        }
        let tls = try Login(ca: ca ?? variable("CA")).tls()
        (client, self.url, self.role) = (RegistryClient(location, authorization: authorization, tls: tls), url, role)
    }

    /// A command that the tool suggests, with the registry that was asked.
    func command(_ words: String) -> String {
        "myelin schema \(words)" + (url.map { " --registry \($0.quoted)" } ?? "")
    }

    /// A `Failure` for an error of the registry or of the way to it; any other error as it is.
    func explained(_ error: any Error) -> any Error {
        switch (error, url) {
        case (let refusal as RegistryRefusal, let url?) where refusal.status == 401:
            Failure(
                "the registry at \(url) needs a valid login: \(refusal.message)",
                advice: ["Use --\(role)-user and \(role.variable("PASSWORD")), or \(role.variable("TOKEN"))."])
        case (let refusal as RegistryRefusal, _): Failure("\(refusal.message) (error \(refusal.code))")
        case (let flaw as ParseError, _): Failure("an answer of the registry cannot be read: \(flaw)")
        case (is Failure, _), (is UnhealthyResult, _), (is OutputClosed, _), (is CancellationError, _), (_, nil): error
        case _ where Task.isCancelled: CancellationError()
        case (let fault as TLSFault, let url?):
            Failure(
                "the registry at \(url) cannot be asked: \(fault)", advice: ["Name the CA to trust: --\(role)-ca FILE"])
        case (let fault as HTTPClientFault, let url?): Failure("the registry at \(url) cannot be asked: \(fault)")
        case (_, let url?):
            Failure("no registry answers at \(url)", advice: ["Check the host and the port, usually 8081."])
        }
    }

    /// - Throws: a `Failure` that says what there is in place of a missing subject or version.
    func version(_ name: VersionName, includingDeleted: Bool = false) async throws -> SchemaVersion {
        do {
            return try await client.version(name.key, includingDeleted: includingDeleted)
        } catch let refusal as RegistryRefusal where refusal.status == 404 && refusal.code != 404 {
            throw try await missing(name)
        }
    }

    func parse(_ version: SchemaVersion) async throws -> ParsedSchema {
        do {
            return try await client.parse(version.definition, in: version.subject.context)
        } catch let flaw as ParseError {
            throw Failure("\(version.name) cannot be read: \(flaw)")
        }
    }

    func missing(_ name: VersionName) async throws -> Failure {
        let subject = name.subject.rawValue
        let numbers = try await client.versionNumbers(of: name.subject, includingDeleted: true)
        let versions =
            "Its versions: " + command("list \(subject.quoted) --versions\(portal == nil ? " --deleted" : "")")
        if let number = name.number, number > 0, !numbers.isEmpty {
            let state = numbers.contains(number) ? "is soft-deleted" : "does not exist"
            return Failure("version \(number) of subject '\(subject)' \(state)", advice: [versions])
        }
        guard numbers.isEmpty else { return Failure("subject '\(subject)' is soft-deleted", advice: [versions]) }
        let names = (try? await client.subjects())?.map(\.rawValue) ?? []
        let nearest = names.first { $0 == "\(subject)-value" } ?? Spelling.nearest(to: subject, among: names)
        return Failure(
            "there is no subject '\(subject)'",
            advice: (nearest.map { ["Did you mean '\($0)'?"] } ?? []) + ["To list them: \(command("list"))"])
    }
}
