// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import Iceberg
internal import LakeRows
internal import MaskedReading
internal import Primitives
internal import RecordBatch
internal import Tenancy

/// A topic that a query reads as a stream, with a sample of its records.
struct BoundInput: Sendable {
    private static let lineByteCountMax = 1 << 20

    let named: NamedSource
    let live: LiveTopic
    let sample: InputSample
    let source: StreamSource
    /// The types that its table declares.
    let columnTypes: [String: String]?

    /// The records that its columns have to hold.
    var evidence: [InputBatches] { sample.outgrown + sample.parts }

    /// The columns to which a query is bound.
    ///
    /// - Parameter saved: Those of the aggregate that is being edited. Its states have seen earlier records than the
    ///   sample, so inferred columns stay, and can only widen.
    func columns(holding saved: IcebergSchema?) async throws -> IcebergSchema {
        let sampled = try await source.columns(sampling: evidence)
        guard var kept = saved, OwnColumn.infersColumns(kept) else { return sampled }
        let records = try evidence.flatMap { part in
            try part.batches.filter { !$0.header.isControl && !$0.header.isEmpty }.flatMap { batch in
                var reader = try Records(batch, using: Decompressor())
                var records: [Record] = []
                while let record = try reader.next() { if record.offset >= part.start { records.append(record) } }
                return records
            }
        }
        while true {
            do { return try widened(kept, by: records) } catch {
                guard error.remaining != kept else { throw DerivationFault.maskedColumns(error.names) }
                kept = error.remaining
            }
        }
    }

    private func widened(_ saved: IcebergSchema, by records: [Record]) throws(MaskedColumns) -> IcebergSchema {
        let view = sample.masking.view
        let writer = StreamWriter(
            topic: named.topic.name, maskedFields: source.maskedFields, home: source.home, columns: saved, widens: true)
        writer.declare(source.declaredTypes)
        try writer.addLatestColumns(in: view.scope, view.registry, inferring: source.inference)
        var rest = records
        while !rest.isEmpty {
            let lines = StreamLines(capacity: Self.lineByteCountMax)
            guard try writer.write(rest, of: 0, to: lines, in: view.scope, view.registry, isLatest: true) == .limit
            else { break }
            rest.removeFirst(lines.recordCount)
        }
        return writer.schema
    }

    /// Refuses to aggregate records that are versions of rows.
    func requireEvents(with columns: IcebergSchema, namedInSQL table: String) throws(TenancyRefusal) {
        let names = Set(columns.fields.map(\.name))
        // Debezium marks a flattened event with the last of these fields.
        let isAggregate = OwnedTopic.marksAggregate(live.settings) || named.topic.isAggregate
        guard
            live.isCompacted || isAggregate || names.isSuperset(of: ["before", "after", "op", "source"])
                || names.contains("__deleted")
        else { return }
        throw .conflict(
            .needsState,
            "the rows of \(named.topic.name) change, so a total would count each version. Query \(table)"
                + "\(isAggregate ? "" : "_current") with `myelin sql`")
    }
}
