// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tables
internal import Tenancy

extension Job {
    /// Reviews one product after the other, at a pace that leaves the cluster and the pages their time.
    package static let productReview = Job.inEachEnvironment("products", seconds: 2) { worker, environment in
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
        // The health of a cluster that does not answer says so already.
        if let fault, environment.health.answers { throw fault }
    }
    .woken(by: [.any(Product.self)])

    /// Retires the deprecated products whose end has come. The job that provisions grants then removes their rules.
    package static let productEnd = Job.repeating("product ends", seconds: 1) { worker in
        let due = try await worker.store.read {
            try $0.all(Product.self, where: "endsAt", upTo: $0.now.rawValue, atMost: PortalWorker.batchCount)
        }
        for product in due { _ = try await worker.service.products.windDown(product) }
    }
    .woken(by: [.due(Product.self, "endsAt")])
}
