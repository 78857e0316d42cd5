// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension ConnectorService {
    /// The connector's entry once its worker has accepted a change.
    func entry(afterChanging connector: Connector, on worker: ConnectWorker) async throws -> ConnectorEntry {
        try await store.read { try $0.connectors.entries(of: worker.tenant, in: worker.environment) }
            .first { $0.connector?.id == connector.id } ?? ConnectorEntry(connector)
    }
}
