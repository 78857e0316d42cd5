// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

/// A worker whose connectors the portal learns from its storage topics, which needs no route to the worker.
public struct WorkerStorage: Hashable, Sendable {
    public let environment, tenant, user: String

    public init(of user: String, tenant: String, in environment: String) {
        self.environment = environment
        self.tenant = tenant
        self.user = user
    }
}

extension Connectors {
    /// The existing topics that may have settings or states, for each worker that does not answer on a REST port.
    public func storageTopics(in environment: String) throws -> [WorkerStorage: [String]] {
        var topics: [WorkerStorage: [String]] = [:]
        for row in try all(WorkerTopic.self, where: "environment", is: environment) where row.state != .removing {
            guard row.isOfConnect, let user = row.users.first, row.name != WorkerTopic.Store.offset.topic(of: user),
                let topic = try find(OwnedTopic.self, row.id), !topic.tenant.isEmpty,
                // A copy has the connectors of another cluster, or of another time.
                try find(TopicMirror.self, row.id) == nil, UnmirroredTopic.origin(of: row.name) == nil,
                try find(WorkerStatus.self, ConnectWorker.id(environment, topic.tenant))?.storageUser != user
            else { continue }
            topics[WorkerStorage(of: user, tenant: topic.tenant, in: environment), default: []].append(row.name)
        }
        return topics
    }

    /// The rows that came from the storage of other workers than these.
    public func statuses(in environment: String, besides workers: Set<WorkerStorage>) throws -> [ConnectorStatus] {
        try all(ConnectorStatus.self, where: "environment", is: environment).filter {
            !$0.isRegistered
                && !workers.contains(WorkerStorage(of: $0.worker ?? "", tenant: $0.tenant, in: environment))
        }
    }
}
