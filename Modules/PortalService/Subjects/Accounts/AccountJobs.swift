// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

extension Job {
    /// Deletes the tokens and sessions whose time is up.
    package static let tokenExpiry = Job.repeating("expiry", seconds: 1) { worker in
        let tokens = try await worker.store.read {
            try $0.all(
                AccessToken.self, where: "expiresAt", upTo: Timestamp.now.rawValue, atMost: PortalWorker.batchCount)
        }
        guard !tokens.isEmpty else { return }
        try await worker.store.change { draft in for token in tokens { draft.delete(token) } }
    }
}
