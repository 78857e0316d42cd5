// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalService
internal import Tenancy

/// Starts the sinks that have got their access, and finishes interrupted starts and resets.
enum ConnectorStarts {
    private static let holds = [Connector.Hold.access, .offsets, .reset].map(\.rawValue)

    static let job = Job.inEachEnvironment("connector starts", seconds: 2) { portal, environment in
        let due = try await portal.store.read { rows in
            try holds.flatMap { try rows.all(Connector.self, where: "hold", is: $0) }
                .filter { $0.environment == environment.name && !$0.isBusy(at: rows.now) }
                .filter { try !$0.awaitsAccess || rows.connectors.missingAccess(of: $0).isEmpty }
                .compactMap { held in
                    try rows.connectors.worker(of: held.tenant, in: held.environment).map { (held, $0) }
                }
        }
        var failure: (any Error)?
        for (held, worker) in due {
            do {
                try await portal.service.connectors.start(held, on: worker, in: environment)
            } catch WorkerFault.unreachable, TenancyRefusal.conflict(.busy, _) {
                // The worker's state tells the team, or another portal is starting the connector.
                continue
            } catch {
                failure = failure ?? error
            }
        }
        if let failure { throw failure }
    }
    .woken(by: [.having(Connector.self, "hold", among: holds)])
}
