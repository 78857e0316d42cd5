// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Text
import WireProtocol

/// The preferred leader election that ends a rolling restart. Without it, the broker that restarted last leads nothing
/// until the controller's next check.
struct LeaderReturn {
    private(set) var electedCount = 0
    /// Why some partitions lack their preferred leader; nil if none does.
    private var problem: String?
    private let remedy: String

    init(electing roster: Roster, _ connection: ConnectionOptions, within limit: Duration) async {
        remedy = "Balance them with: " + connection.repeated(in: "myelin partition elect-leader --all")
        do {
            let outcomes = try await roster.ask(until: .now + limit) { try await $0.electLeaders(of: [], .preferred) }
            electedCount = outcomes.succeeded.count
            let failed = outcomes.failed
            problem = failed.first?.error.map {
                $0.message + (failed.count > 1 ? ", and \(failed.count - 1) more" : "")
            }
        } catch {
            problem = (error as? RPCError)?.message ?? "\(error)"
        }
    }

    var document: JSONValue { ["isBalanced": .boolean(problem == nil), "electedCount": .integer(electedCount)] }

    var lines: [String] {
        if let problem { return ["the leaders are not balanced: \(problem)", remedy] }
        return [
            "the leaders are balanced" + (electedCount > 0 ? " after \(Wording.count(electedCount, "election"))" : "")
        ]
    }

    var isBalanced: Bool { problem == nil }
}
