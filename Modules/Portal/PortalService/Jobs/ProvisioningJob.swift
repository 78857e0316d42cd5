// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

extension Job {
    /// Applies the rows of these types that a crashed portal or an unreachable cluster left pending.
    package static func provisioning(_ types: [any Provisionable.Type]) -> Job {
        Job("provisioning", seconds: 1, in: .eachEnvironment) { worker, environment in
            var waiting: [RowKey: Timestamp] = [:]
            return { _ in
                try await worker.settleLeftOvers(of: types, in: environment, waiting: &waiting)
                return .zero
            }
        }
        .woken(by: types.map { .unsettled($0) })
    }

    package static let identities = Job("identities", seconds: 3, in: .eachEnvironment, needs: .account) {
        worker, environment in
        { _ in Job.rest(afterHandling: try await worker.reviewIdentities(in: environment)) }
    }
    .woken(by: [.cluster, .rows])
}

extension PortalWorker {
    /// How long the worker leaves a new row to the portal that wrote it and is probably applying it.
    private static let graceMilliseconds: Int64 = 2_000

    /// - Parameter waiting: When this worker first saw each pending row.
    fileprivate func settleLeftOvers(
        of types: [any Provisionable.Type], in environment: ClusterEnvironment, waiting: inout [RowKey: Timestamp]
    ) async throws {
        let rows = try await store.read { try $0.unsettled(of: types, in: environment.name) }
        let now = clock.now
        let earlier = waiting
        waiting = Dictionary(rows.map { ($0.key, earlier[$0.key] ?? now) }) { first, _ in first }
        for row in rows {
            let due =
                row.trouble?.nextAttemptAt
                ?? (waiting[row.key] ?? now).advanced(byMilliseconds: Self.graceMilliseconds)
            if due <= now { try await provisioner.settle(row) }
        }
    }
}

extension Provisionable {
    fileprivate var key: RowKey { RowKey(kind: Self.kind, id: id) }
}

extension StoredRows {
    /// The rows of these types that have not been applied to the cluster yet.
    package func unsettled(of types: [any Provisionable.Type], in environment: String) throws -> [any Provisionable] {
        try types.flatMap { try unsettled($0, in: environment) }
    }

    private func unsettled<R: Provisionable>(_ type: R.Type, in environment: String) throws -> [any Provisionable] {
        try [ProvisioningState.requested, .removing].flatMap { try all(type, where: "state", is: $0.rawValue) }
            .filter { $0.environment == environment }
    }
}
