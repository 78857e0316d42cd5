// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

extension Job {
    /// Ends the access whose time is up.
    package static let accessExpiry = Job.repeating("access expiry", seconds: 1) { worker in
        let accesses = try await worker.store.read {
            try $0.all(
                TopicAccess.self, where: "expiresAt", upTo: $0.now.rawValue, atMost: PortalWorker.batchCount)
        }
        for access in accesses where access.state != .removing {
            let ended = try await worker.store.change { draft in
                try draft.requests.expire(access.id)
                return try draft.find(TopicAccess.self, access.id)
            }
            if let ended { try await worker.provisioner.settle(ended) }
        }
    }
    .woken(by: [.due(TopicAccess.self, "expiresAt")])
}
