// SPDX-License-Identifier: Apache-2.0

import AdminClient
import ArgumentParser
import Primitives

/// A StatefulSet's own rolling update stops a pod even while one with a lower ordinal is down.
struct KubernetesRestart: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "restart", abstract: "Replaces the outdated pods of controllers and brokers, one at a time.",
        discussion: """
            Pods that do not run are replaced first. Any other pod stops only when 'myelin cluster ok-to-stop' allows \
            it. The command ends when all pods are up to date and ready, and continues where it was if it is run again.
            """)

    private static let interval = Duration.seconds(2)

    private enum Outcome {
        case replaced(NodePod)
        case blocked(reason: String)
        case finished
    }

    @Argument(help: "The StatefulSets are RELEASE-controller and RELEASE-broker.")
    var release: String

    @Option(help: ArgumentHelp("The time limit for each pod.", valueName: "duration"))
    var timeout = DurationArgument(milliseconds: 1_800_000)

    @OptionGroup var connection: ConnectionOptions

    func run(in context: CommandEnvironment) async throws {
        let api = try KubernetesAPI(in: context)
        let patience = Duration.milliseconds(timeout.milliseconds)
        var deadline = ContinuousClock.now + patience
        var lastReason: String?
        while true {
            switch try await advance(api, context) {
            case .finished: return try context.console.print("all controllers and brokers are up to date and ready")
            case .replaced(let pod):
                try context.console.print("restarting \(pod.name)")
                deadline = ContinuousClock.now + patience
            case .blocked(let reason):
                guard ContinuousClock.now < deadline else { throw Self.failure(reason) }
                if reason != lastReason { try context.console.print("waiting: \(reason)") }
                lastReason = reason
            }
            try context.console.flush()
            try await Task.sleep(for: Self.interval)
        }
    }

    private func advance(_ api: KubernetesAPI, _ context: CommandEnvironment) async throws -> Outcome {
        do {
            let step = try await nextStep(api)
            let pod: NodePod
            switch step {
            case .finished: return .finished
            case .wait(let pods):
                return .blocked(reason: pods.map { "\($0.name) \($0.state.rawValue)" }.joined(separator: ", "))
            case .repair(let broken): pod = broken
            case .ask(let candidates):
                pod = try await firstThatMayStop(of: candidates, context)
                guard try await nextStep(api) == step else { return .blocked(reason: "the state of a pod has changed") }
            }
            try await api.replace(pod)
            return .replaced(pod)
        } catch let failure as Failure {
            return .blocked(reason: failure.message)
        }
    }

    /// Controllers go first, because a controller understands older brokers.
    private func nextStep(_ api: KubernetesAPI) async throws -> RestartStep {
        var pods = try await api.pods(ofStatefulSet: "\(release)-controller", role: .controller)
        pods += try await api.pods(ofStatefulSet: "\(release)-broker", role: .broker)
        return RestartStep(pods)
    }

    private func firstThatMayStop(of pods: [NodePod], _ context: CommandEnvironment) async throws -> NodePod {
        var reasons: [String] = []
        for pod in pods {
            do {
                try await checkMayStop(pod, context)
                return pod
            } catch let failure as Failure {
                if !reasons.contains(failure.message) { reasons.append(failure.message) }
            }
        }
        throw Failure(reasons.joined(separator: "; "))
    }

    private func checkMayStop(_ pod: NodePod, _ context: CommandEnvironment) async throws {
        let id = NodeID(pod.ordinal)
        try await asking(connection, in: context) { node in
            let roster = try Roster(node.client, await node.client.clusterInfo(), at: node.address)
            let restart = RollingRestart(
                roster: roster, context: context, connection: connection, restartCommand: nil, timeout: .zero)
            do {
                _ = try await restart.untilMayStop(pod.role == .broker ? .broker(id) : .controller(id))
            } catch {
                await roster.close()
                throw error
            }
            await roster.close()
        }
    }

    private static func failure(_ reason: String) -> Failure {
        Failure(
            "no further pod is restarted: \(reason)",
            advice: [
                "Look for the cause with 'kubectl describe pod', 'kubectl logs' and 'myelin doctor'.",
                "When it is fixed, run the same command again to continue.",
            ])
    }
}
