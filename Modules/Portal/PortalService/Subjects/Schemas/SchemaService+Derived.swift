// SPDX-License-Identifier: Apache-2.0

internal import DerivedProtection
internal import Iceberg
internal import LakeFiles
internal import MaskedReading
internal import PortalAPI
internal import SchemaRegistry
internal import Tenancy
internal import Text
internal import Transport

extension SchemaService {
    /// The derived topics that read a field which a proposed value schema removes or changes. A compatible schema can
    /// do that too, and so can a first one.
    func brokenQueries(
        of topic: OwnedTopic, from old: ParsedSchema?, to new: ParsedSchema, _ proposal: SchemaDefinition,
        for account: Account
    ) async throws -> [BrokenQuery] {
        let (readers, isReader) = try await store.read { rows in
            let readers = try rows.derived.readers(of: topic.name, in: topic.environment).compactMap { derived in
                let contact = try rows.find(Tenant.self, derived.tenant)?.contact ?? ""
                return try rows.derivedLineage.current(of: derived).map { (derived, $0, contact) }
            }
            return (readers, try rows.lake.mayRead(topic, account, at: rows.now))
        }
        guard !readers.isEmpty else { return [] }
        let registry = try await environment(topic.environment).registryCopy.latest()
        return try await WorkLane.run { budget in
            try budget.require(steps: proposal.text.utf8.count)
            let change = old.map { SchemaChange(of: topic.name, from: $0, to: new, proposal, in: registry) }
            let plain = PlainJSONChange(of: topic.name, to: new, proposal, in: registry)
            return try readers.map { derived, query, contact in
                let reasons = try (change?.losses(of: query) ?? []) + plain.losses(of: query, namesFields: isReader)
                return BrokenQuery(
                    topic: derived.topic, tenant: derived.tenant, contact: contact, reasons: Set(reasons).sorted())
            }.filter { !$0.reasons.isEmpty }
        }
    }

    /// What a proposed value schema does to a table that has read the topic's plain JSON.
    func tableLosses(
        of topic: OwnedTopic, isFirst: Bool, to new: ParsedSchema, _ proposal: SchemaDefinition, for account: Account
    ) async throws -> [String] {
        let (entry, isServed) = try await store.read { [region = lake?.region] rows -> (LakeEntry?, Bool) in
            guard let entry = try rows.lake.entry(topic.id) else { return (nil, false) }
            let isWithheld = try rows.lake.missingProtection(of: entry, inRegion: region) != nil
            return (entry, try !isWithheld && rows.lake.mayRead(topic, account, at: rows.now))
        }
        guard let entry, entry.head.recordCount > 0, isFirst || entry.table.infersColumns == true else { return [] }
        let infers = entry.table.infersColumns == true
        let cluster = try environment(topic.environment)
        // An account that is not served the table learns nothing of its columns.
        var schema: IcebergSchema?
        if isServed, let files = lake?.files, let file = entry.head.metadataFile {
            // A lake that does not answer must not hold up a schema.
            schema = try? await cluster.within(.pagePart) { try await files.metadata(at: files.url(of: file)).schema }
            if schema == nil { return ["its columns cannot be compared, because the lake does not answer"] }
        }
        let registry = try await cluster.registryCopy.latest()
        return try await WorkLane.run { [schema] budget in
            try budget.require(steps: proposal.text.utf8.count)
            return PlainJSONChange(of: topic.name, to: new, proposal, in: registry)
                .losses(ofTable: schema, infersColumns: infers)
        }
    }
}
