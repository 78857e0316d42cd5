// SPDX-License-Identifier: Apache-2.0

extension Connectors {
    /// A tenant's connectors with their last known states, sorted by name.
    public func entries(of tenant: String, in environment: String) throws -> [ConnectorEntry] {
        try list(of: tenant, in: environment).map(ConnectorEntry.init)
    }

    public func entry(of worker: ConnectWorker) throws -> WorkerEntry { WorkerEntry(worker) }
}
