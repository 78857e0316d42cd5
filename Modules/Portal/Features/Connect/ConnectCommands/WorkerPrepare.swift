// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import ConnectModel
import Foundation
import HTTPCalls
import PortalAPI
import Tenancy
import Text
import Transport

struct WorkerPrepare: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "prepare", abstract: "Registers a new worker, and writes the files with which it starts.",
        discussion: """
            The folder gets the key of the application TENANT.connect-worker, and a certificate and a password for \
            the REST port. A second run keeps those that are still valid. The chart and the playbook run this command. \
            Another address or region ends all keys of the former worker, so save each connector again.

            EXAMPLES:
              myelin worker prepare payments --url https://connect-1:8083 --dir payments
            """)

    @Argument(help: "The tenant.", completion: .tenants)
    var tenant: String

    @Option(help: "Where the portal reaches the worker: https://HOST:PORT.")
    var url: String

    @Option(help: ArgumentHelp("Folder of the worker's files.", valueName: "folder"), completion: .directory)
    var dir: String

    @Option(help: "Where the worker runs. Default: outside every residency.")
    var region: String?

    @Option(help: ArgumentHelp("Where the worker reaches the brokers. Default: as clients do.", valueName: "addresses"))
    var bootstrapServers: String?

    @Option(help: ArgumentHelp("Where it reaches the schema registry. Default: as clients do.", valueName: "url"))
    var registryUrl: String?

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    private var user: String { "\(tenant).connect-worker" }

    private var application: PortalCall<ApplicationView> {
        PortalCall(ApplicationEndpoints.application, user, query: environment.query)
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        guard let location = HTTPLocation(url), location.usesTLS, CertificateHolder.isHost(location.server.host) else {
            throw Failure.usage("'\(url)' is not a valid address", advice: ["Write it so: https://connect-1:8083"])
        }
        let folder = WorkerFolder(path: dir)
        try await claimApplication(at: portal, folder)
        let registration = WorkerRegistration(
            url: "https://\(location.server)", user: WorkerFolder.restUser, password: try folder.keepRESTPassword(),
            ca: try folder.keepCertificate(for: location.server.host, at: Date()), application: user, region: region,
            bootstrapServers: bootstrapServers, registryUrl: registryUrl, accept: [ConnectorLoss.keys.name])
        try await portal.perform(
            PortalCall(ConnectorEndpoints.registerWorker, tenant, query: environment.query, body: registration))
        // The key comes last, because the team can issue keys itself until the worker is registered.
        let password = try await keepKey(at: portal, folder)
        let settings = try await portal.call(
            PortalCall(ApplicationEndpoints.applicationSettings, user, query: environment.query))
        guard let text = settings.programSettings?.text else { throw Failure("\(user) is not a Connect worker") }
        try folder.writeSettings(
            text.replacing(ProgramSettings.passwordPlaceholder, with: password), at: location.server,
            bootstrapServers: bootstrapServers)
        try context.show(
            Sentence(
                "registered the worker of \(tenant); its files are in \(dir)",
                ["tenant": .string(tenant), "application": .string(user), "folder": .string(dir)]), as: common.output)
    }

    /// Creates the application if it is missing. It never takes over a worker or a key that the team uses itself.
    private func claimApplication(at portal: PortalSession, _ folder: WorkerFolder) async throws {
        let worker = try await portal.find(PortalCall(ConnectorEndpoints.worker, tenant, query: environment.query))
        if let worker, worker.application != user {
            throw Failure(
                "\(tenant) has another worker, at \(worker.url)",
                advice: ["Remove that one first: myelin worker remove \(tenant)"])
        }
        if let existing = try await portal.find(application) {
            if worker == nil, existing.identities != nil {
                throw Failure(
                    "the application \(user) has an identity that a program may be using",
                    advice: ["If none does, end it: myelin app revoke \(user)"])
            }
            if worker != nil || existing.keyedAt == nil { return }
            if try folder.password(of: existing) != nil { return }
            throw Failure(
                "the application \(user) has a key that a program may be using",
                advice: ["If none does, end the key: myelin app revoke \(user)"])
        }
        guard let name = ApplicationName(user) else { throw Failure.usage("'\(tenant)' is not a valid tenant") }
        try await portal.perform(PortalCall<ApplicationKey>.create(name, in: environment.environment, as: .connect))
        // Without a key, the next run can use the application if the registration is refused.
        try await portal.perform(PortalCall(ApplicationEndpoints.revokeKey, user, query: environment.query))
    }

    /// Returns the password of the application's only key, which is new unless the folder has it.
    private func keepKey(at portal: PortalSession, _ folder: WorkerFolder) async throws -> String {
        if let password = try folder.password(of: await portal.call(application)) { return password }
        let key = try await portal.call(PortalCall(ApplicationEndpoints.rotateKey, user, query: environment.query))
        guard let password = key.clientConfig["sasl.password"] else { throw Failure("\(user) has got no password") }
        try folder.save(password, of: await portal.call(application))
        return password
    }
}
