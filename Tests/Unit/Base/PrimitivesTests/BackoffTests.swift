// SPDX-License-Identifier: Apache-2.0

import Primitives
import Testing

@Suite("exponential backoff")
struct BackoffTests {
    @Test("pauses double up to the limit, and begin again after a reset")
    func doubling() {
        var backoff = Backoff(firstMilliseconds: 20, atMost: 100)
        let pauses = (0..<5).map { _ in backoff.nextMilliseconds() }
        #expect(pauses == [20, 40, 80, 100, 100])
        backoff.reset()
        let first = backoff.nextMilliseconds()
        #expect(first == 20)
    }

    @Test(
        "jitter changes a pause by up to a fifth", arguments: [(0, 800), (0.5, 1_000), (1, 1_200)] as [(Double, Int64)])
    func jitter(chance: Double, expected: Int64) {
        var backoff = Backoff(firstMilliseconds: 1_000, atMost: 1_000)
        let pause = backoff.nextMilliseconds(chance: chance)
        #expect(pause == expected)
    }

    @Test("no stored count and no limit overflows")
    func extremes() {
        let backoff = Backoff(firstMilliseconds: 3, atMost: .max)
        #expect([Int.min, 0, 62, Int.max].map(backoff.milliseconds(afterPauses:)) == [3, 3, .max, .max])
        #expect(Backoff(firstMilliseconds: 500, atMost: 100).milliseconds(afterPauses: 0) == 100)
    }
}
