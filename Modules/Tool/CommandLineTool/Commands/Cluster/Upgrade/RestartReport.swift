// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// What a rolling restart has done, or would do.
struct RestartReport: Report {
    let nodes: [UpgradeNode]
    /// Nil for a plan.
    let steps: [RollingRestart.Step]?
    /// Nil unless a broker was restarted.
    let leaders: LeaderReturn?

    var members: [JSONMember] {
        let nodes = nodes.map { node -> JSONValue in
            let step = steps?.first { $0.node == node }
            return [
                "role": .string(node.role.rawValue), "nodeId": .integer(node.id.rawValue),
                "host": .string(node.host), "restarted": .boolean(step != nil),
                "isVerified": .boolean(step != nil && step?.doubt == nil),
                "elapsedMilliseconds": .optional(step.map { $0.elapsed.nanoseconds / 1_000_000 }),
            ]
        }
        return [JSONMember("nodes", .array(nodes)), JSONMember("leaders", leaders?.document ?? .null)]
    }

    var document: JSONValue { .object(members) }

    func lines(on terminal: Terminal) -> [String] {
        guard let steps else { return nodes.map { "would restart \($0) on \($0.host)".printable } }
        let longest = Wording.compactDuration(
            milliseconds: (steps.map { $0.elapsed.nanoseconds }.max() ?? 0) / 1_000_000)
        let count = Wording.count(steps.count, "node")
        let summary = steps.isEmpty ? "restarted no node" : "restarted \(count); the slowest took \(longest)"
        let doubts = steps.compactMap { step in
            step.doubt.map { "unknown whether the command has restarted \(step.node): \($0)" }
        }
        return ([summary] + doubts + (leaders?.lines ?? [])).map(\.printable)
    }
}
