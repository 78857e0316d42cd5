// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess

extension DerivedService {
    func bind(_ request: DerivedPlanner.Request) async throws -> BoundQuery {
        try await binding(request) { bound, _ in bound }
    }

    /// Like `DerivedPlanner.binding`. The refusal of a query that needs state offers Flink if the query has a script.
    func binding<Value>(_ request: DerivedPlanner.Request, _ use: (BoundQuery, QuerySlot) async throws -> Value)
        async throws -> Value
    {
        do { return try await planner.binding(request, use) } catch DerivedRefusal.needsState(let feature) {
            throw await FlinkPlanner(planner: planner).refusal(of: feature, for: request)
        }
    }
}
