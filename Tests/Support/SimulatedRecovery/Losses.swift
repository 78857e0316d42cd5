// SPDX-License-Identifier: Apache-2.0

import AdminProtocol

/// The losses that the commands of a link have named, and what each name excuses.
struct Losses {
    private struct Loss: Hashable {
        let check: String
        /// `KIND:NAME`, or `unknown` if the check could not look.
        let name: String
    }

    private var named: [Loss] = []
    /// Those of a plan that the operator has not accepted. A command that goes on all the same has no excuse.
    private var declined: [Loss] = []

    private static func losses(in verdict: Admin.Verdict) -> [Loss] {
        verdict.checks.flatMap { check in
            (check.flaws.map(\.name) + (check.result == .unknown ? ["unknown"] : [])).map {
                Loss(check: check.name, name: $0)
            }
        }
    }

    mutating func add(planned response: Admin.LinkSwitchResponse) {
        named += Self.losses(in: response.verdict).filter { !declined.contains($0) }
    }

    mutating func decline(_ plan: Admin.LinkSwitchResponse) { declined += Self.losses(in: plan.verdict) }

    /// A failover always says that it may lack the latest changes, and sometimes how many. The model excuses those by
    /// their time, so neither statement excuses more.
    mutating func add(failover response: Admin.LinkSwitchResponse) {
        var losses = Self.losses(in: response.verdict).filter { $0.name != "unknown" }
        for topic in response.topics where topic.unmirroredCount > 0 {
            if let place = losses.firstIndex(where: { $0.name == "records:\(topic.name)" }) { losses.remove(at: place) }
        }
        named += losses
    }

    private func has(_ names: String..., orUnknown check: String, except other: String = "") -> Bool {
        named.contains { $0.check != other && names.contains($0.name) || $0 == Loss(check: check, name: "unknown") }
    }

    func coverAbsence(of topic: String) -> Bool {
        has("topic:\(topic)", orUnknown: "topics") || coverRecords(of: topic)
    }
    func coverRecords(of topic: String) -> Bool { has("records:\(topic)", "topic:\(topic)", orUnknown: "records") }

    /// The old records that the cluster which takes over lacks.
    func coverHistory(of topic: String) -> Bool {
        has("history:\(topic)", orUnknown: "records", except: "history") || coverSettings(of: topic, "retention.ms")
    }

    /// The old records that only the former source has.
    func coverFormerHistory(of topic: String) -> Bool {
        named.contains { $0.check == "history" && ["history:\(topic)", "unknown"].contains($0.name) }
    }

    func coverCompaction(of topic: String) -> Bool { coverSettings(of: topic, "min.compaction.lag.ms") }

    func coverSettings(of topic: String, _ name: String) -> Bool {
        has("setting:\(topic)/\(name)", "setting:\(topic)/cleanup.policy", orUnknown: "topics")
    }

    /// Whether the group may miss records, or get them twice.
    func cover(_ reader: Model.Reader) -> Bool {
        has("group:\(reader.rawValue)", "queue:\(reader.rawValue)", orUnknown: "groups", except: "offsets")
    }

    /// Whether it may get again what it has read lately.
    func coverRepeats(of reader: Model.Reader) -> Bool {
        has("group:\(reader.rawValue)", "queue:\(reader.rawValue)", orUnknown: "groups")
    }

    func coverErasure(_ id: String) -> Bool { named.contains { $0.name.hasPrefix("erasure:\(id)") } }

    var coverAccess: Bool { named.contains { $0.check == "access" } }
}

extension Losses: CustomStringConvertible {
    var description: String { named.map { "\($0.name) (\($0.check))" }.joined(separator: ", ") }
}
