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
        return try await planner.binding(request) { bound, slot in
            await audit(bound.definition, request, from: host)
            let slice = try await run(bound, for: request, during: slot)
            // The bill for the lookups is no change that the audit log has to name.
            RequestTrail.note { $0.rows = [] }
            try await requireUnchanged(bound, for: request)
            let records = slice.records.suffix(limit)
            return DerivedPreview(
                DerivedCheck(bound), records: slice.inputCount,
                rows: records.map(bound.cells),
                isCut: records.count < slice.records.count,
                failures: slice.failures.prefix(Self.failureCountMax).map {
                    .init(partition: $0.origin.partition, offset: $0.origin.record.offset.rawValue, error: $0.reason)
                }, warnings: warnings(about: slice, of: bound) + bound.protection.warnings)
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
        -> DerivedSlice
    {
        let loan = TableCache.Loan()
        defer { loan.end() }
        var limits = DerivationLimits()
        limits.memoryBytes = slot.memoryBytes
        limits.outputByteCountMax = Self.previewByteCountMax
        limits.turn = min(clock.duration(of: .trial), (slot.end - clock.uptime) / 2)
        let engine = DerivationEngine(
            bound.plan, sources: bound.inputs.map(\.source), schemaID: 0, duckDB: slot.duckDB,
            folder: try planner.lakeService.requireAccess().dataDirectory, limits: limits)
        let lent = try await bound.lookups.lend(by: QueryPlan(), for: loan)
        await bound.lookups.meter(lent)
        await engine.setLookups(lent.tables)
        return try await firstToEnd {
            try await engine.run(bound.input.sample.parts)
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

    private func warnings(about slice: DerivedSlice, of bound: BoundQuery) -> [String] {
        let input = bound.input
        var warnings = bound.unspelledNames.warning.map { [$0] } ?? []
        warnings += (bound.definition.encryption?.warnings ?? []) + bound.lookups.warnings
        if !input.named.isMasked, !input.named.topic.maskedFields.isEmpty {
            warnings.append("The preview reads masked fields as blanks. The derived topic reads their values.")
        }
        if input.sample.hasGaps { warnings.append("The preview leaves out records that could not be masked.") }
        if slice.isCut { warnings.append("The preview has reached its limits before it had tried all recent records.") }
        if slice.failures.count > Self.failureCountMax {
            warnings.append("\(slice.failures.count) of \(slice.inputCount) records would become dead letters.")
        }
        return warnings
    }
}

extension BoundQuery {
    /// A masked column was computed from blanks, which must not pass for its values.
    fileprivate func cells(of record: DerivedRecord) -> [JSONValue] {
        let row = plan.row(of: record)
        return definition.columns.map { protection.maskedColumns.contains($0.name) ? "•••" : row[$0.name] ?? .null }
    }
}
