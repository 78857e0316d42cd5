// SPDX-License-Identifier: Apache-2.0

extension ClusterEnvironment {
    /// Runs `ask`, and cancels it after `timeout`. For work that can go on without the cluster's answer.
    func within(_ timeout: Duration, _ ask: @escaping @Sendable () async throws -> Void) async throws {
        try await withThrowingTaskGroup { group in
            group.addTask(operation: ask)
            group.addTask {
                try await Task.sleep(for: timeout)
                throw ClusterTrouble.unable(environment: name, because: "it does not answer")
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }
}
