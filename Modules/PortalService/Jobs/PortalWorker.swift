// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import Tenancy

/// Runs the portal's jobs. Every portal has a worker, and each can do the work of all others.
package struct PortalWorker: Sendable {
    /// The most rows that a job puts into one change.
    static let batchCount = 200

    let service: SelfService
    let messenger: Messenger
    var store: TenancyStore { service.store }
    var provisioner: Provisioner { service.provisioner }

    package init(service: SelfService, messenger: Messenger) { (self.service, self.messenger) = (service, messenger) }

    /// Works until the task is cancelled.
    package func run(_ jobs: [Job]) async {
        await withDiscardingTaskGroup { group in
            for job in jobs { group.addTask { await job.run(self) } }
        }
    }

    /// Runs `body` at an interval, and logs an error only when it differs from the previous one.
    ///
    /// - Parameter waitsForTakeover: Whether the work rests while the portal stands by.
    func repeating(_ work: String, seconds: Int, waitsForTakeover: Bool = true, _ body: () async throws -> Void) async {
        var told = ""
        while !Task.isCancelled {
            do {
                if waitsForTakeover { try store.standing.check() }
                try await body()
                told = ""
            } catch is StandingBy {
                try? await Task.sleep(for: .seconds(1))
                continue
            } catch {
                guard !Task.isCancelled else { return }
                if told != "\(error)" { service.logger.warning("\(error)", metadata: ["work": "\(work)"]) }
                told = "\(error)"
            }
            try? await Task.sleep(for: .seconds(seconds))
        }
    }

    /// An unused portal must not create topics in the cluster, so work that writes waits for the first account.
    func awaitFirstAccount() async throws {
        while try await store.read({ try $0.page(Account.self, atMost: 1).isEmpty }) {
            try await Task.sleep(for: .seconds(1))
        }
    }
}
