// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Text

/// How far the replicas that are moving have come.
struct ReassignmentProgress: PageContent {
    static let template = Template("reassignment", PackageResources.reassignment_mustache)
    static let examples = [
        ReassignmentProgress(
            what: "Moving 18 partitions to broker 6", share: "62%", meter: MeterBar(0.62, isWide: true).html,
            amount: "90 GB of 145 GB at 40 MB/s", rest: "About 23 minutes left")
    ]

    let what, share, meter, amount, rest: String

    /// - Parameter reassignment: Nil if it is unknown.
    static func panel(_ reassignment: Reassignment?) -> Panel {
        guard let reassignment, !reassignment.moves.isEmpty else {
            let text = reassignment == nil ? "Unknown until the cluster answers." : "No replicas are moving."
            return Panel("Reassignment", text: text, [])
        }
        var panel = Panel("Reassignment", [ReassignmentProgress(reassignment)])
        panel.tags = [Tag("Running", .good)]
        return panel
    }
}

extension ReassignmentProgress {
    fileprivate init(_ reassignment: Reassignment) {
        let targets = Set(reassignment.moves.flatMap(\.adding))
        let place = targets.count > 1 ? " to \(targets.count) brokers" : targets.first.map { " to broker \($0)" } ?? ""
        what = "Moving \(Wording.count(reassignment.moves.count, "partition"))\(place)"
        guard let copied = reassignment.copiedByteCount else {
            (share, meter, amount, rest) = ("–", "", "The progress is unknown, because a broker does not answer.", "")
            return
        }
        let total = reassignment.byteCount
        let fraction = total > 0 ? Double(copied) / Double(total) : 0
        let rate = reassignment.bytesPerSecond
        share = total > 0 ? "\(Int(100 * fraction))%" : "–"
        meter = MeterBar(fraction, isWide: true).html
        amount =
            "\(Wording.decimalBytes(copied)) of \(Wording.decimalBytes(total))"
            + (rate.map { " at \(Throughput(perSecond: $0).byteText)" } ?? "")
        guard let rate, rate >= 1, copied < total else {
            rest = ""
            return
        }
        rest = "About \(Wording.duration(milliseconds: Int64(min(Double(total - copied) / rate, 1e9) * 1_000))) left"
    }
}
