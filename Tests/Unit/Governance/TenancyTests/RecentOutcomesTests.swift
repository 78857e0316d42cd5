// SPDX-License-Identifier: Apache-2.0

import Tenancy
import Testing

@Suite("the outcomes of recent records")
struct RecentOutcomesTests {
    /// - Parameter records: One letter for each record, of which `x` has failed.
    private func outcomes(_ records: String) -> RecentOutcomes? {
        records.reduce(nil) { RecentOutcomes.adding(1, failed: $1 == "x" ? 1 : 0, to: $0) }
    }

    @Test(
        "a flow fails when most records do, and not for single ones",
        arguments: [
            ("xxxx", false), (".xxxxx", true), ("x..x..x..x..x..x..", false), ("xx.xx.xx.", true),
            ("xxxxx.......", true), ("xxxxx........", false), ("xxxxx..x..x..x..x..x", true),
        ])
    func verdict(records: String, isFailing: Bool) { #expect((outcomes(records)?.isFailing ?? false) == isFailing) }

    @Test("sound work leaves nothing to store, and does not hide later failures")
    func soundWork() {
        let sound = RecentOutcomes.adding(.max, failed: 3, to: nil)
        #expect(sound == nil)
        #expect(RecentOutcomes.adding(10, failed: 10, to: sound)?.isFailing == true)
        #expect(outcomes("x" + String(repeating: ".", count: 32)) == nil)
    }

    @Test("a batch counts by its share", arguments: [(Int64(400), false), (600, true), (5_000, true), (-1, false)])
    func batch(failed: Int64, isFailing: Bool) {
        #expect((RecentOutcomes.adding(1_000, failed: failed, to: nil)?.isFailing ?? false) == isFailing)
    }

    @Test("a quiet input keeps the verdict")
    func quiet() { #expect(RecentOutcomes.adding(0, failed: 0, to: outcomes("xxxxx"))?.isFailing == true) }
}
