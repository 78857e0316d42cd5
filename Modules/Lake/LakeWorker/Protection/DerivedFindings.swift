// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DerivedProtection
internal import Primitives
internal import Settings
internal import Tenancy

/// What the brokers cannot know about the derived topics that an order reaches.
struct DerivedFindings {
    /// The outputs and dead-letter topics that may have got the subjects' records after the order was placed.
    private(set) var writtenTopics: [String] = []
    /// The outputs in which the order may have missed people.
    private(set) var checks: [Admin.Check] = []

    init(of order: Admin.ErasureDescription, in source: SourceCluster, _ rows: WorkerRows) async throws {
        let lineages = try await rows.read { [environment = source.environment] rows in
            try order.topics.compactMap { try rows.derivedLineage.lineage(of: $0, in: environment) }
        }
        for lineage in lineages where lineage.sourceTopics.contains(where: order.topics.contains) {
            writtenTopics += [lineage.topic, lineage.deadLetterTopic]
            let topics = ProtectedTopic.of(try await source.existingTopics(OutputProtection.topicNames(of: lineage)))
            // The brokers report an output without a subject.
            guard let output = topics[lineage.topic], output.protection.subject != .unnamed else { continue }
            var sources: [String: Protection] = [:]
            for origin in output.origins { sources[origin.topic] = topics[origin.topic]?.protection }
            let untraced = lineage.untracedSources(among: sources, by: output.protection.subject)
            let name = "derived:\(lineage.topic)"
            if let origin = untraced.first(where: order.topics.contains) {
                let reason =
                    "the records of the derived topic \(lineage.topic), which do not name the people of \(origin)"
                let remedy = "Its team deletes it, or sets its myelin.erasure.subject. Then repeat the order."
                checks.append(Admin.Check(name, unknownBecause: reason, remedy: remedy))
            } else if let time = lineage.subjectSetAt, order.orderedAt <= time {
                let reason = "the derived topic \(lineage.topic), which got another erasure subject after the order"
                checks.append(Admin.Check(name, unknownBecause: reason, remedy: "Repeat the order."))
            }
        }
    }
}
