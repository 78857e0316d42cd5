// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import BrokerProcess
import CommandLineTool
import Composition
import DuckDBProcess
import Foundation
import LakeWorker
import Logging
import NodeRuntime
import Portal
import PortalProcess
import ServiceSettings
import Settings
import Transport

/// The command line of `myelin-standalone`.
struct Standalone: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "myelin-standalone",
        abstract:
            "Runs a whole Myelin in one process: broker, controller, schema registry, portal, tables and metrics.",
        discussion: """
            Any Kafka client connects to the Kafka port; the myelin tool connects to the RPC port.

              myelin-standalone --data ./data
              kcat -b 127.0.0.1:9092 -L
              myelin cluster info

            Settings come from --set, then MYELIN_… variables, a YAML --config, KAFKA_… variables, a properties --config.
            'myelin config explain KEY' tells what a setting means. Listens on 127.0.0.1 unless 'listeners' is set.
            """,
        version: Version.text)

    @Option(
        help: ArgumentHelp(
            "Folder for all data (default: ~/.local/share/myelin/standalone, or below XDG_DATA_HOME).", valueName: "dir"
        ))
    var data: String?

    @Flag(help: "Start without data, and delete all data when the node stops, as a test does.")
    var temporary = false

    @Option(help: ArgumentHelp("Port for Kafka clients (default: 9092; 0: any free one).", valueName: "port"))
    var kafkaPort: UInt16?

    @Option(help: ArgumentHelp("Port for the myelin tool (default: 9190).", valueName: "port"))
    var rpcPort: UInt16?

    @Option(help: ArgumentHelp("Port for /metrics, /healthz and /readyz (default: 9644).", valueName: "port"))
    var adminPort: UInt16?

    @Option(
        help: ArgumentHelp(
            "Port for the portal's pages and API (default: 8080, or any free one where that is taken).",
            valueName: "port"))
    var portalPort: UInt16?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "Port for SQL tools such as psql (default: 9432, or any free one where that is taken; -1: none).",
            valueName: "port"))
    var sqlPort: Int?

    @Option(
        help: ArgumentHelp(
            "Port for Kafka clients that log in, as applications of the portal do (default: any free one, and the same after restarts).",
            valueName: "port"))
    var loginPort: UInt16?

    /// The image passes this, since it cannot know whether its user's listeners leave room for a login port.
    @Option(help: .private)
    var defaultLoginPort: UInt16?

    @Option(
        help: ArgumentHelp(
            "Port for the schema registry (default: 8081, or any free one where that is taken).", valueName: "port"))
    var registryPort: UInt16?

    @Flag(help: "Run without the portal and its tables, as tests of a Kafka client may. The node then starts faster.")
    var noPortal = false

    /// The file in which `make demo` hands over its made-up people and their password.
    @Option(help: .private)
    var demoPeople: String?

    @OptionGroup var declared: DeclarationOptions
    @OptionGroup var options: SettingOptions
    @OptionGroup var check: CheckOption

    func run() async throws {
        let temporaryPath = temporary ? DataFolder.temporaryPath() : nil
        var configuration = try configuration(temporaryPath: temporaryPath)
        let standIn = try KafkaStandIn(adapting: &configuration)
        let topics = try InitialTopics(&configuration)
        let declaration = try declared.read()
        if noPortal, declaration != nil {
            throw UsageError("--apply and --no-portal are both given, but only the portal can apply a declaration")
        }
        try AccessDefaults.apply(to: &configuration, hasPortal: !noPortal, isDeclared: declaration != nil)
        guard !check.isGiven else { return try runChecks(configuration.settings()) }
        let folder = try DataFolder(try configuration.settings().dataDirectory, temporary: temporaryPath)
        defer { folder.removeIfTemporary() }
        var logins = LoginPorts(
            from: loginPort ?? defaultLoginPort, in: folder.path, beside: try configuration.settings())
        if standIn?.isProtected != true || declaration != nil {
            try LoginListener.add(to: &configuration, at: &logins, isGoverned: declaration != nil)
        }
        if let loginPort, loginPort != 0, logins.isEmpty {
            try LoginListener.require(at: loginPort, among: configuration.settings())
        }
        // A page can do without a part that is late, but a start on a busy build machine cannot.
        if declaration != nil { configuration.setDefault("myelin.portal.deadline.factor", "5") }
        let settings = try configuration.settings()
        try declaration?.check(settings)
        let hasPortalPort = configuration.isGiven("myelin.portal.port")
        let log = ProcessLog(settings)
        if !noPortal, settings[.rpcEncryption] != .required { RemoteAdmission.suspend(settings) }
        try await BrokerServer.run(
            settings: settings, dataDirectory: folder.path, log: log,
            missingSandboxLayers: SQLSandbox.missingLayers.map(\.rawValue),
            preparation: declaration.map { _ in "the declaration is not applied yet" } ?? topics.preparation,
            readyLine: standIn?.readyLine
        ) { [logins] rpc in
            try await topics.create(at: rpc)
            try await RemoteAdmission.resumeIfNew(at: rpc)
            guard !noPortal else { return nil }
            guard settings[.rpcEncryption] != .required else {
                log.logger.warning(
                    "the node serves without its portal: with myelin.rpc.tls 'required', run myelin-portal with a certificate of its own"
                )
                return nil
            }
            var portal = try PortalSettings(settings, cluster: "\(rpc)", dataDirectory: folder.path + "/portal")
            let path = URL(fileURLWithPath: folder.path).absoluteURL.standardized.path
            portal.standaloneFolder = path
            if let demoPeople, portal.isLocalOnly {
                try portal.offerDemoPeople(from: demoPeople)
            } else if demoPeople != nil {
                log.logger.warning("other machines can reach the portal, so the demo's people need their password")
            }
            let tools = try Self.lakeTools(settings, in: path, log: log.events)
            let clusters = try ConnectedCluster.Address.all(in: settings, first: "\(rpc)", RPCCredentials())
            var running: Companions?
            do {
                try logins.save(log)
                let started = try await Self.start(portal, mayMove: !hasPortalPort, log: log)
                // A derived topic with a lookup can be created only after the lake worker has made that table.
                let companions = await Companions(started, workingWith: tools, clusters: clusters)
                try await declaration?.apply(to: companions, settings, log: log)
                running = companions
            } catch let fault as ListenerFault {
                throw fault
            } catch let error where declaration == nil {
                log.logger.error("the node serves without its portal, which could not start: \(error)")
            }
            do { try await RemoteAdmission.resume(at: rpc, after: running?.portal, log: log) } catch {
                await Task { [running] in await running?.stop() }.value
                throw error
            }
            return running
        }
    }

    private func runChecks(_ settings: BrokerSettings) throws {
        var preflight = Preflight(ofBroker: settings)
        if !noPortal, settings[.rpcEncryption] != .required {
            let portal = preflight.attempt { try PortalSettings(settings, cluster: "", dataDirectory: "") }
            preflight.note(portal?.tls)
            preflight.checkPorts([
                "myelin.portal.port": settings[.portalPort],
                "myelin.portal.sql.port": PortalSettings.chosenSQLPort(in: settings),
            ])
            preflight.checkPipelineFiles(settings)
            preflight.attempt { try Self.lakeTools(settings, in: settings.dataDirectory ?? "", log: .silent) }
        }
        try preflight.report()
    }

    private static func lakeTools(_ settings: BrokerSettings, in folder: String, log: EventLog) throws -> WorkerTools? {
        guard settings[.lakeConcurrency] > 0 else { return nil }
        return try WorkerTools(settings, dataDirectory: folder, isStandalone: true, log: log)
    }

    /// - Parameter mayMove: Whether the portal takes another port if its own is taken.
    private static func start(
        _ settings: PortalSettings, mayMove: Bool, log: ProcessLog
    ) async throws -> PortalProcess {
        do {
            return try await PortalProcess.start(settings, log: log)
        } catch let fault as ListenerFault {
            if case .portInUse(let address) = fault, address.port != settings.port { throw fault }
            guard mayMove else { throw fault }
            log.logger.notice("\(fault): the portal takes a free port")
            var settings = settings
            settings.port = 0
            return try await PortalProcess.start(settings, log: log)
        }
    }

    private func configuration(temporaryPath: String?) throws -> Configuration {
        if temporary, try data ?? options.flags()["log.dirs"] != nil {
            throw UsageError(
                "--temporary and a data folder are both given, but a folder that you name is never deleted")
        }
        if kafkaPort != nil, try options.flags()["listeners"] != nil {
            throw UsageError("--kafka-port and --set listeners are both given: name the port in listeners")
        }
        var configuration = try options.configuration(with: [
            "log.dirs": temporaryPath ?? data, "myelin.rpc.port": rpcPort?.description,
            "myelin.admin.port": adminPort?.description,
            "myelin.registry.port": registryPort?.description, "myelin.portal.port": portalPort?.description,
            "myelin.portal.sql.port": sqlPort?.description,
        ])
        if kafkaPort != nil, configuration.isInKafkasForm("listeners") {
            throw UsageError("--kafka-port and Kafka's listeners are both given: name the port in listeners")
        }
        // Listen on loopback by default, so that other machines can connect only if the user asks for it.
        configuration.setDefault("listeners", "PLAINTEXT://127.0.0.1:\(kafkaPort ?? 9092)")
        // The sandbox protects this machine from a portal's users. On loopback, they are this machine's own users.
        let given = try configuration.settings()
        if PortalSettings.isLocalOnly(host: given[.portalHost], address: given[.portalAddress]) {
            configuration.setDefault(BrokerSetting.sqlSandbox.name, "best-effort")
        }
        return configuration
    }
}

@main
enum Main {
    static func main() async { await Program.run(Standalone.self) }
}
