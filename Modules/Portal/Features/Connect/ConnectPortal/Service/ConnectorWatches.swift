// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
package import PortalService
internal import Tenancy

/// The jobs that gather the states of connectors.
package enum ConnectorWatches {
    static let jobs = [storedConnectors, connectorStates, unreachableWorkers, sourceChecks, progressChecks]

    private static let storedConnectors = Job("stored connectors", seconds: 5, in: .eachEnvironment) {
        var watch = StoredConnectorWatch(portal: $0, environment: $1)
        return { _ in try await watch.round() }
    }
    .woken(by: [.any(WorkerTopic.self)])

    private static let sourceChecks = Job("source checks", seconds: 15, in: .eachEnvironment) { portal, environment in
        var checks = SourceChecks(portal: portal, environment: environment.name)
        return { _ in try await checks.round() }
    }
    .woken(by: [.any(ConnectWorker.self)])

    private static let progressChecks = Job("connector progress", seconds: 5, in: .eachEnvironment) {
        var checks = ProgressChecks(portal: $0, cluster: $1)
        return { _ in try await checks.round() }
    }
    .woken(by: [.any(Connector.self)])

    package static let connectorStates = watchingWorkers("connector states", thatAreUnreachable: false)
    /// A job of its own, so that its timeouts do not delay the news of the workers that answer.
    private static let unreachableWorkers = watchingWorkers("unreachable workers", thatAreUnreachable: true)

    private static func watchingWorkers(_ name: String, thatAreUnreachable: Bool) -> Job {
        Job(name, seconds: 2, in: .eachEnvironment) { portal, environment in
            var watch = WorkerWatch(portal: portal, environment: environment.name, takesUnreachable: thatAreUnreachable)
            return { _ in try await watch.round() }
        }
        .woken(by: [
            thatAreUnreachable
                ? .having(WorkerStatus.self, "state", among: [ConnectorState.unreachable.rawValue])
                : .any(ConnectWorker.self)
        ])
    }
}
