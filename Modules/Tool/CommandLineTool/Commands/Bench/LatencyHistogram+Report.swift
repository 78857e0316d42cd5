// SPDX-License-Identifier: Apache-2.0

import Text
import ToolRecords

extension LatencyHistogram {
    private static let quantiles: [(name: String, fraction: Double)] = [
        ("p50", 0.5), ("p90", 0.9), ("p95", 0.95), ("p99", 0.99), ("p99.9", 0.999),
    ]

    /// Nanoseconds under the names `count`, `min`, `mean`, `p50` … `max`.
    var document: JSONValue {
        let fields = Self.quantiles.map { name, fraction in JSONMember(name, .integer(quantile(fraction))) }
        return .object(
            [
                .init("count", .integer(count)), .init("min", .integer(count == 0 ? 0 : minimum)),
                .init("mean", .integer(mean)),
            ] + fields + [.init("max", .integer(maximum))])
    }

    /// `p50 1.2 ms, p90 …, max …`.
    var summary: String {
        let parts = Self.quantiles.map { "\($0.name) \(Wording.compactDuration(nanoseconds: quantile($0.fraction)))" }
        return (parts + ["max \(Wording.compactDuration(nanoseconds: maximum))"]).joined(separator: ", ")
    }

    /// A bar for each power of two.
    func bars(width: Int) -> [String] {
        let octaves = octaves
        let largest = max(octaves.map(\.count).max() ?? 0, 1)
        return octaves.map { octave in
            let length = Int((Double(octave.count) * Double(width) / Double(largest)).rounded(.up))
            let bound = TextWidth.pad(
                "≤ " + Wording.compactDuration(nanoseconds: octave.upperBound), to: 10, on: .right)
            let share = Wording.fixed(Double(octave.count) * 100 / Double(max(count, 1)), digits: 1)
            return "\(bound)  \(TextWidth.pad(share, to: 5, on: .right)) %  " + String(repeating: "█", count: length)
        }
    }
}
