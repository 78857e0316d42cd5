// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import Derivation
internal import DuckDBProcess
internal import FlinkSQL
internal import Iceberg
internal import LakeRows
internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// Translates a query for Flink, with the columns that a derived topic would see. It creates nothing.
struct FlinkPlanner {
    /// Each costs a sample of its records.
    private static let topicCountMax = 20

    let planner: DerivedPlanner

    /// - Parameter empty: A script without tables.
    /// - Returns: Also the topics that the query reads.
    /// - Throws: `FlinkRefusal` if the query is valid, and has no script.
    func translate(_ request: DerivedPlanner.Request, in empty: FlinkScript) async throws -> (FlinkQuery, [OwnedTopic])
    {
        do {
            let (plan, inputs, topics) = try await bind(request)
            return (try FlinkQuery(plan, reading: inputs, into: request.output, in: empty), topics)
        } catch let denial as TableDenied {
            let topic = denial.topic.name
            throw TenancyRefusal.forbidden(
                needs: "a grant of team \(request.tenant) to read '\(topic)'. Ask for it: "
                    + "myelin request access APPLICATION \(topic) --purpose TEXT")
        } catch {
            throw planner.refusal(for: error, in: request.cluster)
        }
    }

    /// Refuses a derived topic, and offers a script only if the query has one.
    func refusal(of feature: StatefulFeature, for request: DerivedPlanner.Request) async -> TenancyRefusal {
        var (reason, trial) = (DerivedRefusal.needsState(feature).description, request)
        trial.present = nil
        let empty = FlinkScript(FlinkSettings(user: request.output, clientConfig: [:]), registryURL: nil)
        do {
            _ = try await translate(trial, in: empty)
            reason += ", or run it in Flink: `myelin flink script \(request.output) 'QUERY'`"
        } catch {
            // Only Flink can keep a join current, so the author has to know what stands in the way.
            if error is FlinkRefusal, [.twoStreams, .selfJoin, .outerJoin].contains(feature) {
                reason += ". It has no script for Flink: \(error)"
            }
        }
        return .conflict(.needsState, reason)
    }

    private func bind(_ request: DerivedPlanner.Request) async throws
        -> (BoundPlan, [TableName: FlinkInput], [OwnedTopic])
    {
        let slot = try await planner.sqlService.slot(in: request.cluster, for: request.account)
        defer { slot.release() }
        let limits = { slot.limits(rowCountMax: 1, byteCountMax: SQLService.answerByteCountMax) }
        let text = String(request.query.trimmingPrefix("\u{feff}"))
        let query = try await Query(checking: text, in: QuerySession(slot.duckDB), limits: limits())
        guard query.tables.count <= Self.topicCountMax else {
            throw DuckDBFault.refused("a script reads at most \(Self.topicCountMax) topics")
        }
        for name in query.tables.map(\.description) {
            for name in [name, QueriedState.baseName(of: name)].compactMap(\.self) {
                try await planner.provisioner.catalog(name, in: request.cluster)
            }
        }
        let (named, states) = try await planner.sources(query.tables, for: request)
        var inputs: [TableName: FlinkInput] = [:]
        for (table, source) in named {
            inputs[table] = try await input(source, named: table, isState: states.contains(table), for: request)
        }
        let tables = inputs.mapValues { ColumnRefusals.Table(topic: $0.topic, schema: $0.columns) }
        try await ColumnRefusals(tables: tables, coversCiphertext: true).require(query.columnCheck, limits: limits())
        let plan = try await query.bind(to: inputs.mapValues(\.columns), limits: limits())
        return (plan, inputs, Set(named.values.map(\.topic)).sorted { $0.name < $1.name })
    }

    /// The columns lack the masked fields, because a mask could not follow a field through Flink into the output.
    private func input(
        _ source: NamedSource, named table: TableName, isState: Bool, for request: DerivedPlanner.Request
    )
        async throws -> FlinkInput
    {
        let (topic, present) = (source.topic, request.present?.definition)
        let place = present?.inputs.firstIndex { $0.topic == topic.name } ?? present?.inputs.count ?? 0
        let bound = try await planner.input(source, at: place, isAggregated: true, for: request)
        // Compaction would decide which versions Flink counts, and retention which keys it knows.
        if isState, bound.live.settings["cleanup.policy"] != "compact" {
            throw FlinkRefusal("a current state needs cleanup.policy=compact in '\(topic.name)'")
        }
        if !isState, bound.live.isCompacted {
            throw FlinkRefusal("the rows of '\(topic.name)' change. Add _current to its name")
        }
        // A derived topic has the types to which it has widened, which the latest records may not show.
        let saved = topic.maskedFields.isEmpty ? present?.sources.first { $0.table == table.description } : nil
        var input = FlinkInput(topic: topic.name, columns: try await bound.columns(holding: saved?.savedColumns))
        input.schema = try await planner.recordService.writingSchemas(of: topic, for: request.account)[.value]?.schema
        (input.declaredTypes, input.isCurrentState) = (bound.source.declaredTypes, isState)
        input.isMasked = !topic.maskedFields.isEmpty
        for record in try bound.sample.parts.flatMap({ try $0.firstRecords() }) {
            input.sample.add(key: record.key?.array, value: record.value?.array)
        }
        return input
    }
}
