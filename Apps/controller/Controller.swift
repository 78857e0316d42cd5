// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
import Composition
import Logging
import NodeRuntime
import Primitives
import Settings

/// The command line of `myelin-controller`.
struct Controller: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "myelin-controller",
        abstract: "Runs one controller of a Myelin cluster: it votes, and decides for the brokers.",
        usage: """
            myelin-controller [--data <dir>] [--config <file>] [--set <key=value> ...] [--check]
            myelin-controller format --cluster-id <id> --data <dir> [--node-id <n>]
            myelin-controller new-id
            myelin-controller recover [--data <dir>] [--config <file>] [--accept <loss> ...] [--yes]
            """,
        discussion: """
            A cluster has 1, 3 or 5 controllers; a majority of them must run. Each gets a folder with the id of the cluster \
            once, and then starts:

              id=$(myelin-controller new-id)
              myelin-controller format --cluster-id $id --node-id 1 --data /var/lib/myelin/controller
              myelin-controller --data /var/lib/myelin/controller \\
                --set node.id=1 \\
                --set controller.quorum.voters=1@c1:9191,2@c2:9191,3@c3:9191 \\
                --set controller.quorum.bootstrap.servers=c1:9191,c2:9191,c3:9191

            A new cluster begins when all of controller.quorum.voters run on new folders; a controller that is added later goes without it and is \
            made a voter by 'myelin cluster controllers add ID HOST:PORT'. The RPC port is 9191 unless myelin.rpc.port is set.

            Settings come from --set, then MYELIN_… variables, a YAML --config, KAFKA_… variables, a properties --config.
            'myelin config explain KEY' tells what a setting means. To try a cluster on one machine: infra/local/cluster.
            """,
        version: Version.text,
        subcommands: [Run.self, Format.self, NewID.self, Recover.self],
        defaultSubcommand: Run.self)
}

/// What `myelin-controller` does when no other command is named.
struct Run: AsyncParsableCommand {
    static let configuration = CommandConfiguration(abstract: "Runs the controller.")

    @Option(help: ArgumentHelp("Folder for all data (the setting log.dirs).", valueName: "dir"))
    var data: String?

    @OptionGroup var options: SettingOptions
    @OptionGroup var check: CheckOption

    func run() async throws {
        let settings = try options.controllerSettings(data: data)
        if let fault = settings.fault(asDedicated: "controller") { throw UsageError(fault) }
        guard !check.isGiven else {
            var preflight = Preflight(settings, role: .controller)
            preflight.checkPorts(["myelin.rpc.port": settings[.rpcPort], "myelin.admin.port": settings[.adminPort]])
            if let fault = settings.hostFault { preflight.refuse(fault) }
            if let fault = settings.portFault { preflight.refuse(fault) }
            return try preflight.report()
        }
        if let fault = settings.portFault { throw UsageError(fault) }
        let folder = try settings.requiredDataDirectory()
        try ImageVolumes.requireVolume(for: folder)
        let log = ProcessLog(settings)
        let security = try NodeSecurity(settings, role: .controller, log: log.events)
        if let fault = settings.hostFault { log.logger.warning("\(fault)") }
        // Decisions are made by one thread; another would have nothing to do.
        try await ServerProcess(log: log, threadCount: 1, credentials: security.credentials).run { group, reports in
            try await ControllerProcess.start(
                settings: settings, dataDirectory: folder, on: group, security.server, log: log,
                failed: reports.failed)
        }
    }
}

extension BrokerSettings {
    /// A sentence if the controller's certificate lacks the host that it advertises.
    fileprivate var hostFault: String? { AdvertisedHost(ofRPC: self, fallback: voterHost)?.fault(self) }

    fileprivate var portFault: String? {
        controllerPortFault(at: self[.rpcHost] ?? self[.rpcAdvertisedHost] ?? voterHost ?? "")
    }

    private var voterHost: String? {
        self[.quorumVoters]?.voters.first { Int($0.id.rawValue) == self[.nodeID] }?.endpoint.host
    }
}

extension SettingOptions {
    func controllerSettings(data: String?) throws -> BrokerSettings {
        var configuration = try configuration(with: ["log.dirs": data], for: .clusterNode)
        // The default differs from the brokers' RPC port, so that both can run on one machine.
        configuration.setDefault("myelin.rpc.port", "9191")
        return try configuration.settings()
    }
}

@main
enum Main {
    static func main() async { await Program.run(Controller.self) }
}
