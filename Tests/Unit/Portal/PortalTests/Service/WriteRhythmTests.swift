// SPDX-License-Identifier: Apache-2.0

import PortalService
import Testing

@Suite struct WriteRhythmTests {
    /// The silences, out of some from one minute to three days, that count as that of a stopped source.
    private func alarming(minutes: some Sequence<Int64>, hours: some Sequence<Int64>) -> [Int64] {
        let rhythm = WriteRhythm(minutes: minutes.map { $0 * 60_000 }, hours: hours.map { $0 * 3_600_000 })
        return [1, 2, 25, 60, 600, 4_320].filter { rhythm?.isBroken(bySilenceOf: $0 * 60_000) == true }
    }

    @Test func onlyASilenceBeyondTheUsualPausesCounts() {
        #expect(alarming(minutes: 0..<120, hours: 0..<100) == [2, 25, 60, 600, 4_320])
        #expect(alarming(minutes: [], hours: 0..<100) == [600, 4_320])
        #expect(alarming(minutes: stride(from: 0, to: 170, by: 15), hours: 0..<3) == [60, 600])
        // A load of a few minutes, two records by hand, and a shop that closes at night.
        #expect(alarming(minutes: 0..<4, hours: [0]) == [2, 25])
        #expect(alarming(minutes: [0, 1], hours: [0]).isEmpty)
        #expect(alarming(minutes: 0..<120, hours: (0..<100).filter { $0 % 24 < 10 }) == [4_320])
    }
}
