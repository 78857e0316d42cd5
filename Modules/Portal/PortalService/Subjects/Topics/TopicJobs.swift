// SPDX-License-Identifier: Apache-2.0

extension Job {
    /// Lists the columns of masked change streams in JSON, and masks those that may have been renamed. It also
    /// compares masks with a topic's first records.
    package static let columnWatch = Job("columns", seconds: 2, in: .eachEnvironment, needs: .account) {
        var watch = ColumnWatch(worker: $0, environment: $1)
        return { _ in try await watch.round() }
    }
    .woken(by: [.rows])
    .paced(.vigilant)

    /// Follows the topics that clients create and delete, and repairs the access rules and the protection that differ
    /// from the rows.
    package static let reconciliation = Job("reconciliation", seconds: 2, in: .eachEnvironment, needs: .account) {
        worker, environment in
        var reconciler = Reconciler(worker: worker, environment: environment)
        return { _ in
            try await reconciler.round()
            return .zero
        }
    }
    .woken(by: [.cluster, .rows, .round(of: .copies)])
    .paced(.vigilant)

    /// Finds the storage topics of Kafka Connect whose names the portal has not handed out, and withholds them.
    package static let storageTopics = Job("storage topics", seconds: 2, in: .eachEnvironment, needs: .account) {
        worker, environment in
        var watch = StorageWatch(worker: worker, environment: environment)
        return { _ in try await watch.round() }
    }
    .woken(by: [.usage, .cluster])
}
