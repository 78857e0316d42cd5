// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Governance
internal import Metadata
internal import Primitives

/// What a standby lacks for its portal to go on with the mirrored rows.
enum PortalCheck {
    private static let topic = InternalTopic.portal.name
    private static let resource = "topic:\(topic)"

    /// - Returns: False if the link can never mirror the rows.
    static func checkLink(in round: inout LinkRound) -> Bool {
        let link = round.link
        round.checkedCount = 1
        for (part, loss) in [(Link.Part.users, "keys"), (.acls, "grants")] where !link.parts.contains(part) {
            round.lacks(
                "", "the link leaves out '\(part.rawValue)', so the standby lacks the \(loss) of applications",
                remedy: "Add it with 'myelin link alter \(link.name) --with \(part.rawValue)'.")
        }
        if let own = round.image.topic(named: topic), round.image.mirror(own.id)?.link != link.name {
            round.lacks(
                resource, "the standby's portal has rows of its own, and the link never overwrites them",
                remedy: "Save its teams with 'myelin export'. Then delete the topics \(topic) and "
                    + "\(InternalTopic.portalUsage.name) on the standby.")
            return false
        }
        return true
    }

    /// - Returns: Whether the standby has the rows.
    static func checkRows(at found: SourceTopics, in round: inout LinkRound) -> Bool {
        guard round.image.topic(named: topic) != nil else {
            let cause = found.topics[topic] == nil ? "the source shows no topic" : "there is no mirror yet of"
            round.lacks(
                resource, "the standby lacks the portal's rows: \(cause) '\(topic)'",
                remedy: "Check that a portal keeps its rows in the source, and that the link's user may read them: "
                    + "by an ACL that names \(topic), or by a wildcard together with Alter on the cluster.")
            return false
        }
        return true
    }

    static func check(_ report: Admin.PortalReportRequest?, in round: inout LinkRound) {
        guard let report else {
            return round.lacks(
                resource, "no portal stands by on the mirrored rows",
                remedy: "Start a portal whose own cluster is the standby. It reports within ten seconds.")
        }
        if !report.problem.isEmpty { round.lacks(resource, report.problem, remedy: report.remedy) }
    }

    static func checkTopics(at found: SourceTopics, in round: inout LinkRound) {
        let mirrored = Set(round.image.mirrors(of: round.link.name).map(\.sourceTopic))
        let others = found.topics.keys.filter { !TopicNamespace.isPlatform($0) && !mirrored.contains($0) }.sorted()
        for state in others where state.hasSuffix("-state") {
            // Only the portal knows its derived topics, and each has dead letters.
            let output = String(state.dropLast("-state".count))
            guard mirrored.contains(output), found.topics["\(output)-dead-letters"] != nil else { continue }
            round.lacks(
                "topic:\(state)", "the link mirrors the aggregate '\(output)' without the states of its groups",
                remedy: "Add '\(state)' to the link's topics, with the aggregate's inputs and dead letters.")
        }
        guard let example = others.first else { return }
        round.notes(
            "",
            "the standby's portal would list topics that the link does not mirror: \(others.count), such as '\(example)'"
        )
    }
}
