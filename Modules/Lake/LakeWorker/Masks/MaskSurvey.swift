// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Tenancy
internal import WireProtocol

/// The dry pass: finds the files that masks change, and counts what the topic cannot supply again. It writes nothing.
struct MaskSurvey {
    struct Finding {
        var isChanged = false
        var loss = LossCount()
        /// By partition, the first row that loses a value and whose record the topic has. Once retention passes it,
        /// the file is counted again.
        var firstSupplied: [Int: Offset] = [:]
        /// The schemas that the records need, and whether the registry had each. A change has the file counted again.
        var schemas: [SchemaTag: Bool] = [:]
    }

    struct Memory {
        /// All that the findings depend on, besides retention and their `schemas`.
        var basis = ""
        /// By the file's path.
        var findings: [String: Finding] = [:]
        var isUnfinished = false
    }

    /// The rows of one file whose records the topic may have, by partition and offset.
    private struct Candidates {
        var finding = Finding()
        var rows: [Int: [Offset: (time: Timestamp, needs: SchemaNeeds, columns: Set<String>)]] = [:]
        /// Rows that lose the same columns share one set.
        var sets: Set<Set<String>> = []
    }

    let round: TableRound
    let masker: TableMasker

    /// Continues the pass for one slice of time.
    ///
    /// - Returns: The files that change, as far as they are known.
    func run(on table: IcebergTable) async throws -> [(file: DataFile, loss: LossCount)] {
        let (memory, positions) = (round.memory, try await round.positions())
        // Nothing tells when compaction has removed a record, so an acceptance has such a table counted anew.
        let accepted = round.head.custody.wasCompacted ? round.entry.table.acceptedLoss : nil
        let basis = "\(masker.id) \(masker.rows.schemaGUIDs) \(positions.generation) \(accepted ?? "")"
        let known = memory.survey.basis == basis ? memory.survey.findings : [:]
        try await resolve(known.values.flatMap(\.schemas.keys))
        memory.survey = Memory(basis: basis)
        for file in table.files {
            guard let finding = known[file.path], finding.firstSupplied.allSatisfy({ round.mayHave($1, in: $0) }),
                finding.schemas.allSatisfy({ isKnown($0) == $1 })
            else { continue }
            memory.survey.findings[file.path] = finding
        }
        let end = round.now + TableRound.sliceDuration
        for file in table.files where memory.survey.findings[file.path] == nil {
            guard round.now < end else {
                memory.survey.isUnfinished = true
                break
            }
            let finding = try await finding(in: file, positions)
            memory.survey.findings[file.path] = finding
        }
        return table.files.compactMap { file in
            memory.survey.findings[file.path].flatMap { $0.isChanged ? (file, $0.loss) : nil }
        }
    }

    private func finding(in file: DataFile, _ positions: TablePositions) async throws -> Finding {
        let found = try await masker.read(file, into: Candidates()) { [round] found, row, masked in
            guard let columns = masked?.columns else { return }
            found.finding.isChanged = true
            guard !columns.isEmpty else { return }
            guard positions.loss(of: row) == nil, round.mayHave(row.offset, in: row.partition) else {
                return found.finding.loss.add(rowLosing: columns)
            }
            let shared = found.sets.insert(columns).memberAfterInsert
            found.rows[row.partition, default: [:]][row.offset] = (row.timestamp, SchemaNeeds(of: row), shared)
        }
        var finding = found.finding
        for (partition, rows) in found.rows.sorted(by: { $0.key < $1.key }) {
            var present: [Offset: [SchemaTag]] = [:]
            try await round.read(rows.keys.map(\.rawValue), of: partition) { record in
                guard let row = rows[record.offset], row.time == record.timestamp else { return }
                present[record.offset] = row.needs.tags(in: record)
            }
            let tags = Set(present.values.joined())
            try await resolve(tags)
            for tag in tags { finding.schemas[tag] = isKnown(tag) }
            for (offset, row) in rows {
                if present[offset]?.allSatisfy({ finding.schemas[$0] == true }) == true {
                    finding.firstSupplied[partition] = min(finding.firstSupplied[partition] ?? offset, offset)
                } else {
                    finding.loss.add(rowLosing: row.columns)
                }
            }
        }
        return finding
    }

    private func resolve(_ tags: some Sequence<SchemaTag>) async throws {
        for tag in tags { round.masking.expect(tag) }
        try await round.askRegistry(round.masking.resolve)
    }

    private func isKnown(_ tag: SchemaTag) -> Bool { round.masking.schema(tag) != nil }
}

extension TableRound {
    /// Whether the offset lies within the partition's log. The caller has checked that no partition has an error.
    func mayHave(_ offset: Offset, in partition: Int) -> Bool {
        guard topic.partitions.indices.contains(partition) else { return false }
        return topic.partitions[partition].logStartOffset <= offset && offset < topic.partitions[partition].logEndOffset
    }
}
