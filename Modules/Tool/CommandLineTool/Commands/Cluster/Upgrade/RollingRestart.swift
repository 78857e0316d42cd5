// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import Text
import WireProtocol

/// Restarts nodes one at a time, and only while all other nodes are healthy.
struct RollingRestart {
    /// What became of one node.
    struct Step: Sendable {
        let node: UpgradeNode
        let elapsed: Duration
        /// Why it is not known whether the process was replaced; nil if its start time shows that.
        let doubt: String?
    }

    private static let interval = Duration.milliseconds(500)
    /// How long there must be no obstacle before the cluster counts as healthy. This is longer than a silent node can
    /// still look healthy: `UpgradePlan.silenceMillisecondsMax` for a controller, the 2 s session for a broker.
    private static let calm = Duration.seconds(3)

    let roster: Roster
    let context: CommandEnvironment
    let connection: ConnectionOptions
    /// The shell command that restarts a node. If nil, brokers are asked to stop and their supervisor restarts them.
    let restartCommand: String?
    /// The time limit for a node to come back, and for the cluster to become healthy before a restart.
    let timeout: Duration

    func run(_ nodes: [UpgradeNode]) async throws -> [Step] {
        let progress = Progress("restarting", on: context)
        defer { progress.finish() }
        var steps: [Step] = []
        for (index, node) in nodes.enumerated() {
            guard !Task.isCancelled else {
                context.console.tell("stopped before \(node)", advice: ["Run the same command again to continue."])
                throw CancellationError()
            }
            let share = Double(index) / Double(nodes.count)
            // Later nodes need no wait here, because the previous restart ended by waiting for a healthy cluster.
            if index == 0 { try await untilWell(before: node) { progress.update(share, "before \(node): \($0)") } }
            let start = ContinuousClock.now
            let info = try await roster.ask(until: .now + timeout) { try await $0.clusterInfo() }
            guard
                node.role == .portal
                    || UpgradePlan.nodes(of: info).contains(where: { ($0.role, $0.id) == (node.role, node.id) })
            else {
                progress.finish()
                context.console.tell("\(node) has left the cluster, and is not restarted")
                continue
            }
            let startedAt = info.brokers.first { $0.nodeID == node.id }?.startedAt ?? Timestamp(0)
            let before = try await reports(for: node)
            progress.update(share, "\(node)")
            let doubt = try await finishing(node, progress) {
                try await restart(node)
                return try await untilBack(node, startedAt, before) { progress.update(share, "\(node): \($0)") }
            }
            steps.append(Step(node: node, elapsed: .now - start, doubt: doubt))
            progress.finish()
            let took = Wording.compactDuration(milliseconds: (ContinuousClock.now - start).nanoseconds / 1_000_000)
            context.console.note("\(node) is back and in sync after \(took)")
        }
        return steps
    }

    // MARK: Waiting

    /// Waits until `target` may stop, and returns the cluster's state then.
    func untilMayStop(_ target: StopCheck.Target) async throws -> Admin.ClusterInfoResponse {
        let progress = Progress("waiting", on: context)
        defer { progress.finish() }
        let deadline = ContinuousClock.now + timeout
        return try await untilCalm({ progress.update(0, $0) }) { info in
            let check = StopCheck(of: target, in: info)
            guard case .broker = target, check.exemption == nil, info.underReplicatedPartitionCount > 0 else {
                return check.obstacles()
            }
            let partitions = try await roster.ask(until: deadline) {
                try await $0.partitions(filter: .underReplicated, includingInternal: true)
            }
            return check.obstacles(underReplicated: partitions)
        } refusal: { obstacles in
            let verdict = target == .anyNode ? "the cluster cannot spare a node" : "\(target) may not stop"
            return Failure(
                "\(verdict) now: \(obstacles.joined(separator: ", "))", advice: ["What is wrong: myelin doctor"])
        }
    }

    private func untilWell(before node: UpgradeNode, _ tell: (String) -> Void) async throws {
        try await untilCalm(tell) {
            StopCheck(in: $0).obstacles()
        } refusal: { obstacles in
            Failure(
                "\(node) is not restarted: \(obstacles.joined(separator: ", "))",
                advice: [
                    "What is wrong: myelin doctor",
                    "When the cluster is healthy, run the same command again to continue.",
                ])
        }
    }

    /// - Returns: The step's `doubt`.
    private func untilBack(
        _ node: UpgradeNode, _ startedAt: Timestamp, _ before: [Admin.NodeReport], _ tell: (String) -> Void
    ) async throws -> String? {
        var doubt: String?
        let deed = restartCommand == nil ? "stopped" : "restarted"
        do {
            try await untilCalm(tell) { info in
                if let absence = UpgradePlan.absence(of: node, since: startedAt, in: info) { return [absence] }
                if node.role != .broker {
                    switch UpgradePlan.evidence(of: node, before: before, after: try await reports(for: node)) {
                    case .pending(let absence): return [absence]
                    case .unknown(let reason): doubt = reason
                    case .restarted: doubt = nil
                    }
                }
                return StopCheck(in: info).obstacles()
            } refusal: { obstacles in
                Failure(
                    "\(node) was \(deed), and \(obstacles.joined(separator: ", "))",
                    advice: ["Look at its log. No other node was touched.", "What is wrong: myelin doctor"])
            }
        } catch let error as RPCError where error.isRetryable || error.code == .deadlineExceeded {
            // No other broker answered either, usually because there is none.
            throw Failure(
                "\(node) was \(deed), and nothing has started it again: \(error.message)", advice: remedies(for: node))
        }
        return doubt
    }

    /// Returns once there has been no obstacle for `calm`. Throws `refusal` if there still is one after `timeout`.
    @discardableResult
    private func untilCalm(
        _ tell: (String) -> Void, _ obstacles: (Admin.ClusterInfoResponse) async throws -> [String],
        refusal: ([String]) -> Failure
    ) async throws -> Admin.ClusterInfoResponse {
        let deadline = ContinuousClock.now + timeout
        var calmSince: ContinuousClock.Instant?
        while true {
            let info = try await roster.ask(until: deadline) { try await $0.clusterInfo() }
            let found = try await obstacles(info)
            let now = ContinuousClock.now
            if found.isEmpty {
                let start = calmSince ?? now
                if now - start >= Self.calm { return info }
                calmSince = start
            } else {
                guard now < deadline else { throw refusal(found) }
                calmSince = nil
            }
            tell(found.first ?? "healthy")
            try await Task.sleep(for: Self.interval)
        }
    }

    /// None for a broker, whose start time every version tells with the cluster's state.
    private func reports(for node: UpgradeNode) async throws -> [Admin.NodeReport] {
        guard node.role != .broker else { return [] }
        return try await roster.ask(until: .now + timeout) { try await $0.nodeReports() }
    }

    // MARK: Restarting

    /// Runs `work` to its end even if the command is interrupted, because a node that is down must come back.
    private func finishing<Value: Sendable>(
        _ node: UpgradeNode, _ progress: Progress, _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        context.lastWords.prepare {
            progress.finish()
            context.console.tell(
                "\(node) may be down: this command no longer waits for it", advice: remedies(for: node))
        }
        defer { context.lastWords.prepare(nil) }
        let task = Task { try await work() }
        return try await withTaskCancellationHandler {
            try await task.value
        } onCancel: {
            progress.finish()
            context.console.tell("stopping as soon as \(node) is back; Ctrl-C again stops at once")
        }
    }

    private func remedies(for node: UpgradeNode) -> [String] {
        let command = restartCommand.flatMap { UpgradePlan.command($0, for: node) }
        let list = node.role == .portal ? "myelin version" : "myelin cluster \(node.role)s"
        return [
            "See whether it is back: " + connection.repeated(in: list),
            command.map { "If not: \($0)" } ?? "If not, no supervisor started it: do so on \(node.host).",
        ]
    }

    private func restart(_ node: UpgradeNode) async throws {
        guard let restartCommand else {
            precondition(node.role == .broker, "\(node) cannot be asked to stop")
            return try await roster.ask(until: .now + timeout) { try await $0.stopBroker(node.id) }
        }
        guard let command = UpgradePlan.command(restartCommand, for: node) else {
            throw Failure(
                "\(node) is registered with '\(node.host)', which is not a valid host: it is not put into a command")
        }
        let status = try await Shell.run(command)
        guard status == 0 else {
            throw Failure("\(node) was not restarted: '\(command)' ended with status \(status)")
        }
    }
}
