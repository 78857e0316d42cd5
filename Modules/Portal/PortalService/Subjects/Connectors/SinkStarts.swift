// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

/// Starts the sinks whose requests for access have been approved.
package enum SinkStarts {
    package static let job = Job.inEachEnvironment("connector starts", seconds: 2) { portal, environment in
        let due = try await portal.store.read { rows in
            try rows.all(Connector.self, where: "hold", is: Connector.Hold.access.rawValue)
                .filter { $0.environment == environment.name && !$0.isBusy(at: rows.now) }
                .filter { try rows.connectors.missingAccess(of: $0).isEmpty }
                .compactMap { sink in
                    try rows.connectors.worker(of: sink.tenant, in: sink.environment).map { (sink, $0) }
                }
        }
        var failure: (any Error)?
        for (sink, worker) in due {
            do {
                try await portal.service.connectors.start(sink, on: worker, in: environment)
            } catch WorkerFault.unreachable, TenancyRefusal.conflict(.busy, _) {
                // The worker's state tells the team, or another portal is starting the sink.
                continue
            } catch {
                failure = failure ?? error
            }
        }
        if let failure { throw failure }
    }
    .woken(by: [.having(Connector.self, "hold", among: [Connector.Hold.access.rawValue])])
}
