// SPDX-License-Identifier: Apache-2.0

import AdminClient
import Primitives
import WireProtocol

/// Restarts nodes one after the other, each only while all others are well.
struct RollingRestart {
    /// What became of one node.
    struct Step: Sendable {
        let node: UpgradeNode
        let elapsed: Duration
    }

    private static let interval = Duration.milliseconds(500)
    /// How long nothing may be in the way before the cluster counts as well. Longer than a node that went silent is taken for
    /// well: a controller for `UpgradePlan.silenceMillisecondsMax`, a broker until its session ends, 2 s.
    private static let calm = Duration.seconds(3)

    let roster: Roster
    let context: CommandEnvironment
    let connection: ConnectionOptions
    /// Restarts a node; nil asks brokers to stop, for their supervisor to start them again.
    let restartCommand: String?
    /// How long a node may take, and how long the cluster may need to be well before it.
    let patience: Duration

    func run(_ nodes: [UpgradeNode]) async throws -> [Step] {
        let progress = Progress("upgrading", on: context)
        defer { progress.finish() }
        var steps: [Step] = []
        for (index, node) in nodes.enumerated() {
            guard !Task.isCancelled else {
                context.console.tell("stopped before \(node)", advice: ["Go on with the same command."])
                throw CancellationError()
            }
            let share = Double(index) / Double(nodes.count)
            // Later ones follow on the calm that ended the restart before them.
            if index == 0 { try await untilWell(before: node) { progress.update(share, "before \(node): \($0)") } }
            let start = ContinuousClock.now
            let startedAt = try await startTime(of: node)
            progress.update(share, "restarting \(node)")
            try await finishing(node, progress) {
                try await restart(node)
                try await untilBack(node, startedAt) { progress.update(share, "\(node): \($0)") }
            }
            steps.append(Step(node: node, elapsed: .now - start))
            progress.finish()
            let took = Units.duration(milliseconds: (ContinuousClock.now - start).nanoseconds / 1_000_000)
            context.console.note("\(node) is back and in sync after \(took)")
        }
        return steps
    }

    // MARK: Waiting

    private func untilWell(before node: UpgradeNode, _ tell: (String) -> Void) async throws {
        try await untilCalm(tell) {
            UpgradePlan.obstacles(in: $0)
        } refusal: { obstacles in
            Failure(
                "\(node) is not restarted: \(obstacles.joined(separator: ", "))",
                advice: ["What is wrong: myelin doctor", "Go on when it is well: the same command again."])
        }
    }

    private func untilBack(_ node: UpgradeNode, _ startedAt: Timestamp, _ tell: (String) -> Void) async throws {
        let deed = restartCommand == nil ? "stopped" : "restarted"
        do {
            try await untilCalm(tell) { info in
                UpgradePlan.absence(of: node, since: startedAt, in: info).map { [$0] }
                    ?? UpgradePlan.obstacles(in: info)
            } refusal: { obstacles in
                Failure(
                    "\(node) was \(deed), and \(obstacles.joined(separator: ", "))",
                    advice: ["Look at its log. No other node was touched.", "What is wrong: myelin doctor"])
            }
        } catch let error as RPCError where error.isRetryable || error.code == .deadlineExceeded {
            // No other broker could be asked either: mostly there is none.
            throw Failure(
                "\(node) was \(deed), and nothing has started it again: \(error.message)", advice: remedies(for: node))
        }
    }

    /// Returns when there was nothing in the way for a while; throws `refusal` when there is something after `patience`.
    private func untilCalm(
        _ tell: (String) -> Void, _ obstacles: (Admin.ClusterInfoResponse) -> [String],
        refusal: ([String]) -> Failure
    ) async throws {
        let deadline = ContinuousClock.now + patience
        var calmSince: ContinuousClock.Instant?
        while true {
            let found = obstacles(try await roster.ask(until: deadline) { try await $0.clusterInfo() })
            let now = ContinuousClock.now
            if found.isEmpty {
                let start = calmSince ?? now
                if now - start >= Self.calm { return }
                calmSince = start
            } else {
                guard now < deadline else { throw refusal(found) }
                calmSince = nil
            }
            tell(found.first ?? "well")
            try await Task.sleep(for: Self.interval)
        }
    }

    private func startTime(of node: UpgradeNode) async throws -> Timestamp {
        guard node.role == .broker else { return Timestamp(0) }
        let info = try await roster.ask(until: .now + patience) { try await $0.clusterInfo() }
        return info.brokers.first { $0.nodeID == node.id }?.startedAt ?? Timestamp(0)
    }

    // MARK: Restarting

    /// Does `work` to its end, also when the command is asked to stop: a node that is down must come back.
    private func finishing(
        _ node: UpgradeNode, _ progress: Progress, _ work: @escaping @Sendable () async throws -> Void
    ) async throws {
        context.lastWords.prepare {
            progress.finish()
            context.console.tell("\(node) may be down: nobody waits for it any more", advice: remedies(for: node))
        }
        defer { context.lastWords.prepare(nil) }
        let task = Task { try await work() }
        try await withTaskCancellationHandler {
            try await task.value
        } onCancel: {
            progress.finish()
            context.console.tell("stopping as soon as \(node) is back; Ctrl-C again stops at once")
        }
    }

    private func remedies(for node: UpgradeNode) -> [String] {
        let command = restartCommand.flatMap { UpgradePlan.command($0, for: node) }
        return [
            "See whether it is back: " + connection.repeated(in: "myelin cluster \(node.role)s"),
            command.map { "If not: \($0)" } ?? "If not, no supervisor started it: do so on \(node.host).",
        ]
    }

    private func restart(_ node: UpgradeNode) async throws {
        guard let restartCommand else {
            precondition(node.role == .broker, "\(node) cannot be asked to stop")
            return try await roster.ask(until: .now + patience) { try await $0.stopBroker(node.id) }
        }
        guard let command = UpgradePlan.command(restartCommand, for: node) else {
            throw Failure("\(node) is registered with '\(node.host)', which is no host: it is not put into a command")
        }
        let status = try await Shell.run(command)
        guard status == 0 else {
            throw Failure("\(node) was not restarted: '\(command)' ended with status \(status)")
        }
    }
}
