// SPDX-License-Identifier: Apache-2.0

import Testing
import Text

@Suite("numbers as people read them")
struct WordingTests {
    @Test(
        "bytes have two significant digits and powers of 1024",
        arguments: [
            (0, "0 B"), (1023, "1023 B"), (1024, "1.0 KiB"), (1536, "1.5 KiB"), (10_240, "10 KiB"),
            (1_048_575, "1.0 MiB"), (1_047_552, "1023 KiB"), (5_368_709_120, "5.0 GiB"), (Int64.max, "8.0 EiB"),
        ] as [(Int64, String)])
    func bytes(count: Int64, text: String) { #expect(Wording.bytes(count) == text) }

    @Test(
        "counts have commas between thousands",
        arguments: [(0, "0"), (999, "999"), (1000, "1,000"), (-1_234_567, "-1,234,567")] as [(Int64, String)])
    func counts(value: Int64, text: String) { #expect(Wording.grouped(value) == text) }

    @Test(
        "milliseconds become the two units that matter",
        arguments: [
            (0, "0 ms"), (999, "999 ms"), (1000, "1.0 s"), (12_340, "12.3 s"), (59_940, "59.9 s"), (65_000, "1m 05s"),
            (11_520_000, "3h 12m"), (187_200_000, "2d 04h"), (-1500, "-1.5 s"),
        ] as [(Int64, String)])
    func milliseconds(value: Int64, text: String) { #expect(Wording.compactDuration(milliseconds: value) == text) }

    @Test(
        "nanoseconds keep three significant digits",
        arguments: [
            (999, "999 ns"), (1000, "1.00 µs"), (12_345, "12.3 µs"), (123_456, "123 µs"), (1_050_000, "1.05 ms"),
            (2_500_000_000, "2.50 s"),
        ] as [(Int64, String)])
    func nanoseconds(value: Int64, text: String) { #expect(Wording.compactDuration(nanoseconds: value) == text) }

    @Test(
        "decimal sizes have powers of 1000, and no zero behind the point",
        arguments: [(999, "999 B"), (1_000, "1 kB"), (1_240, "1.2 kB"), (12_400, "12 kB"), (999_600, "1 MB")]
            as [(Int64, String)])
    func decimalBytes(count: Int64, text: String) { #expect(Wording.decimalBytes(count) == text) }

    @Test(
        "a duration in a sentence has the largest unit that fits twice or exactly",
        arguments: [
            (0, "1 second"), (60_000, "1 minute"), (90_000, "90 seconds"), (129_600_000, "36 hours"),
            (172_800_000, "2 days"),
        ] as [(Int64, String)])
    func duration(value: Int64, text: String) { #expect(Wording.duration(milliseconds: value) == text) }

    @Test("a noun agrees with its number")
    func plurals() {
        #expect([0, 1, 1_240].map { Wording.count($0, "topic") } == ["0 topics", "1 topic", "1,240 topics"])
        #expect([1, 2].map { Wording.form(for: $0, "is", plural: "are") } == ["is", "are"])
    }
}
