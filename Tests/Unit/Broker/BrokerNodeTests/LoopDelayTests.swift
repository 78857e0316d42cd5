// SPDX-License-Identifier: Apache-2.0

import Primitives
import Shard
import Testing

@Suite("the delay of a broker's loops")
struct LoopDelayTests {
    private func at(_ milliseconds: Int64) -> Instant { Instant(nanoseconds: milliseconds * 1_000_000) }

    @Test("counts while it lasts and for five seconds after, unless it is short")
    func reported() {
        var delay = LoopDelay()
        delay.asked(at: at(0))
        #expect(delay.milliseconds(at: at(300)) == 300)
        delay.answered(at: at(0), nextDue: at(1_000))
        #expect(delay.milliseconds(at: at(1_100)) == nil)
        delay.answered(at: at(1_100), nextDue: at(2_000))
        #expect(delay.milliseconds(at: at(3_000)) == 1_000)
        delay.answered(at: at(4_000), nextDue: at(5_000))
        for second: Int64 in 5...8 { delay.answered(at: at(second * 1_000), nextDue: at(second * 1_000 + 1_000)) }
        #expect(delay.milliseconds(at: at(8_999)) == 2_000)
        #expect(delay.milliseconds(at: at(9_000)) == nil)
    }
}
