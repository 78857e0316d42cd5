// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import Tenancy

/// What a worker says of one connector, without its secrets.
struct ConnectorReport: Sendable {
    /// The connector itself, or one of its tasks.
    struct Part: Sendable {
        var id: Int
        var state: ConnectorState
        /// The messages of a stack trace, without its frames.
        var trace: String?
    }

    var name: String
    var direction: Connector.Direction?
    var connector: Part
    var tasks: [Part]
    var config: [String: String]
    var system: ExternalSystem?
    var process: String?
}

extension ConnectorReport {
    init(_ name: String, _ answer: ConnectAnswer.Expansion, secretNames: [String]) {
        let config = answer.info?.config.compactMapValues(\.self) ?? [:]
        let secrets = ConnectorSecrets(of: config, declared: secretNames)
        func part(_ status: ConnectAnswer.Status.Part) -> Part {
            let lines = status.trace?.split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("\tat ") }
            return Part(
                id: status.id ?? 0, state: status.knownState,
                trace: lines.map { secrets.scrubbed($0.joined(separator: "\n")) })
        }
        self.init(
            name: name, direction: answer.status.type.flatMap { Connector.Direction(rawValue: $0) },
            connector: part(answer.status.connector), tasks: answer.status.tasks.map(part), config: secrets.shown,
            system: ExternalSystem(config: config), process: answer.status.connector.process)
    }

    func status(on worker: ConnectWorker) -> ConnectorStatus {
        func task(_ part: Part) -> ConnectorTask { ConnectorTask(id: part.id, state: part.state, trace: part.trace) }
        var status = ConnectorStatus(
            name, of: worker.tenant, in: worker.environment, worker: worker.application, isRegistered: true)
        status.direction = direction
        status.system = system
        status.process = process
        status.take(config: config)
        status.take(task(connector), tasks: tasks.map(task))
        return status
    }
}
