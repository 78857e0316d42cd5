// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard

/// The part of the doctor's check `blocked-groups` that names the records at which masked readers stop.
struct MaskedStopCheck {
    let doctor: Doctor

    var findings: [Admin.Finding] {
        let stops = Set(doctor.facts.shards.flatMap(\.maskedStops))
        return stops.compactMap(finding(for:)).sorted { $0.summary < $1.summary }
    }

    private func finding(for stop: MaskedStop) -> Admin.Finding? {
        guard let topic = doctor.facts.view.image.topic(stop.partition.topic)?.name else { return nil }
        let partition = "\(topic)-\(stop.partition.index)"
        let summary = "The masked reader \(stop.reader) stops at offset \(stop.offset) of \(partition)"
        switch stop.cause {
        case .deletion:
            return doctor.finding(
                .blockedGroups, .error, "partition \(partition)",
                "\(summary), a deletion whose key may be a masked value.",
                "If no key is sensitive, set \(MaskedKeys.settingName) of topic \(topic) to visible. If its readers "
                    + "do not depend on deletions, set it to best-effort.",
                command: "myelin config explain \(MaskedKeys.settingName)")
        case .unknownColumn:
            return doctor.finding(
                .blockedGroups, .warning, "partition \(partition)",
                "\(summary), where a masked column may have another name.",
                "A portal resolves this. Without one, mask the new name, and list the table's columns in "
                    + "\(Protection.knownColumnsName) of topic \(topic).",
                command: "myelin config explain \(Protection.knownColumnsName)")
        }
    }
}
