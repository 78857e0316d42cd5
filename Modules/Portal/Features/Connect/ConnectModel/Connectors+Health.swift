// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Tenancy

/// What a portal has found out about a running connector.
public struct ConnectorMeasurement: Sendable {
    /// Nil if this look decides nothing.
    public var progress: FlowProgress?
    /// The records that a sink has finished since the last look, and the dead letters among them.
    public var recordCount: Int64 = 0, letterCount: Int64 = 0
    /// Nil if they are not known.
    public var risks: [String]?

    public init() {}
}

extension Connectors {
    /// The running sinks and Debezium sources of a worker that answers.
    public func connectorsToMeasure(on worker: ConnectWorker) throws -> [(Connector, ConnectorStatus)] {
        guard try status(of: worker).state == .running else { return [] }
        return try list(of: worker.tenant, in: worker.environment).compactMap { connector in
            guard connector.direction == .sink || connector.isDebeziumSource, let status = try status(of: connector),
                status.state == .running
            else { return nil }
            return (connector, status)
        }
    }
}

extension Connectors<Draft> {
    /// Stores a measurement, unless the connector was saved, deleted or halted meanwhile.
    public mutating func record(_ measurement: ConnectorMeasurement, of connector: Connector) throws {
        guard try find(Connector.self, connector.id)?.changedAt == connector.changedAt,
            let stored = try status(of: connector), stored.state == .running
        else { return }
        var status = stored
        status.progress = stored.progress?.followed(by: measurement.progress) ?? measurement.progress
        status.outcomes = RecentOutcomes.adding(
            measurement.recordCount, failed: measurement.letterCount, to: stored.outcomes)
        if let risks = measurement.risks { status.risks = risks.isEmpty ? nil : risks }
        guard status != stored else { return }
        put(status)
        try tellOfHealth(of: status)
    }

    mutating func tellOfHealth(of status: ConnectorStatus) throws {
        guard status.isManaged else { return }
        func notice(_ type: NoticeType, _ key: String, _ text: String) -> Notice {
            Notice(
                type, key: key, to: .team(status.tenant), about: status.name, text: "Connector '\(status.name)'\(text)",
                path: status.path(hasPage: true))
        }
        // A failed check has its own notice, which names the cause.
        try draft.notices.tell(
            of: status.state == .running && status.checkError == nil ? status.workHealth : nil,
            by: notice(.connectorFailed, status.healthNoticeKey, ""))
        guard let risks = status.risks else { return try draft.notices.end(status.riskNoticeKey) }
        try draft.notices.raise(
            notice(.connectorGap, status.riskNoticeKey, " may miss rows. \(risks.joined(separator: " "))"))
    }
}

extension Connector {
    /// How a Debezium source could lose changes although it works now.
    ///
    /// - Parameters:
    ///   - copy: The worker's settings of the source.
    ///   - version: Of the worker's plug-in.
    ///   - history: The settings of its `historyTopic` in the cluster.
    public func risks(in copy: [String: String], version: String?, history: [String: String]?) -> [String] {
        // Debezium warns below five years.
        let historyMillisecondsMin: Int64 = 5 * 365 * 86_400_000
        var risks = [ConnectorLoss.skippedChanges(of: self, version: version)?.text].compactMap(\.self)
        let hasOwnChoice = config[SourceHeartbeat.intervalSetting] == "0" || config["read.only"]?.lowercased() == "true"
        let hasBeats = copy[SourceHeartbeat.intervalSetting] != nil && copy[SourceHeartbeat.querySetting] != nil
        if product == .postgresql, SourceHeartbeat.streams(copy), !hasOwnChoice, !hasBeats {
            let remedy =
                config["transforms"] == nil
                ? "Save the connector to add them."
                : "Set heartbeat.interval.ms to 10000 if its transformations let heartbeats pass, or to 0 to accept this."
            risks.append(
                "It has no heartbeats, so while its tables are quiet, its replication slot can fill the database's disk or "
                    + "be lost. \(remedy)")
        }
        if let history, let historyTopic {
            let milliseconds = Int64(history["retention.ms"] ?? "") ?? -1
            let byteCount = Int64(history["retention.bytes"] ?? "") ?? -1
            if (0..<historyMillisecondsMin).contains(milliseconds) || byteCount >= 0 {
                risks.append(
                    "It cannot start again once retention has deleted its schema history. Set retention.ms and "
                        + "retention.bytes of \(historyTopic) to -1.")
            }
        }
        return risks
    }
}

extension ConnectorStatus {
    var healthNoticeKey: String { "connector-health/\(id)" }
    var riskNoticeKey: String { "connector-risk/\(id)" }

    /// For a connector whose tasks run.
    var workHealth: FlowHealth {
        if let checkWarning {
            return FlowHealth(
                .failing, because: "It \(checkWarning)", remedy: "Fix the database, or the connector's login.")
        }
        let remedies = FlowHealth.Remedies(
            stall: slot.map(Self.remedy(forSlot:))
                ?? "Check that the worker reaches \(system?.description ?? "the other system"), and restart the connector.",
            delay: "That is normal while it reads its topics' history. Otherwise raise tasks.max.",
            failures: "They are in \(tenant).\(name)\(Connector.deadLetterSuffix). Check the connector's format and "
                + "transformations, and send the dead letters again.")
        return FlowHealth(progress ?? .unmeasured, outcomes, remedies)
    }

    private static func remedy(forSlot slot: String) -> String {
        "Look up the slot '\(slot)' in pg_replication_slots. If its wal_status is lost, drop the slot, and reset the "
            + "connector's offsets. Otherwise look for a long transaction or a lock in the database, and check that the user "
            + "may call pg_logical_emit_message. On a standby, set heartbeat.interval.ms to 0."
    }
}

extension ConnectorEntry {
    /// - Parameter status: The worker's report, from which the entry has its state.
    func health(by status: ConnectorStatus?) -> FlowHealth {
        switch state {
        case .paused, .stopped: FlowHealth(.paused)
        case .failed, .missing, .unassigned: FlowHealth(.failing, because: cause, remedy: remedy?.text)
        case .starting, .restarting, .waiting, .unreachable, .unknown: FlowHealth(.unknown, because: cause)
        case .running where needsKey: FlowHealth(.failing, because: "Its key has ended.", remedy: "Save it again.")
        case .running: status?.workHealth ?? FlowHealth(.unknown)
        }
    }
}
