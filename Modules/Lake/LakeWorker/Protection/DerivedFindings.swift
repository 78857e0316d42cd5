// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DerivedProtection
internal import Primitives
internal import Settings
internal import Tenancy

/// What the brokers cannot know about the derived topics that an order reaches.
struct DerivedFindings {
    /// The topics of queries that may have got the subjects' records after the order was placed.
    private(set) var writtenTopics: [String] = []
    /// Those among them whose worker writes nothing from when it learns of the order until the follow-up has ended.
    private(set) var heldTopics: [String] = []
    /// The topics in which the order may have missed people.
    private(set) var checks: [Admin.Check] = []
    /// A sentence for each aggregate whose totals stay.
    private(set) var remarks: [String] = []
    private let order: Admin.ErasureDescription

    init(of order: Admin.ErasureDescription, in source: SourceCluster, _ rows: WorkerRows) async throws {
        self.order = order
        let lineages = try await rows.read { [environment = source.environment] in
            try $0.derivedLineage.lineages(writing: order.topics, in: environment)
        }
        for lineage in lineages {
            let isReached = lineage.sourceTopics.contains(where: order.topics.contains)
            guard isReached || lineage.stateTopic != nil else { continue }
            let results = [lineage.topic] + [lineage.stateTopic].compactMap(\.self)
            if lineage.hasPersonalGroups { heldTopics += results }
            writtenTopics +=
                (lineage.hasPersonalGroups || lineage.stateTopic == nil ? results : []) + [lineage.deadLetterTopic]
            let topics = ProtectedTopic.of(try await source.existingTopics(OutputProtection.topicNames(of: lineage)))
            if lineage.stateTopic != nil,
                let derived = try await rows.read({ try $0.find(DerivedTopic.self, lineage.id) })
            {
                checkSubjects(of: results, topics)
                try await checkLetters(of: derived, in: source, rows)
            }
            // The brokers report a topic without a subject.
            let named = results.compactMap { topics[$0] }.first { $0.protection.subject != .unnamed }
            if let named { check(lineage, like: named, topics) }
        }
    }

    /// - Parameter output: The output, or a state topic that has outlived it.
    private mutating func check(
        _ lineage: DerivedLineage, like output: ProtectedTopic, _ topics: [String: ProtectedTopic]
    ) {
        var sources: [String: Protection] = [:]
        for origin in output.origins where origin.topic != lineage.topic {
            sources[origin.topic] = topics[origin.topic]?.protection
        }
        // An order for an aggregate's own topic can be about the people of any source.
        let isDirect = lineage.stateTopic != nil && [lineage.topic, lineage.stateTopic].contains(order.topic)
        let reached = isDirect ? lineage.sourceTopics : order.topics
        let untraced = lineage.untracedSources(among: sources, by: output.protection.subject)
        let name = "derived:\(lineage.topic)"
        if let origin = untraced.first(where: reached.contains) {
            let reason = "the records of the derived topic \(lineage.topic), which do not name the people of \(origin)"
            let remedy =
                lineage.stateTopic.map {
                    "Its team deletes it and \($0), or saves it with --anonymous if no group identifies a person."
                } ?? "Its team deletes it, or sets its myelin.erasure.subject."
            checks.append(Admin.Check(name, unknownBecause: reason, remedy: "\(remedy) Then repeat the order."))
        } else if let time = lineage.subjectSetAt, order.orderedAt <= time {
            let reason = "the derived topic \(lineage.topic), which got another erasure subject after the order"
            checks.append(Admin.Check(name, unknownBecause: reason, remedy: "Repeat the order."))
        } else if let remark = lineage.remark(onErasureIn: reached, given: sources) {
            remarks.append(remark)
        }
    }

    /// A worker drops only the groups that it has stamped, and would write the others again.
    private mutating func checkSubjects(of results: [String], _ topics: [String: ProtectedTopic]) {
        for name in results where order.topics.contains(name) {
            guard let subject = topics[name]?.protection.subject, subject != .unnamed, subject != .stampHeader else {
                continue
            }
            checks.append(
                Admin.Check(
                    "groups:\(name)",
                    unknownBecause: "the groups of the aggregate in \(name), which has a subject of its own",
                    remedy:
                        "Its team deletes the aggregate and its topics, gives the input a subject, and groups by that.")
            )
        }
    }

    /// The brokers read the dead letters of several inputs by each input's own subject, and not by the stamps, which
    /// would tell them that a mask has taken it out.
    private mutating func checkLetters(of derived: DerivedTopic, in source: SourceCluster, _ rows: WorkerRows)
        async throws
    {
        guard derived.definition.inputs.count > 1,
            try await rows.read({ try $0.derivedLineage.inputsWithHiddenSubjects(of: derived) })
                .contains(where: order.topics.contains),
            try await source.existingTopics([derived.deadLetterTopic]).flatMap(\.partitions)
                .contains(where: { $0.logStartOffset < $0.logEndOffset })
        else { return }
        checks.append(
            Admin.Check(
                "masked:\(derived.deadLetterTopic)",
                unknownBecause:
                    "the dead letters in \(derived.deadLetterTopic), whose subjects a masked grant may have hidden",
                remedy: "Its team trims that topic. Then repeat the order."))
    }
}
