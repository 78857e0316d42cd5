// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

extension ConnectorService {
    func perform(
        _ action: ConnectorAction, on name: String, of tenant: String, in environment: String?, by account: Account
    ) async throws -> ConnectorEntry {
        let (connector, worker) = try await managed(name, of: tenant, in: environment, for: account, as: .developer)
        let client = try await client(for: connector, on: worker)
        let changed = try await claiming(connector) { claimed in
            let skipsRecords = claimed.lostRecords != nil && [.resume, .restart].contains(action)
            if let cause = claimed.holdCause ?? (skipsRecords ? Connector.lossCause : nil) {
                throw TenancyRefusal.conflict(.wrongState, "connector '\(name)' is waiting. \(cause.dropLast())")
            }
            try await client.perform(action, on: name)
        }
        return try await entry(afterChanging: changed, on: worker)
    }

    /// Asks the worker how far a connector has come.
    func offsets(of name: String, of tenant: String, in environment: String?, for account: Account) async throws
        -> ConnectorOffsets
    {
        let (connector, worker) = try await managed(name, of: tenant, in: environment, for: account, as: .developer)
        return try await client(for: connector, on: worker).offsets(of: name)
    }

    /// Stops a connector, deletes its offsets, and returns it to the state that it had.
    func resetOffsets(
        of name: String, of tenant: String, in environment: String?, accepting losses: [String], by account: Account
    )
        async throws -> ConnectorEntry
    {
        let (connector, worker) = try await managed(name, of: tenant, in: environment, for: account, as: .admin)
        if connector.direction == .source { try ConnectorLoss.unreadChanges.require(among: losses) }
        let client = try await client(for: connector, on: worker)
        if connector.direction == .source, try await client.isExactlyOnce(for: connector) {
            throw TenancyRefusal.conflict(
                .wrongState,
                "Kafka Connect hangs when it resets a source that uses transactions: restart the worker with "
                    + "exactly.once.source.support=disabled, and repeat the reset")
        }
        let changed = try await claiming(connector) { claimed in
            if claimed.hold == nil {
                let state = try await client.state(of: name)
                claimed = try await store.change { [claimed] in try $0.connectors.beginReset(of: claimed, from: state) }
            }
            try await reset(&claimed, with: client)
        }
        return try await entry(afterChanging: changed, on: worker)
    }

    /// Deletes a connector from its worker, and its application with the key and the grants. Its topics stay.
    ///
    /// - Parameter isForced: Goes on if the worker fails. Without its key, the connector can no longer read or write.
    func delete(
        _ name: String, of tenant: String, in environment: String?, isForced: Bool = false, by account: Account
    ) async throws {
        let (connector, worker) = try await managed(name, of: tenant, in: environment, for: account, as: .admin)
        let claimed = try await store.change { [end = claimEnd] in try $0.connectors.claim(connector, until: end) }
        let application = try await releasingOnFailure(claimed) {
            do {
                try await ConnectClient(worker, clock: clock, within: .call).delete(name)
            } catch let fault as WorkerFault {
                guard isForced else { throw fault }
            }
            return try await store.change { try $0.connectors.delete(claimed, by: account) }
        }
        if let application { try await provisioner.settle(application) }
        if connector.direction == .sink, let environment = try? self.environment(connector.environment) {
            await sinkService.announce(connector.user, in: environment)
        }
    }

    private func managed(
        _ name: String, of tenant: String, in environment: String?, for account: Account, as role: TenantRole
    ) async throws -> (connector: Connector, worker: ConnectWorker) {
        let environment = try await context.environmentName(environment)
        return try await store.read {
            try $0.connectors.connector(name, of: tenant, in: environment, for: account, as: role)
        }
    }

    /// A client that knows the connector's secrets, and so keeps them out of the worker's answers.
    private func client(for connector: Connector, on worker: ConnectWorker) async throws -> ConnectClient {
        guard let client = try await client(ifWorkerHas: connector, worker, askingWithin: .call) else {
            throw TenancyRefusal.conflict(
                .wrongState, "the worker does not have connector '\(connector.name)': save it again with its secrets")
        }
        return client
    }

    /// A client whose errors hide the secrets in the worker's copy of the connector.
    func client(ifWorkerHas connector: Connector, _ worker: ConnectWorker, askingWithin deadline: Deadline) async throws
        -> ConnectClient?
    {
        guard let copy = try await ConnectClient(worker, clock: clock, within: deadline).config(of: connector.name)
        else { return nil }
        return try ConnectClient(worker, clock: clock).hiding(
            ConnectorSecrets(of: copy, declared: connector.secretNames))
    }

    // MARK: Claims

    /// No request lasts longer.
    var claimEnd: Timestamp { clock.now.advanced(byMilliseconds: clock.milliseconds(of: .keyedRequest)) }

    /// Runs `work` while no other request can change the connector, and stores the row as `work` has left it, also
    /// after a failure.
    func claiming(_ connector: Connector, _ work: (inout Connector) async throws -> Void) async throws -> Connector {
        let claimed = try await store.change { [end = claimEnd] in try $0.connectors.claim(connector, until: end) }
        var changed = claimed
        do {
            try await work(&changed)
        } catch {
            await releaseAfterFailure(changed)
            throw error
        }
        return try await store.change { [changed] in try $0.connectors.release(changed) }
    }

    func releasingOnFailure<Value>(_ claimed: Connector, _ work: () async throws -> Value) async throws -> Value {
        do {
            return try await work()
        } catch {
            await releaseAfterFailure(claimed)
            throw error
        }
    }

    /// A task of its own also runs after a cancellation. If it fails, the claim expires.
    private func releaseAfterFailure(_ claimed: Connector) async {
        _ = await Task { try await store.change { try $0.connectors.release(claimed) } }.result
    }
}
