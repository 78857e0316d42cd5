// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import Text
import WireProtocol

/// What the cluster runs after the restarts.
struct UpgradeOutcome {
    /// Whether all nodes run one build, also those that were not restarted.
    let builds: Admin.Check
    let hasLevelsToRaise: Bool

    init(asking roster: Roster) async {
        do {
            let (reports, info) = try await roster.ask(until: .now + .seconds(10)) {
                (try await $0.nodeReports(), try await $0.clusterInfo())
            }
            builds = NodeChecks(reports).builds
            hasLevelsToRaise = !UpgradePlan.finalLevels(of: info.features).isEmpty
        } catch {
            builds = Admin.Check(Admin.NodeReport.buildsCheck, unknownBecause: "no broker has answered: \(error)")
            hasLevelsToRaise = false
        }
    }
}

struct UpgradeReport: Report {
    let restarts: RestartReport
    /// Nil for a plan.
    let outcome: UpgradeOutcome?
    let connection: ConnectionOptions

    var document: JSONValue {
        .object(
            restarts.members + [JSONMember("verdict", outcome.map { Admin.Verdict([$0.builds]).document } ?? .null)])
    }

    func lines(on terminal: Terminal) -> [String] {
        restarts.lines(on: terminal) + (outcome.map { lines(of: $0) } ?? []).map(\.printable)
    }

    private func lines(of outcome: UpgradeOutcome) -> [String] {
        let builds = outcome.builds
        guard builds.result == .passed else {
            // Only a check that lacks a report has compared nothing, and its evidence is then the reason.
            let gaps = builds.comparedCount == 0 ? ["builds unknown: \(builds.evidence)"] : []
            let next = connection.repeated(in: "myelin doctor builds")
            return builds.flaws.map(\.problem) + gaps + ["The upgrade is complete when this passes: \(next)"]
        }
        let finalize = connection.repeated(in: "myelin cluster upgrade --finalize")
        return [
            builds.evidence,
            outcome.hasLevelsToRaise
                ? "When the new version is healthy: \(finalize)" : "All features are at this build's highest levels.",
        ]
    }
}
