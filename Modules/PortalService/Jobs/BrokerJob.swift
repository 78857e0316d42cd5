// SPDX-License-Identifier: Apache-2.0

internal import AdminClient

extension Job {
    /// Keeps up with the brokers that join a cluster, so that the portal can do without those of its settings.
    package static let brokers = Job.inEachEnvironment { worker, environment in
        await worker.repeating("brokers", seconds: 10) { try await environment.admin.learnBrokers() }
    }
}
