// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension Connectors {
    /// A tenant's connectors with their last known states, sorted by name.
    public func entries(of tenant: String, in environment: String) throws -> [ConnectorEntry] {
        let worker = try worker(of: tenant, in: environment).map { try status(of: $0) }
        let managed = try list(of: tenant, in: environment).map {
            var entry = ConnectorEntry($0)
            entry.warnings = try gaps(of: $0)
            entry.needsKey = try needsKey($0)
            return try entry.showing(status(of: $0), on: worker)
        }
        let direct = try statuses(of: tenant, in: environment).filter { !$0.isManaged }.map {
            ConnectorEntry(name: $0.name, tenant: tenant, environment: environment, state: $0.state)
                .showing($0, on: $0.isRegistered ? worker : nil)
        }
        return (managed + direct).sorted { $0.name < $1.name }
    }

    public func entry(of worker: ConnectWorker) throws -> WorkerEntry {
        let status = try status(of: worker)
        var entry = WorkerEntry(worker)
        entry.state = status.state
        entry.cause = status.cause
        return entry
    }
}

extension ConnectorEntry {
    fileprivate func showing(_ status: ConnectorStatus?, on worker: WorkerStatus?) -> Self {
        var entry = self
        entry.worker = status?.worker
        entry.direction = direction ?? status?.direction
        if topics.isEmpty { entry.topics = status?.topics ?? [] }
        if let worker, worker.state == .unreachable {
            entry.state = .unreachable
            entry.cause = worker.cause
            entry.since = worker.since
        } else if let status, state != .waiting || status.state == .missing {
            entry.state = status.state
            entry.cause = status.cause
            entry.since = status.since
            entry.tasks = status.tasks
        }
        entry.health = entry.health(by: status)
        if let warning = status?.checkWarning { entry.warnings.append("It \(warning)") }
        entry.warnings += status?.risks ?? []
        if let count = status?.restarts.count, count > 0 {
            entry.warnings.append(
                "The portal has restarted it \(count == 1 ? "once" : "\(count) times") after a failure.")
        }
        if ![.running, .starting, .restarting].contains(entry.state), let warning = status?.slotWarning {
            entry.warnings.append(warning)
        }
        return entry
    }
}
