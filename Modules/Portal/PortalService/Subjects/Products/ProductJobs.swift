// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Primitives
internal import RowStore
internal import Tenancy

extension Job {
    /// Reviews one product after the other, at a pace that leaves the cluster and the pages their time.
    package static let productReview = Job("products", seconds: 2, in: .eachEnvironment) { worker, environment in
        var review = ProductReview(worker: worker, environment: environment)
        return { _ in try await review.round() }
    }
    .woken(by: [.any(Product.self)])

    /// Retires the deprecated products whose end has come. The job that provisions grants then removes their rules.
    package static let productEnd = Job.repeating("product ends", seconds: 1) { worker in
        let due = try await worker.store.read {
            try $0.all(
                Product.self, where: "endsAt", upTo: worker.clock.expiryTime.rawValue, atMost: PortalWorker.batchCount)
        }
        for product in due { _ = try await worker.service.products.windDown(product) }
    }
    .woken(by: [.due(Product.self, "endsAt")])
}

private struct ProductReview {
    let worker: PortalWorker
    let environment: ClusterEnvironment
    var quiet = QuietUsage()

    mutating func round() async throws -> Duration {
        // The metadata has the settings and the policies. A change in the registry moves a bookmark in the rows.
        if environment.isLarge, let state = try? await environment.admin.call(Admin.brokerState, .init()) {
            let position = try await worker.store.read { try $0.positionBesidesHeartbeats() }
            let versions = [state.startedAt.rawValue, state.imageOffset.rawValue, position]
            if try await quiet.maySkipRound(of: worker, versions: versions) { return QuietUsage.rest }
        }
        guard let fault = try await reviewAll() else {
            quiet.noteRound(of: worker.service)
            return .zero
        }
        // The health of a cluster that does not answer says so already.
        if environment.health.answers { throw fault }
        return .zero
    }

    /// - Returns: Why the cluster could not be asked about some product.
    private func reviewAll() async throws -> (any Error)? {
        let names = try await worker.store.read {
            try $0.rows.ids(Product.kind, where: "environment", is: environment.name)
        }
        var fault: (any Error)?
        for name in names {
            guard let product = try await worker.store.read({ try $0.find(Product.self, name) }),
                product.state != .retired
            else { continue }
            fault = try await worker.service.products.review(product) ?? fault
            try await worker.clock.sleep(for: Job.rest(afterHandling: 10 * (1 + product.topics.count)))
        }
        return fault
    }
}
