// SPDX-License-Identifier: Apache-2.0

internal import Settings
internal import Tenancy

/// Compares masks with the fields of a topic, because a mask that matches none hides nothing.
///
/// While a topic has neither a schema nor records, nobody can tell. Its masks are then accepted, and its masked readers
/// wait until each has matched.
///
/// - SeeAlso: docs/reference/masking.md
struct MaskCheck: Sendable {
    struct Findings: Sendable {
        /// For each mask, whether it matches a field.
        var matches: [String: Bool] = [:]
        /// A clause about the masks that miss the fields which the topic has; nil if there are none.
        var mismatch: String?
    }

    /// Copies of copies are followed this far.
    private static let originDepthMax = 4

    let provisioner: Provisioner
    let environment: ClusterEnvironment

    /// Compares those of the masks that have not matched before. It stores nothing.
    func findings(for masks: [String], of topic: OwnedTopic) async throws -> Findings {
        let open = try await unproved(among: masks, of: topic)
        guard !open.isEmpty else { return Findings() }
        let (unmatched, wrong, known) = try await environment.within(.call) { try await compare(open, with: topic) }
        var findings = Findings(matches: Dictionary(open.map { ($0, !unmatched.contains($0)) }) { $1 })
        guard !wrong.isEmpty else { return findings }
        findings.mismatch = try await ScanWorker.searching.run { _ in
            // The keys inside a masked object can be data.
            let hidden = FieldMask(topic.maskedFields)
            return FieldMask.mismatch(of: wrong, among: known.ownPaths.filter { !hidden.hides(field: $0.dropLast()) })
        }
        return findings
    }

    /// Refuses a masked grant under a mask that misses the topic's fields, and lets it wait if no field is known yet.
    func requireMatches(in topic: OwnedTopic) async throws {
        let findings = try await findings(for: topic.maskedFields, of: topic)
        if let mismatch = findings.mismatch {
            throw TenancyRefusal.conflict(
                .protected, "a masked grant may reveal what the masks of '\(topic.name)' are for, because \(mismatch)")
        }
        try await store(findings, of: topic)
    }

    /// Ends the wait of a topic's masked readers if its masks match by now.
    ///
    /// - Returns: `Findings.mismatch`.
    @discardableResult
    func repeatIfReadersWait(for topic: OwnedTopic) async throws -> String? {
        let findings = try await findings(for: topic.unmatchedMasks, of: topic)
        try await store(findings, of: topic)
        return findings.mismatch
    }

    private func store(_ findings: Findings, of topic: OwnedTopic) async throws {
        guard findings.matches.contains(where: { topic.maskMatches?[$0.key] != $0.value }) else { return }
        try await provisioner.store.changeIfNeeded {
            try $0.protections.note(maskMatches: findings.matches, of: topic.id)
        }
        guard !topic.unmatchedMasks.isEmpty || findings.matches.values.contains(false) else { return }
        try await provisioner.settleAccess(
            AccessScope(environment: topic.environment, topic: topic.name), in: environment)
    }

    private func unproved(among masks: [String], of topic: OwnedTopic) async throws -> [String] {
        let open = FieldMask(masks).unmatched(among: [])
            .filter { topic.maskMatches?[$0] != true && !topic.maskedFields.contains("\($0)?") }
        guard !open.isEmpty else { return [] }
        let computed = try await provisioner.store.read { try Self.computedMasks(of: topic, in: $0) }
        return open.filter { !computed.contains($0) }
    }

    /// The masks that the portal has derived from a query. They cover all that a column or a header may hold, so they
    /// need not match. A mask that the team has added is in `maskMatches`.
    private static func computedMasks(of topic: OwnedTopic, in rows: StoredRows) throws -> [String] {
        let headers = [QueryLineage.subjectHeader, QueryLineage.keyHeader]
        guard try rows.find(DerivedLineage.self, topic.id) != nil else { return headers }
        let inherited = try topic.origins.flatMap {
            try rows.find(OwnedTopic.self, OwnedTopic.id(topic.environment, $0.topic))?.maskedFields ?? []
        }
        return headers + topic.maskedFields.filter { topic.maskMatches?[$0] == nil && !inherited.contains($0) }
    }

    /// - Returns: The masks that match no field, and those of them that the known fields prove `wrong`.
    private func compare(_ masks: [String], with topic: OwnedTopic, depth: Int = 0) async throws
        -> (unmatched: [String], wrong: [String], known: KnownFields)
    {
        func unmatched(among known: KnownFields) async throws -> [String] {
            try await ScanWorker.searching.run { _ in FieldMask(masks).unmatched(among: Array(known.paths)) }
        }
        var known = try await KnownFields.inSchemas(of: topic.name, in: environment)
        var open = try await unmatched(among: known)
        if !open.isEmpty, topic.topicID != nil {
            try await known.addSample(in: environment)
            open = try await unmatched(among: known)
        }
        var wrong = known.hasValueFields ? open : []
        // A copy inherits all masks of its origins, also for the fields that it leaves out.
        for name in topic.origins.map(\.topic) where !open.isEmpty && depth < Self.originDepthMax {
            let id = OwnedTopic.id(topic.environment, name)
            guard let origin = try await provisioner.store.read({ try $0.find(OwnedTopic.self, id) }) else { continue }
            let inherited = open.filter { FieldMask.additions(in: [$0], to: origin.maskedFields).isEmpty }
            // A mask that the origin spells with a `?` needs no match.
            let unproved = try await unproved(among: inherited.filter(origin.maskedFields.contains), of: origin)
            let there = unproved.isEmpty ? nil : try await compare(unproved, with: origin, depth: depth + 1)
            open.removeAll { inherited.contains($0) && there?.unmatched.contains($0) != true }
            wrong = wrong.filter { !inherited.contains($0) } + (there?.wrong ?? [])
        }
        return (open, wrong, known)
    }
}

extension Provisioner {
    func masks(in environment: ClusterEnvironment) -> MaskCheck {
        MaskCheck(provisioner: self, environment: environment)
    }
}
