// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

/// Has the workers of one environment validate their running Debezium sources, which connects to the databases.
struct SourceChecks {
    private static let callCountMax = 8
    private static let intervalSeconds: Int64 = 120

    let portal: PortalWorker
    let environment: String
    /// A changed source is another key, and so is due at once.
    var askedAt: [Connector: Duration] = [:]

    mutating func round() async throws -> Duration {
        let all = try await portal.store.read { [environment] rows in
            try rows.all(ConnectWorker.self, where: "environment", is: environment).flatMap { worker in
                try rows.connectors.sourcesToCheck(on: worker, runningFor: Self.intervalSeconds, at: rows.now)
                    .map { (source: $0, worker: worker) }
            }
        }
        let now = portal.clock.uptime
        askedAt = askedAt.filter { now < $0.value + .seconds(Self.intervalSeconds) }
        let due = all.filter { askedAt[$0.source] == nil }.shuffled()
        for (source, _) in due { askedAt[source] = now }
        try await withThrowingTaskGroup(of: Void.self) { [portal] group in
            for (place, next) in due.enumerated() {
                if place >= Self.callCountMax { try await group.next() }
                group.addTask { try await portal.service.connectors.checkCopy(of: next.source, on: next.worker) }
            }
            try await group.waitForAll()
        }
        return Job.rest(afterHandling: all.count)
    }
}

extension ConnectorService {
    fileprivate func checkCopy(of source: Connector, on worker: ConnectWorker) async throws {
        // The states tell of a worker that does not answer, and of a missing connector.
        guard let client = try? ConnectClient(worker, clock: clock),
            let copy = try? await client.config(of: source.name)
        else { return }
        let error = try await firstError(in: copy, of: source, from: client)
        try await store.changeIfNeeded { try $0.connectors.record(checkError: error, of: source) }
    }

    private func firstError(in copy: [String: String], of source: Connector, from client: ConnectClient) async throws
        -> String?
    {
        let plugin = ConnectorPlugin(className: source.className, type: .source)
        do {
            let answer = try await client.validate(copy, with: plugin)
            let validation = ConnectorValidation(
                answer, of: copy, declared: source.secretNames + answer.secretNames, plugin: plugin, problems: [:])
            return validation.fields.flatMap(\.errors).first
        } catch is WorkerFault {
            // Its message may quote the value of a variable, which only a complete answer lets the portal hide.
            return "The validation did not finish. See the worker's log."
        }
    }
}
