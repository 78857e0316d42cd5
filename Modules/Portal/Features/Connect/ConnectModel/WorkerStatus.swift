// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

/// Whether a registered worker answers. It has the id of its `ConnectWorker`, and is written only when it changes.
public struct WorkerStatus: Row, Hashable {
    public static let kind = "connect-worker-status"
    /// Connect accepts a change first, and carries it out afterwards.
    private static let settlingMilliseconds: Int64 = 30_000

    let environment, tenant, url: String
    public internal(set) var state = ConnectorState.unknown
    var cause: String?
    var since = Timestamp(0)
    /// The user whose storage topics have the same connectors, and so need not be read.
    var storageUser: String?
    /// When one of its connectors was last changed or restarted, or got another state.
    var changedAt = Timestamp(0)

    init(_ worker: ConnectWorker) {
        environment = worker.environment
        tenant = worker.tenant
        url = worker.url
    }

    public var id: String { ConnectWorker.id(environment, tenant) }

    /// Whether further changes are likely soon.
    public func isSettling(at now: Timestamp) -> Bool {
        now < changedAt.advanced(byMilliseconds: Self.settlingMilliseconds)
    }
}

extension Connectors {
    /// What is known of an earlier address does not count.
    public func status(of worker: ConnectWorker) throws -> WorkerStatus {
        try find(WorkerStatus.self, worker.id).flatMap { $0.url == worker.url ? $0 : nil } ?? WorkerStatus(worker)
    }
}
