// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Text
internal import WireProtocol

/// The doctor's check `zones`: whether the loss of one zone would stop writes, and whether readers have racks.
struct ZoneCheck {
    /// The brokers and the voters.
    private let nodes: [Admin.NodeHealth]
    private let voters: [Admin.NodeHealth]
    private let zones: [String]
    private let voterCount: Int
    private let brokerZones: Set<String>

    init(_ reports: [Admin.NodeReport]) {
        nodes = reports.filter { $0.role == .broker || $0.health?.isVoter == true }.compactMap(\.health)
        voters = nodes.filter(\.isVoter)
        zones = Set(nodes.map(\.zone)).subtracting([""]).sorted()
        brokerZones = Set(reports.filter { $0.role == .broker }.compactMap { $0.health?.zone }).subtracting([""])
        // A controller that is down is listed only if it has a vote.
        voterCount = reports.count { $0.role == .controller && $0.health?.isVoter != false }
    }

    var findings: [Admin.Finding] { zones.compactMap(finding) + unplacedVoters + racklessReaders }

    private func finding(about zone: String) -> Admin.Finding? {
        let partitionCount = nodes.filter { $0.zone == zone }.map(\.zoneBoundPartitionCount).max() ?? 0
        let lostCount = voters.count { $0.zone == zone }
        var harms: [String] = []
        if partitionCount > 0 {
            let partitions = Wording.count(partitionCount, "partition")
            harms.append("\(partitions) would have fewer replicas than min.insync.replicas")
        }
        if lostCount > 1, lostCount * 2 >= voterCount {
            harms.append("the controllers would lose \(lostCount) of \(voterCount) voters, and so their quorum")
        }
        guard !harms.isEmpty else { return nil }
        // A cluster that lies in one zone was not built to survive its loss.
        return Admin.Finding(
            check: Admin.NodeReport.zonesCheck, zones.count > 1 ? .warning : .info, "zone \(zone)",
            "The loss of zone \(zone) would stop writes: \(harms.joined(separator: ", and ")).",
            "Spread the brokers and the controllers over three zones, and then move the replicas.",
            command: "myelin cluster brokers")
    }

    private var unplacedVoters: [Admin.Finding] {
        guard zones.count > 1, voterCount > 1, voters.contains(where: \.zone.isEmpty) else { return [] }
        return [
            Admin.Finding(
                check: Admin.NodeReport.zonesCheck, .info, "controllers",
                "Some controllers name no zone, so it is not known whether the quorum survives the loss of one.",
                "Set broker.rack on the controllers too.")
        ]
    }

    /// Only an info, because traffic between racks is free in many data centres.
    private var racklessReaders: [Admin.Finding] {
        let examples = Set(nodes.flatMap(\.racklessReaders)).sorted().prefix(3).joined(separator: ", ")
        guard brokerZones.count > 1, !examples.isEmpty else { return [] }
        return [
            Admin.Finding(
                check: Admin.NodeReport.zonesCheck, .info, "consumers",
                "Consumers without a rack read from leaders in any zone, for example \(examples).",
                "If you pay for traffic between zones, set myelin.rack.subnets on the brokers, or client.rack on "
                    + "each consumer. See docs/reference/cross-zone-traffic.md.")
        ]
    }
}
