// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

extension Connectors {
    /// The flows of sources and sinks.
    ///
    /// - Parameter tenant: Nil for all tenants.
    func flows(of tenant: String?, in environment: String) throws -> [ConnectorFlow] {
        let workers = try rows.sinks.list(ConnectWorker.self, of: tenant, in: environment)
        let regions = Dictionary(workers.map { ($0.tenant, $0.region) }) { $1 }.compactMapValues(\.self)
        let managed = try rows.sinks.list(Connector.self, of: tenant, in: environment).map {
            ConnectorFlow(
                name: $0.user, tenant: $0.tenant, user: $0.user, isSink: $0.direction == .sink, isManaged: true,
                topics: $0.topics, topicPrefix: $0.topicPrefix, system: try system(of: $0), region: regions[$0.tenant])
        }
        let direct = try rows.sinks.list(ConnectorStatus.self, of: tenant, in: environment).filter {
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
        guard let status = try status(of: connector), status.askedAt > connector.changedAt else {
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
