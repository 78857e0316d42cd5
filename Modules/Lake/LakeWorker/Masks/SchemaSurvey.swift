// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import Primitives
internal import SchemaRegistry
internal import Tenancy

/// Completes a table's list of `UsedSchema`s from the records that its topic still has. A row does not name its schema,
/// and a mask may reach its columns only through an alias under that schema's subject.
struct SchemaSurvey {
    struct Memory {
        /// By partition, the offsets that are left. The writers of later rows list their schemas themselves.
        var rest: [Range<Offset>]
        var found: Set<UsedSchema> = []
    }

    let round: TableRound

    /// Continues the pass for one slice of time. The caller has checked that no partition has an error.
    ///
    /// - Throws: `RoundEnd.unfinished` once it has committed the list.
    func run(on table: IcebergTable) async throws {
        let ends = try await round.positions().offsets
        var memory = round.memory.schemaSurvey ?? Memory(rest: ends.map { Offset.zero..<$0 })
        round.memory.schemaSurvey = memory
        let deadline = round.now + TableRound.sliceDuration
        for (index, partition) in zip(memory.rest.indices, round.topic.partitions) {
            let end = min(memory.rest[index].upperBound, partition.lastStableOffset)
            while case let start = max(memory.rest[index].lowerBound, partition.logStartOffset), start < end {
                var named: Set<UsedSchema> = []
                let next = try await round.source.read(round.topic, partition: index, at: start) { record, _ in
                    named.formUnion(UsedSchema.all(namedBy: record))
                }
                memory.found = joining(memory.found, named.filter(needsListing))
                memory.rest[index] = min(next, end)..<end
                round.memory.schemaSurvey = memory
                guard round.now < deadline else { return }
            }
        }
        let text = IcebergTable.text(listing: joining(table.usedSchemas, memory.found), isComplete: true)
        try await round.commit(TableChange(summary: [IcebergTable.usedSchemasKey: text]))
        round.memory.schemaSurvey = nil
        throw RoundEnd.unfinished
    }

    /// A binary key can begin like the tag of a schema that does not exist.
    private func needsListing(_ schema: UsedSchema) -> Bool {
        let own = SubjectName(RecordPart.value.subject(of: round.topic.name).rawValue, in: .default)
        let holders = round.masking.registry.map(schema.holders) ?? []
        return !holders.isEmpty && !holders.contains { $0.subject == own }
    }

    private func joining(_ known: Set<UsedSchema>, _ new: Set<UsedSchema>) -> Set<UsedSchema> {
        known.union(new.subtracting(known).prefix(max(0, UsedSchema.countMax - known.count)))
    }
}
