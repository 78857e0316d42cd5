// SPDX-License-Identifier: Apache-2.0

import PortalWeb
import Testing

@Suite("rates on pages")
struct ThroughputTests {
    @Test(
        "a rate is per second, and traffic never reads as none",
        arguments: [
            (0, "0/s"), (1, "< 0.01/s"), (35, "< 0.01/s"), (36, "0.01/s"), (72, "0.02/s"), (1_800, "0.5/s"),
            (3_599, "1/s"), (16_200, "4.5/s"), (35_900, "10/s"), (131_537, "37/s"), (13_363_200, "3,712/s"),
        ] as [(Int64, String)])
    func perSecond(perHour: Int64, text: String) {
        #expect(Throughput(perHour, perSeconds: 3_600).text == text)
    }

    @Test("bytes get the unit that fits")
    func bytes() {
        let texts = [0, 0.2, 161_000, 1_900_000].map { Throughput(perSecond: $0).byteText }
        #expect(texts == ["0 B/s", "< 1 B/s", "161 kB/s", "1.9 MB/s"])
    }

    @Test("the large figure is the present rate, and the average never takes its place")
    func fact() {
        let average = ("average of 26 minutes", Throughput(perSecond: 628))
        let facts = [0, nil].map { Fact("Throughput", recordsPerSecond: $0, average: average) }
        #expect(facts.map(\.figure) == ["0", "–"])
        #expect(facts.allSatisfy { $0.meaning == "average of 26 minutes: 628/s" })
    }

    @Test("no value traps", arguments: [Double.nan, .infinity, -1])
    func extremes(value: Double) {
        #expect(Throughput(perSecond: value).text == (value == .infinity ? "1,000,000,000,000,000,000/s" : "0/s"))
    }
}
