// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Merges the states of an aggregate's groups, and makes their rows, in a DuckDB that has neither records nor lookups.
///
/// Calls must not overlap, and none may follow a fault or an outcome that `endsProcess`.
package final class GroupSession: Sendable {
    private static let cpuTimeMax = Duration.seconds(30)
    private static let outputByteCountMax = 64 << 20

    private let definition: ResidentQuery.Definition
    private let aggregate: AggregateAnalysis
    private let states: UnnamedFile
    private let session: Session
    private let merging, finalizing: String

    /// Starts the process. Call `prepare` next.
    package init(_ definition: ResidentQuery.Definition, by duckDB: DuckDB, in folder: String, memoryBytes: Int)
        throws(DuckDBFault)
    {
        guard let aggregate = definition.analysis.aggregate else { preconditionFailure("the query has no groups") }
        self.definition = definition
        self.aggregate = aggregate
        states = try UnnamedFile(in: folder)
        session = try Session(duckDB, readable: [states.path], memoryBytes: memoryBytes)
        merging = "SELECT \(StateValue.json(aggregate.values.map { ($0, $0.merged("a", "b")) })) FROM \(Self.lines)"
        let names = definition.fields.indices.map { "c\($0)" }
        let values = zip(definition.fields, names).map { field, name in
            if case .long = field.type { "\(name)::BIGINT" } else { field.type.printed(name) }
        }
        finalizing =
            "SELECT json_array(n,NULL,row(\(values.joined(separator: ",")))) "
            + "FROM query(\(SQL.encoded(aggregate.finalText))) AS rows(n,\(names.joined(separator: ",")))"
    }

    /// Of the process, since its start.
    package var cpuTime: Duration { session.cpuTime }
    /// The memory of the process after the last call.
    package var residentByteCount: Int { session.residentByteCount }

    /// Prints the groups that exist without any record, as `ResidentQuery` would.
    package func prepare() async throws(DuckDBFault) -> StatementOutcome {
        let partial = definition.analysis.tracedText
        // A struct cannot be empty.
        let members = ["unused BOOLEAN"] + aggregate.values.map { "\($0.name) \($0.storedType)" }
        let state = SQL.literal("STRUCT(\(members.joined(separator: ",")))")
        let finals = aggregate.values.map { ",\($0.finalized("a")) AS \($0.name)" }.joined()
        return try await run(
            SQL.emptyTables(definition.schemas) + RecordTracer.addingColumn(to: definition.analysis.streams) + [
                "CREATE TABLE \(StateValue.prototypes) AS FROM \(aggregate.source(ofPartial: partial)) LIMIT 0",
                "CREATE VIEW \(Self.lines) AS FROM read_json(\(SQL.literal(states.path)),format='newline_delimited',"
                    + "compression='uncompressed',hive_partitioning=false,maximum_object_size=\(1 << 20),"
                    + "columns={n:'BIGINT',a:\(state),b:\(state)})",
                "CREATE VIEW \(SQL.name(AggregateSplit.finalSource)) AS "
                    + "SELECT n AS \(AggregateSplit.numberColumn)\(finals) FROM \(Self.lines)",
                aggregate.printingGroups(ofPartial: partial),
            ])
    }

    /// Prints the merged state for each line `{"a":STATE,"b":STATE}`, in their order.
    package func merge(_ lines: SharedBytes) async throws(DuckDBFault) -> StatementOutcome {
        try await run([merging], on: lines)
    }

    /// Prints `[NUMBER,null,[values]]` for each line `{"n":NUMBER,"a":STATE}` whose group passes HAVING.
    package func finalize(_ lines: SharedBytes) async throws(DuckDBFault) -> StatementOutcome {
        try await run([finalizing], on: lines)
    }

    private static let lines = #"memory.main."state lines""#

    private func run(_ statements: [String], on lines: SharedBytes = .empty) async throws(DuckDBFault)
        -> StatementOutcome
    {
        try states.replace(with: lines)
        return try await session.run(
            statements, cpuTimeMax: Self.cpuTimeMax, inputByteCount: lines.count,
            outputBytesMax: Self.outputByteCountMax)
    }
}
