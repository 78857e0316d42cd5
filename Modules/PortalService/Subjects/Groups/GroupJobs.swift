// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension Job {
    /// Samples the lag of all groups.
    package static let groups = Job.inEachEnvironment { worker, environment in
        await worker.repeating("groups", seconds: 5) {
            let duration = try await ContinuousClock().measure { try await environment.readGroups() }
            // A cluster with many groups spends about a twentieth of its time answering, at most.
            try await Task.sleep(for: min(duration * 20, .seconds(50)))
        }
    }
}
