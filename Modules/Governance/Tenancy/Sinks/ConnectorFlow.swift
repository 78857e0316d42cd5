// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// What one connector moves between topics and another system.
public struct ConnectorFlow: Sendable {
    /// Unique in an environment, and valid as the name of a copy.
    public let name: String
    public let tenant: String
    /// The application whose key it uses.
    public let user: String
    public let isSink: Bool
    /// False if it was made directly on a worker, and so shares that worker's key.
    let isManaged: Bool
    /// Empty for a managed source, because all that its key writes is its own.
    let topics: [String]
    /// A source's topics are named `PREFIX.SCHEMA.TABLE`.
    let topicPrefix: String?
    public let system: ExternalSystem?
    /// That of its worker.
    let region: String?

    /// Whether what its user reads from the topic goes to its system.
    public func reads(_ topic: String) -> Bool { isSink && (isManaged || topics.contains(topic)) }

    /// Whether what its user writes to the topic comes from its system. A sink's dead letters do not.
    public func writes(_ topic: String) -> Bool {
        // The system of such a source is a Kafka cluster, which may be this one.
        let copiesTopics = ["Mirror", "Replicator"].contains { system?.product.hasPrefix($0) == true }
        return !isSink && !copiesTopics && (isManaged || topics.contains(topic))
    }

    /// The datasets of OpenLineage in its system that these topics come from or go to.
    public func datasets(behind topics: [String]) -> [(namespace: String, name: String)] {
        let prefix = "\(topicPrefix ?? user)."
        let tables = topics.filter { !isSink && $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
            .filter { $0.contains(".") }
        guard let system, let whole = system.dataset(of: nil) else { return [] }
        return tables.isEmpty ? [whole] : tables.compactMap { system.dataset(of: $0) }
    }
}

extension Sinks {
    /// The flows of sources and sinks.
    ///
    /// - Parameter tenant: Nil for all tenants.
    public func flows(of tenant: String?, in environment: String) throws -> [ConnectorFlow] {
        let workers = try list(ConnectWorker.self, of: tenant, in: environment)
        let regions = Dictionary(workers.map { ($0.tenant, $0.region) }) { $1 }.compactMapValues(\.self)
        let managed = try list(Connector.self, of: tenant, in: environment).map {
            ConnectorFlow(
                name: $0.user, tenant: $0.tenant, user: $0.user, isSink: $0.direction == .sink, isManaged: true,
                topics: $0.topics, topicPrefix: $0.topicPrefix, system: try system(of: $0), region: regions[$0.tenant])
        }
        let direct = try list(ConnectorStatus.self, of: tenant, in: environment).filter {
            !$0.isManaged && $0.direction != nil
        }
        return managed
            + direct.map {
                ConnectorFlow(
                    name: $0.flowName, tenant: $0.tenant, user: $0.worker ?? $0.flowName, isSink: $0.direction == .sink,
                    isManaged: false,
                    topics: $0.topics, topicPrefix: nil, system: $0.system,
                    region: $0.isRegistered ? regions[$0.tenant] : nil)
            }
    }

    /// The worker's later report wins, because a request can fail after the worker has taken its settings.
    private func system(of connector: Connector) throws -> ExternalSystem? {
        guard let status = try rows.connectors.status(of: connector), status.askedAt > connector.changedAt else {
            return connector.system
        }
        return status.system ?? connector.system
    }
}

extension ConnectorStatus {
    /// `WORKER.NAME`, which no application has. Connect allows any name, and a checksum keeps the changed ones apart.
    fileprivate var flowName: String {
        let plain = String(name.filter { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }.prefix(100))
        let mark = plain == name ? "" : "-\(String(CRC32C.checksum(of: Array(name.utf8)), radix: 16))"
        return "\(worker ?? "\(tenant)._worker").\(plain)\(mark)"
    }
}
