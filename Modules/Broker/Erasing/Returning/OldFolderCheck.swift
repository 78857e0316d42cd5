// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
package import ClusterControl
internal import Metadata
package import Primitives
internal import WireProtocol

/// The data folder of a broker. Every call throws `CancellationError` as soon as its task is cancelled.
package protocol FolderHost: Sendable {
    /// nil until the broker has registered.
    func passedErasures() async throws -> PassedErasures?

    /// The orders that `PassedErasures.droppedSince` asks for are running or done.
    func noteDroppedOrdersPlaced() async throws

    /// Replaces the topics of the last call, or those of the `StartHold`.
    ///
    /// - Parameters:
    ///   - forgotten: The topics of orders that the cluster is known to have forgotten.
    ///   - unchecked: Those that an operator may have served at their own risk.
    func withhold(forgotten: Set<TopicID>, unchecked: Set<TopicID>) async throws

    /// Whether another broker follows the same metadata as this one, and has settled its own `BackupCheck`.
    func isVouchedFor() async throws -> Bool

    func warn(_ message: String, limitedBy key: String) async throws
}

/// Places the orders again that a broker's data folder has missed. The shards withhold their topics until then.
package struct OldFolderCheck: Sendable {
    private static let turnMilliseconds: Int64 = 250
    /// A turn that fails may have read all of `__erasures`.
    private static let retryMilliseconds: Int64 = 2_000

    private let host: any FolderHost
    private let service: ErasureService

    package init(of host: any FolderHost, _ service: ErasureService) { (self.host, self.service) = (host, service) }

    /// Returns once the folder has missed nothing, which is at once for all but a restored one.
    func run() async {
        var placed: Set<String> = []
        do {
            while true {
                var pause = Self.turnMilliseconds
                if let passed = try await host.passedErasures() {
                    guard !passed.missed.isEmpty || passed.droppedSince != nil else { return }
                    if let cause = try await takeTurn(for: passed, &placed) {
                        pause = Self.retryMilliseconds
                        try await host.warn(
                            "the data folder is older than an erasure, and its topics are withheld: \(cause)",
                            limitedBy: "old folder")
                    }
                }
                try await service.runtime.sleep(milliseconds: pause)
            }
        } catch {
            precondition(error is CancellationError, "the check of the data folder has failed: \(error)")
        }
    }

    /// - Returns: Why an order cannot be placed.
    private func takeTurn(for passed: PassedErasures, _ placed: inout Set<String>) async throws -> String? {
        do { return try await placeMissed(by: passed, &placed) } catch {
            try Task.checkCancellation()
            return (error as? RPCError)?.message ?? "\(error)"
        }
    }

    private func placeMissed(by passed: PassedErasures, _ placed: inout Set<String>) async throws -> String? {
        let (archive, image) = (ErasureArchive(of: service.cluster), await service.cluster.image())
        var dropped: [ErasureOrder] = []
        if let since = passed.droppedSince {
            dropped = try await archive.all().filter { $0.progress.finishedAt ?? since >= since }.map(\.order).filter {
                image.erasure($0.id) == nil && passed.concerns($0)
            }
        }
        let due = (dropped + passed.unanswered).withoutRepetitions.filter { !placed.contains($0.id) }
        // New orders must still find room.
        let room = max(0, OrderErasure.openCountMax / 2 - image.openErasures().count)
        var obstacle = due.count > room ? "\(due.count - room) orders wait for others to finish" : nil
        for order in try await archive.restoringSubjects(of: Array(due.prefix(room))) {
            guard order.subjects != nil else {
                obstacle = "\(InternalTopic.erasures.name) lacks order \(order.id)"
                continue
            }
            try await service.placeAgain(order, by: "the data folder of broker \(service.cluster.broker.id)")
            placed.insert(order.id)
        }
        if obstacle == nil, passed.droppedSince != nil { try await host.noteDroppedOrdersPlaced() }
        return obstacle
    }
}
