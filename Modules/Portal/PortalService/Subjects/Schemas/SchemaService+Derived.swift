// SPDX-License-Identifier: Apache-2.0

internal import DerivedProtection
internal import MaskedReading
internal import PortalAPI
internal import SchemaRegistry
internal import Tenancy
internal import Text
internal import Transport

extension SchemaService {
    /// The derived topics that read a field which a proposed value schema removes or changes. A compatible schema can
    /// do that too.
    func brokenQueries(of topic: OwnedTopic, from old: ParsedSchema, to new: ParsedSchema, _ proposal: SchemaDefinition)
        async throws -> [BrokenQuery]
    {
        let readers = try await store.read { rows in
            try rows.derived.readers(of: topic.name, in: topic.environment).compactMap { derived in
                let contact = try rows.find(Tenant.self, derived.tenant)?.contact ?? ""
                return try rows.derivedLineage.current(of: derived).map { (derived, $0, contact) }
            }
        }
        guard !readers.isEmpty else { return [] }
        let registry = try await environment(topic.environment).registryCopy.latest()
        return try await WorkLane.run { budget in
            try budget.require(steps: proposal.text.utf8.count)
            let change = SchemaChange(of: topic.name, from: old, to: new, proposal, in: registry)
            return try readers.map { derived, query, contact in
                BrokenQuery(
                    topic: derived.topic, tenant: derived.tenant, contact: contact,
                    reasons: try change.losses(of: query))
            }.filter { !$0.reasons.isEmpty }
        }
    }
}
