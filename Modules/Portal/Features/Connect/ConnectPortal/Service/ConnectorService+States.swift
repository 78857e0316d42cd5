// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ConnectModel
internal import PortalService
internal import Primitives
internal import Tenancy

extension ConnectorService {
    /// The connector's entry once its worker has accepted a change.
    func entry(afterChanging connector: Connector, on worker: ConnectWorker) async throws -> ConnectorEntry {
        try await store.change { try $0.connectors.noteChange(of: connector) }
        try await look(at: worker, withTopics: false)
        return try await store.read { try $0.connectors.entries(of: worker.tenant, in: worker.environment) }
            .first { $0.connector?.id == connector.id } ?? ConnectorEntry(connector)
    }

    /// Asks a worker about its connectors, stores its answer or its fault, and restarts those that are due.
    func look(at worker: ConnectWorker, withTopics: Bool) async throws {
        let life = (try? environment(worker.environment))?.health.info.lifeName ?? ""
        try await store.changeIfNeeded { try $0.connectors.noteGaps(on: worker, inCluster: life) }
        let askedAt = clock.now
        let managed = try await store.read { try $0.connectors.list(of: worker.tenant, in: worker.environment) }
        do {
            let client = try ConnectClient(worker, clock: clock, within: .question)
            var seen = try await client.reports(of: managed).map { $0.status(on: worker) }
            for (index, status) in seen.enumerated() {
                seen[index].isManaged = managed.contains { $0.name == status.name }
            }
            try await stopSourcesAfterLoss(among: managed, &seen, with: client)
            if withTopics { await addTopics(to: &seen, from: client) }
            let due = try await store.changeIfNeeded { [seen] in
                try $0.connectors.record(seen, from: worker, askedAt: askedAt)
            }
            for name in due {
                // A refused restart counts as one that has not helped, and so leads to the notice too.
                do { try await client.restartFailed(name) } catch WorkerFault.refused { continue }
            }
        } catch let fault as WorkerFault {
            try await store.changeIfNeeded { try $0.connectors.record(fault: "\(fault)", of: worker, askedAt: askedAt) }
        }
    }

    /// Takes a call for each connector. The rows keep earlier topics, so a slow worker's are complete after some looks.
    private func addTopics(to statuses: inout [ConnectorStatus], from client: ConnectClient) async {
        let end = clock.end(of: .question)
        for (index, status) in statuses.enumerated().shuffled() where clock.uptime < end {
            guard !status.isManaged || status.direction != .sink else { continue }
            // A worker with topic.tracking.enable=false refuses this.
            statuses[index].topics += (try? await client.topics(of: status.name)) ?? []
        }
    }
}
