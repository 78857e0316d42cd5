// SPDX-License-Identifier: Apache-2.0

import CommunityModel
import Ledger
import Primitives
import Tenancy
import Testing
import Usage

@Suite("adoption with extreme values")
struct ExtremeAdoptionTests {
    @Test("any usage gives a report, and any baseline a goal's course", arguments: 0..<8 as Range<UInt64>)
    func report(seed: UInt64) throws {
        var (entropy, retailer) = (Entropy(seed: seed), try Retailer())
        let choices: [Int64] = [0, 1, 1 << 62, .max]
        retailer.flows += retailer.flows
        for index in retailer.flows.indices {
            retailer.flows[index].flow.use = Consumption { _ in choices[entropy.index(below: choices.count)] }
        }
        let baseline: Int64 = seed.isMultiple(of: 2) ? .min : .max
        let due = Day(Timestamp(.max))
        try retailer.decide {
            try $0.adoption.setGoal(for: .links, target: 5, due: due, purpose: "", from: baseline, by: $1)
        }
        let report = try retailer.report()
        #expect(report.goals.map(\.expected) == [baseline])
        #expect(report.network.links.allSatisfy { $0.byteCount > 0 })
        #expect(report.portfolio.all.allSatisfy { $0.costPerYear ?? -1 >= $0.cost })
    }
}
