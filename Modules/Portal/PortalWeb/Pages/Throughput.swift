// SPDX-License-Identifier: Apache-2.0

internal import Text

/// How many records, requests or bytes pass in a second. Every page shows its rates in this one unit.
package struct Throughput: Sendable {
    package let perSecond: Double

    /// A negative or undefined value counts as 0.
    package init(perSecond: Double) { self.perSecond = perSecond > 0 ? min(perSecond, 1e18) : 0 }

    package init(_ count: Int64, perSeconds seconds: Int64) {
        self.init(perSecond: Double(count) / Double(max(1, seconds)))
    }

    /// The number alone: `3,712`, `4.5`, `0.02`, `< 0.01` or `0`.
    package var figure: String {
        guard perSecond < 9.95 else { return Wording.grouped(Int64(perSecond.rounded())) }
        guard perSecond >= 0.01 else { return perSecond == 0 ? "0" : "< 0.01" }
        let hundredths = perSecond < 1 ? Int((perSecond * 100).rounded()) : Int((perSecond * 10).rounded()) * 10
        let whole = hundredths / 100
        let fraction = hundredths % 100
        guard fraction > 0 else { return "\(whole)" }
        return "\(whole).\(fraction / 10)" + (fraction % 10 == 0 ? "" : "\(fraction % 10)")
    }

    /// `3,712/s`
    package var text: String { "\(figure)/s" }

    /// `3,712 records/s`
    package func text(of things: String) -> String { "\(figure) \(things)/s" }

    /// `161 kB/s`, `1.9 MB/s`
    package var byteText: String {
        perSecond > 0 && perSecond < 1 ? "< 1 B/s" : "\(Wording.decimalBytes(Int64(perSecond.rounded())))/s"
    }
}

extension Fact {
    /// A rate of records. The large figure is always that of the last minute, since an average hides an incident.
    ///
    /// - Parameter average: Stands below the figure, after its name.
    package init(_ name: String, recordsPerSecond: Double?, average: (name: String, rate: Throughput)?) {
        let period = recordsPerSecond == nil ? "not measured yet" : "in the last minute"
        self.init(
            fact: name, figure: recordsPerSecond.map { Throughput(perSecond: $0).figure } ?? "–",
            meaning: average.map { "\($0.name): \($0.rate.text)" } ?? period, unit: "records/s")
    }
}

extension TableView.Cell {
    /// The rate of the last minute.
    init(recordsPerSecond: Double?) { self.init(recordsPerSecond.map { Throughput(perSecond: $0).figure } ?? "–") }
}
