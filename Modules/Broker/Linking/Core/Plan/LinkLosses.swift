// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Losses
internal import Metadata

extension LossSet {
    init(_ members: [Admin.Flaw], of report: Admin.LinkDutyReport) {
        self.init(members, in: report.duty, partOf: report.omittedLossCount == 0 ? nil : report.lossSet)
    }
}

extension Admin.LinkFinding {
    var isLoss: Bool { kind != .note && !isLag }

    /// The name by which an operator accepts it.
    func lossName(in link: Link) -> String {
        guard kind == .failure else { return resource.isEmpty ? "\(duty):\(link.name)" : resource }
        if resource.isEmpty { return "unknown:\(duty)" }
        return resource.hasPrefix("\(duty):") ? "unknown:\(resource)" : "unknown:\(duty):\(resource)"
    }
}

extension [String] {
    /// Without repeats, in order.
    var distinct: [String] {
        var seen: Set<String> = []
        return filter { seen.insert($0).inserted }
    }
}
