// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalService
internal import Tenancy

// A hold is stored before the worker stops a connector, so a retry or a job can finish what a request has begun.
extension ConnectorService {
    /// Does what a held connector waits for. A sink has to have its access.
    func start(_ held: Connector, on worker: ConnectWorker, in environment: ClusterEnvironment) async throws {
        // Asking first spares the rows a claim in each round while the worker fails.
        guard let client = try await client(ifWorkerHas: held, worker, askingWithin: .question) else { return }
        let hasOffsets = held.hold == .offsets ? try await client.hasOffsets(held.name) : false
        let started = try await claiming(held) { claimed in
            guard claimed.hold == held.hold else { return }
            switch claimed.hold {
            case .access:
                try await protectDeadLetters(of: claimed, in: environment)
                await sinkService.announce(claimed.user, in: environment)
                try await client.perform(.resume, on: claimed.name)
                claimed.hold = nil
            case .offsets: try await startNew(&claimed, hasOffsets: hasOffsets, with: client)
            case .reset: try await reset(&claimed, with: client)
            case .decision, nil: break
            }
        }
        _ = try await entry(afterChanging: started, on: worker)
    }

    /// Stops the sources whose offsets may be ahead of their topics, and enters that in what the worker has reported.
    func stopSourcesAfterLoss(among managed: [Connector], _ seen: inout [ConnectorStatus], with client: ConnectClient)
        async throws
    {
        for (index, status) in seen.enumerated() {
            guard let source = managed.first(where: { $0.name == status.name }), source.mustStop(in: status.state)
            else { continue }
            do {
                _ = try await claiming(source) { claimed in
                    guard claimed.mustStop(in: status.state) else { return }
                    try await client.perform(.stop, on: claimed.name)
                    claimed.holdForLoss()
                    seen[index].take(ConnectorTask(id: -1, state: .stopped), tasks: [])
                }
            } catch TenancyRefusal.conflict(.busy, _), WorkerFault.refused {
                // Another portal or a request is changing it, or the worker is rebalancing. The next look tries again.
                continue
            }
        }
    }

    /// Connect keeps offsets by a connector's name, also after its deletion.
    func startNew(_ source: inout Connector, hasOffsets: Bool, with client: ConnectClient) async throws {
        try await client.perform(hasOffsets ? .stop : .resume, on: source.name)
        source.hold = hasOffsets ? .decision : nil
    }

    /// The hold stays only if the worker is down. A reset that it refuses, or in which it hangs, is not repeated.
    func reset(_ connector: inout Connector, with client: ConnectClient) async throws {
        try await client.perform(.stop, on: connector.name)
        do {
            try await client.resetOffsets(of: connector.name)
        } catch let fault as WorkerFault {
            if connector.hold == .reset { try await endReset(of: &connector, with: client) }
            throw fault
        }
        connector.noteReset()
        if !connector.awaitsAccess { try await endReset(of: &connector, with: client) }
    }

    private func endReset(of connector: inout Connector, with client: ConnectClient) async throws {
        let state = connector.stateAfterReset
        if state != .stopped { try await client.perform(state == .paused ? .pause : .resume, on: connector.name) }
        connector.endHold()
    }
}
