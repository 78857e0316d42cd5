// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Composition
import ControllerNode
import Foundation
import Losses
import NodeRuntime
import Primitives
import Settings
import Transport

/// `myelin-controller recover`: rebuilds a quorum that has lost its majority for good.
struct Recover: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Rebuilds a lost quorum from one surviving controller.",
        discussion: """
            Use it when the disks of a majority of the controllers are gone. Stop the surviving controllers, and leave the \
            brokers running: they have the newest metadata in memory. This controller becomes the only voter. Start it, and \
            then add new controllers with 'myelin cluster controllers add'.

            Without --yes it prints the plan and changes nothing. Give it the controller's own settings, for TLS.
            """)

    @Option(help: ArgumentHelp("The surviving controller's folder (the setting log.dirs).", valueName: "dir"))
    var data: String?

    @OptionGroup var options: SettingOptions

    @Option(
        name: .customLong("broker"),
        help: ArgumentHelp(
            "RPC address of a broker that the folder does not know; may be repeated.", valueName: "host:port"))
    var brokers: [String] = []

    @Option(help: ArgumentHelp("Accepts a loss that the plan has named; may be repeated.", valueName: "loss"))
    var accept: [String] = []

    @Flag(help: "Rebuilds the quorum.")
    var yes = false

    @Flag(help: "Prints the plan and changes nothing, also with --yes.")
    var dryRun = false

    func run() async throws {
        let settings = try options.controllerSettings(data: data)
        let seeds = try brokers.flatMap { text in
            guard let read = Endpoints.read(text) else { throw UsageError("--broker \(text): write HOST:PORT") }
            return read.endpoints.map { NetworkAddress(host: $0.host, port: Int($0.port)) }
        }
        umask(0o077)
        let security = try NodeSecurity(settings, role: .controller, log: ProcessLog(settings).events)
        let group = ShardLoopGroup(count: 1, credentials: security.credentials)
        let recovery = try await QuorumRecovery(
            settings: settings, dataDirectory: settings.requiredDataDirectory(), seeds: seeds, on: group.loops[0])
        let plan = recovery.plan
        for check in plan.verdict.checks { print("\(check.name): \(check.result): \(check.evidence)") }
        for flaw in plan.obstacles + plan.losses { print("\(flaw.name): \(flaw.problem)\n  \(flaw.remedy)") }
        guard plan.obstacles.isEmpty else {
            throw UsageError("nothing was changed, because of \(plan.obstacles[0].name)")
        }
        let losses = LossSet(plan.losses, in: "metadata")
        if let stranger = [losses].strangers(among: accept).first {
            throw UsageError("nothing was changed, because the plan has no loss '\(stranger)' to accept")
        }
        let unaccepted = losses.unaccepted(after: Set(accept)).map { "--accept \($0)" }
        guard unaccepted.isEmpty else {
            throw UsageError(
                "nothing was changed; to continue with these losses, add \(unaccepted.joined(separator: " "))")
        }
        guard yes, !dryRun else { return print("Nothing was changed. Rebuild the quorum with --yes.") }
        try recovery.rebuildDiscardingOtherVoters()
        print(
            "Controller \(settings[.nodeID]) is now the only voter. Start it, and add controllers with empty folders: "
                + "'myelin cluster controllers add'.")
        guard !plan.losses.isEmpty else { return }
        print("If the cluster has tiered topics, 'myelin tier status' then tells whether to run 'myelin tier claim'.")
    }
}
