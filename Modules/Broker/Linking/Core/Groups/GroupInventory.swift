// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import Groups
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// Names the groups that could not go on here as they would at the source. Groups that read none of the link's topics
/// are no concern of it.
package enum GroupInventory {
    /// The endings of the topics that Kafka Streams creates for an application, after its id and a hyphen.
    private static let internalEndings = [
        "-changelog", "-repartition", "-subscription-registration-topic", "-subscription-response-topic",
    ]
    private static let namedCountMax = 3

    /// Reports what the source has not told, or has and Myelin lacks.
    package static func check(_ source: SourceGroups, in round: inout LinkRound) {
        checkReading(source, in: &round)
        for id in source.ids where source.protocols[id] == "streams" {
            round.lacks(
                "group:\(id)", "group '\(id)' uses the Streams protocol (KIP-1071), which Myelin does not serve",
                remedy: "Its offsets follow. Start the application here with group.protocol=classic.")
        }
        for (id, doubt) in source.doubts.sorted(by: { $0.key < $1.key }) {
            if doubt.repeatCount > 0 {
                round.lacks(
                    "queue:\(id)",
                    "share group '\(id)' may get up to \(doubt.repeatCount) of its finished jobs again, because the "
                        + "source tells only its start offsets",
                    remedy: "Stop its workers at the source first. Accept what remains if jobs may repeat.")
            }
            let reset = round.image.configValue(GroupSetting.shareOffsetReset.name, of: .group(id.rawValue))
            if let place = doubt.unstarted, reset?.lowercased() != "earliest" {
                round.lacks(
                    "queue:\(id)",
                    "share group '\(id)' may skip jobs in \(place), because the source has not stored where it began",
                    remedy: "Stop its workers at the source, and set its start offset there.")
            }
        }
    }

    /// For a link that copies no groups. Consumers choose where they begin, but a queue would drop its jobs unasked.
    package static func checkUncopied(_ source: SourceGroups, in round: inout LinkRound) {
        checkReading(source, in: &round)
        for id in Set(source.shares.keys).union(source.doubts.keys).sorted() {
            round.lacks(
                "queue:\(id)",
                "share group '\(id)' would skip or repeat jobs, because the link does not replicate groups",
                remedy: "Run 'myelin link alter \(round.link.name) --with groups'.")
        }
    }

    private static func checkReading(_ source: SourceGroups, in round: inout LinkRound) {
        round.checkedCount = source.ids.count
        for fault in source.listingFaults {
            round.fails("", fault.message, remedy: fault.remedy(allowing: "Describe on the groups"))
        }
        for (id, fault) in source.groupFaults.sorted(by: { $0.key < $1.key }) {
            round.fails(source.resource(id), fault.message, remedy: fault.remedy(allowing: "Describe on the group"))
        }
    }

    /// Reports what a coordinator here has not taken, and will not.
    package static func check(
        _ group: Admin.MirroredGroup, _ outcome: Admin.MirroredGroupOutcome, in round: inout LinkRound
    ) {
        let (resource, title) = (group.resource, group.title)
        let deletion = "'myelin group delete \(group.groupID)' here lets the link copy it again."
        if let error = outcome.error {
            round.fails(resource, "\(title) cannot take its offsets: \(error.message)", remedy: error.remedy)
        } else if !outcome.otherType.isEmpty {
            round.lacks(
                resource, "\(title) cannot follow, because a \(outcome.otherType) group has its name here",
                remedy: deletion)
        } else if outcome.conflictCount > 0 {
            let more = outcome.conflictCount > 1 ? "; and \(outcome.conflictCount - 1) more" : ""
            let state = outcome.hasMembers ? "has members here, and has moved" : "has moved both here and"
            round.lacks(
                resource, "\(title) \(state) at the source (\(outcome.conflict)\(more)), so it keeps its own offsets",
                remedy: "Use it in one cluster only. If the source is right, \(deletion) Otherwise delete it there.")
        } else if outcome.hasMembers || outcome.keptCount > 0, !group.offsets.isEmpty || !group.shares.isEmpty {
            let reason = outcome.hasMembers ? "has members here" : "has moved on here"
            round.notes(resource, "\(title) \(reason), so it keeps its own offsets")
        }
    }

    /// Finds the groups that need topics which this cluster does not get.
    ///
    /// - Parameter topics: All that the source has.
    package static func checkTopics(of source: SourceGroups, among topics: [String], in round: LinkRound)
        -> [Admin.LinkFinding]
    {
        let names = round.namesHere
        var internals: [GroupID: [String]] = [:]
        for topic in topics where internalEndings.contains(where: topic.hasSuffix) {
            // Of the applications `a` and `a-b`, the topic `a-b-store-changelog` belongs to the longer.
            let owner = topic.indices.reversed().lazy.filter { topic[$0] == "-" }.map { GroupID(String(topic[..<$0])) }
                .first { source.protocols[$0] != nil && !source.isShare($0) }
            if let owner { internals[owner, default: []].append(topic) }
        }
        return source.ids.compactMap { id in
            let own = (internals[id] ?? []).sorted()
            let missing = Set(own + (source.otherTopics[id] ?? [])).filter {
                names[$0] == nil && !round.link.mirrors($0)
            }
            func lack(_ problem: String, _ remedy: String) -> Admin.LinkFinding {
                Admin.LinkFinding(.lack, of: GroupsDuty.name, source.resource(id), problem, remedy: remedy)
            }
            guard !missing.isEmpty else {
                guard let renamed = own.first(where: { names[$0] ?? round.link.mirrorName(of: $0) != $0 }) else {
                    return nil
                }
                return lack(
                    "Streams application '\(id)' would not find its state, because '\(renamed)' has another name here",
                    "Mirror its topics with a link that has no prefix.")
            }
            let sorted = missing.sorted()
            let more = sorted.count > namedCountMax ? " and \(sorted.count - namedCountMax) more" : ""
            let list = sorted.prefix(namedCountMax).map { "'\($0)'" }.joined(separator: ", ") + more
            let subject =
                missing.isDisjoint(with: own) ? "group '\(id)' also reads" : "Streams application '\(id)' needs"
            return lack("\(subject) \(list), which the link leaves out", round.link.remedy(adding: sorted))
        }
    }
}

extension Link {
    /// How to have the link mirror topics that it leaves out.
    func remedy(adding topics: [String]) -> String {
        var wider = self
        wider.topics += topics
        let exclusions = topics.allSatisfy(wider.mirrors) ? "" : ", and end their exclusion with --remove-exclusions"
        return "Run 'myelin link alter \(name) --add-topics \(topics.joined(separator: ","))'\(exclusions)."
    }
}

extension LinkRound {
    /// The names here of the source's topics that any link has mirrored, or that the source mirrors from here.
    var namesHere: [String: String] {
        let links = image.links().filter { $0.sourceCluster == link.sourceCluster && $0.name != link.name }
        let mirrors = ([link] + links).flatMap { image.mirrors(of: $0.name) }.map { ($0.sourceTopic, $0.topic) }
        let copies = image.copies().filter { $0.cluster == link.sourceCluster }.map { ($0.name, $0.topic) }
        return Dictionary((mirrors + copies).compactMap { name, id in image.topic(id).map { (name, $0.name) } }) {
            first, _ in first
        }
    }

    /// Reports again what an earlier round has found.
    mutating func repeats(_ findings: [Admin.LinkFinding]) {
        for one in findings {
            switch one.kind {
            case .note: notes(one.resource, one.problem, remedy: one.remedy)
            case .lack: lacks(one.resource, one.problem, remedy: one.remedy)
            default: fails(one.resource, one.problem, remedy: one.remedy)
            }
        }
    }
}
