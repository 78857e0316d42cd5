// SPDX-License-Identifier: Apache-2.0

/// Background work that every portal runs from its start until it stops.
///
/// Several portals run the same job at once, so a job has to be idempotent.
package struct Job: Sendable {
    /// Returns when its task is cancelled.
    let run: @Sendable (PortalWorker) async -> Void

    /// A job that runs `round` again and again, with a pause after each round.
    ///
    /// - Parameter name: Appears in the log beside the errors of a round.
    static func repeating(
        _ name: String, seconds: Int, _ round: @escaping @Sendable (PortalWorker) async throws -> Void
    ) -> Job {
        Job { worker in await worker.repeating(name, seconds: seconds) { try await round(worker) } }
    }

    /// A job with a task for each environment, so that a cluster that does not answer delays no other.
    static func inEachEnvironment(_ run: @escaping @Sendable (PortalWorker, ClusterEnvironment) async -> Void) -> Job {
        Job { worker in
            await withDiscardingTaskGroup { group in
                for environment in worker.service.environments { group.addTask { await run(worker, environment) } }
            }
        }
    }
}
