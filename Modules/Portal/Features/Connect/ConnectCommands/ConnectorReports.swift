// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import ConnectModel
import PortalAPI
import Tenancy

extension ConnectorView: TableRow, Tabular {
    static var columns: [Column] { [.text("CONNECTOR"), .text("TYPE"), .text("STATE"), .text("CAUSE")] }
    var cells: [Cell] { [Cell(fullName), Cell(type?.rawValue ?? ""), stateCell, Cell(cause.value ?? "")] }
    var fullName: String { "\(tenant).\(name)" }

    private var stateCell: Cell {
        guard state == .running, let alarm = health?.alarm else { return state.cell }
        return Cell(alarm.rawValue.uppercased(), .warning)
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("connector", Cell(isManaged ? fullName : "\(fullName) (made directly on a worker)"))
        facts.add("state", stateCell)
        if let health { facts.add("health", Cell(health.state.rawValue, health.state == .healthy ? .good : .warning)) }
        if let since { facts.add("since", Cell(ago: since)) }
        facts.add(given: [
            "cause": cause.value, "remedy": remedy, "type": type?.rawValue, "system": system, "worker": worker,
            "topics": topics.joined(separator: ", "), "format": format?.rawValue, "key format": keyFormat?.rawValue,
            "dead letters": deadLetterTopic,
        ])
        let tasks = Table(
            [.text("TASK"), .text("STATE"), .text("CAUSE")],
            tasks.map { [Cell("\($0.id)"), $0.state.cell, Cell($0.cause ?? "")] })
        let settings = Table(
            [.text("SETTING"), .text("VALUE")], (config ?? [:]).sorted(by: <).map { [Cell($0), Cell($1)] })
        return .sections(
            facts.lines(on: terminal), tasks.section(on: terminal), settings.section(on: terminal), warnings.asWarnings)
    }
}

extension WorkerView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("url", Cell(url))
        facts.add("state", state.cell)
        facts.add(given: [
            "cause": cause, "user": user, "application": application, "region": region, "brokers": bootstrapServers,
            "registry": registryUrl,
        ])
        return .sections(facts.lines(on: terminal), warnings.asWarnings)
    }
}

extension ConnectorPlugin: TableRow {
    static var columns: [Column] { [.text("CLASS"), .text("TYPE"), .text("VERSION")] }
    var cells: [Cell] { [Cell(className), Cell(type.rawValue), Cell(version ?? "")] }
}

extension ConnectorValidation: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        guard errorCount > 0 else { return ["the settings are valid"] }
        return fields.flatMap { field in field.errors.map { "\(field.name): \($0)".printable } }
    }
}

extension ConnectorOffsets: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        func cell(_ members: [String: String]) -> Cell {
            Cell(members.sorted(by: <).map { "\($0)=\($1)" }.joined(separator: " "))
        }
        guard !offsets.isEmpty else { return ["the connector has no offsets"] }
        return Table([.text("PARTITION"), .text("OFFSET")], offsets.map { [cell($0.partition), cell($0.offset)] })
            .lines(on: terminal)
    }
}

extension ConnectorState {
    fileprivate var cell: Cell { Cell(rawValue, self == .running ? .good : .warning) }
}
