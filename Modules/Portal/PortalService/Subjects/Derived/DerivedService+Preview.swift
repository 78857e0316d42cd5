// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import DuckDBProcess
package import PortalAPI
internal import Primitives
internal import RecordBatch
package import Tenancy
internal import Text

extension DerivedService {
    private static let previewRowCounts = 1...1_000
    private static let failureCountMax = 20
    private static let previewByteCountMax = 2 << 20

    /// Runs a query on the latest records of its input with the workers' engine, and writes that to the audit log.
    ///
    /// - Parameter host: The address of the client, for the audit log.
    package func preview(
        _ trial: DerivedTrial, of tenant: String, in environment: String?, by account: Account, from host: String
    ) async throws -> DerivedPreview {
        RequestTrail.note { $0.isDryRun = true }
        let limit = trial.limit ?? 100
        guard Self.previewRowCounts.contains(limit) else {
            throw TenancyRefusal.invalid(field: "limit", "has to be from 1 to 1000", validValue: "100")
        }
        let request = DerivedPlanner.Request(
            query: trial.query, key: trial.key, tenant: tenant, output: "\(tenant).preview",
            cluster: try self.environment(environment), account: account, anonymous: trial.anonymous)
        return try await binding(request) { bound, slot in
            await audit(bound.definition, request, from: host)
            let outcome = try await run(bound, for: request, during: slot)
            // The bill for the lookups is no change that the audit log has to name.
            RequestTrail.note { $0.rows = [] }
            try await requireUnchanged(bound, for: request)
            return DerivedPreview(
                DerivedCheck(bound), records: outcome.inputCount, rows: outcome.rows.suffix(limit).map(bound.cells),
                isCut: limit < outcome.rows.count, failures: Array(outcome.failures.prefix(Self.failureCountMax)),
                warnings: warnings(about: outcome, of: bound) + bound.protection.warnings)
        }
    }

    private func audit(_ definition: DerivedDefinition, _ request: DerivedPlanner.Request, from host: String) async {
        var action = PortalAction(host: host, action: "Query", outcome: .done)
        action.person = request.account.email
        action.personID = "\(request.account.email)/\(request.account.createdAt.rawValue)"
        action.resources = definition.sources.map { "topic:\($0.topic)" }
        action.detail =
            "environment=\(request.cluster.name), preview, query=\(SQLService.withoutValues(definition.query))"
        await context.auditLog.write(action)
    }

    private func run(_ bound: BoundQuery, for request: DerivedPlanner.Request, during slot: QuerySlot) async throws
        -> PreviewOutcome
    {
        let loan = TableCache.Loan()
        defer { loan.end() }
        var limits = DerivationLimits()
        limits.memoryBytes = slot.memoryBytes
        limits.outputByteCountMax = Self.previewByteCountMax
        limits.turn = min(clock.duration(of: .trial), (slot.end - clock.uptime) / (2 * bound.inputs.count))
        let folder = try planner.lakeService.requireAccess().dataDirectory
        let engine = DerivationEngine(
            bound.plan, sources: bound.inputs.map(\.source), schemaID: 0, duckDB: slot.duckDB, folder: folder,
            limits: limits)
        let groups = GroupProcess(bound.plan, schemaID: 0, duckDB: slot.duckDB, folder: folder, limits: limits)
        let lent = try await bound.lookups.lend(by: QueryPlan(), for: loan)
        await bound.lookups.meter(lent)
        await engine.setLookups(lent.tables)
        return try await firstToEnd {
            try await PreviewOutcome(of: bound, by: engine, groups)
        } _: {
            try await clock.sleep(for: slot.end - clock.uptime)
            throw DuckDBFault.timedOut
        }
    }

    /// No row leaves the portal after a mask or a revocation that came while the query ran.
    private func requireUnchanged(_ bound: BoundQuery, for request: DerivedPlanner.Request) async throws {
        let named = try await planner.sources(bound.analysis.streams + bound.analysis.lookups, for: request).named
        for (stream, before) in zip(bound.analysis.streams, bound.inputs.map(\.named.topic)) {
            let now = named[stream]?.topic
            guard now?.topicID == before.topicID, now?.maskedFields == before.maskedFields else {
                throw TenancyRefusal.conflict(.busy, "topic '\(before.name)' was changed meanwhile: ask again")
            }
        }
        try await bound.lookups.requireUnchanged()
    }

    private func warnings(about outcome: PreviewOutcome, of bound: BoundQuery) -> [String] {
        let input = bound.input
        var warnings = bound.unspelledNames.warning.map { [$0] } ?? []
        warnings += (bound.definition.encryption?.warnings ?? []) + bound.lookups.warnings
        if bound.definition.aggregate != nil {
            warnings.append("The preview totals only recent records. The derived topic totals its whole input.")
        } else if !input.named.isMasked, !input.named.topic.maskedFields.isEmpty {
            warnings.append("The preview reads masked fields as blanks. The derived topic reads their values.")
        }
        if bound.inputs.contains(where: \.sample.hasGaps) {
            warnings.append("The preview leaves out records that could not be masked.")
        }
        if outcome.isCut {
            warnings.append("The preview has reached its limits before it had tried all recent records.")
        }
        if outcome.failures.count > Self.failureCountMax {
            warnings.append("\(outcome.failures.count) of \(outcome.inputCount) records would become dead letters.")
        }
        return warnings
    }
}

/// What a query makes of the sampled records.
private struct PreviewOutcome: Sendable {
    /// The values of the output's records. Those of an aggregate are sorted by key.
    var rows: [SharedBytes] = []
    var failures: [DerivedPreview.Failure] = []
    var inputCount = 0
    var isCut = false

    init(of bound: BoundQuery, by engine: DerivationEngine, _ groups: GroupProcess) async throws {
        var partials: [[UInt8]] = []
        for (place, input) in bound.inputs.enumerated() {
            let slice = try await engine.run(input.sample.parts, ofStream: place)
            let topic = bound.inputs.count > 1 ? input.named.topic.name : nil
            rows += slice.records.map(\.value)
            partials += slice.partialGroups
            failures += slice.failures.map {
                .init(
                    topic: topic, partition: $0.origin.partition, offset: $0.origin.record.offset.rawValue,
                    error: $0.reason)
            }
            inputCount += slice.inputCount
            isCut = isCut || slice.isCut
        }
        guard bound.definition.aggregate != nil else { return }
        // The turn has the memory for one process.
        await engine.rest()
        let table = try GroupTable()
        _ = try await table.add([groups.initialGroups()] + partials, after: nil, publishes: false, by: groups)
        while await table.isStale {
            rows += try await table.publish(by: groups, byteCountMax: .max).rows.compactMap(\.value)
        }
    }
}

extension BoundQuery {
    /// A masked column was computed from blanks, which must not pass for its values.
    fileprivate func cells(of value: SharedBytes) -> [JSONValue] {
        let row = plan.row(of: value)
        return definition.columns.map { protection.maskedColumns.contains($0.name) ? "•••" : row[$0.name] ?? .null }
    }
}
