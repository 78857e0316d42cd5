// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Tenancy

extension NoticeType {
    public static let connectorFailed = Self(rawValue: "connector.failed")
    public static let connectorGap = Self(rawValue: "connector.gap")
    public static let connectorSlot = Self(rawValue: "connector.slot")
    public static let workerUnreachable = Self(rawValue: "worker.unreachable")
}

extension Connectors<Draft> {
    /// A restarted task is RUNNING until it meets its fault again.
    private static var recoverySeconds: Int64 { 60 }
    /// By default, Connect waits five minutes for a lost process before it assigns that one's tasks to others.
    private static var assignmentSeconds: Int64 { 360 }
    /// Long enough for a restart of the worker.
    private static var absenceSeconds: Int64 { 120 }

    /// Raises or ends a connector's condition. A state that may pass leaves it as it is.
    mutating func tell(of status: ConnectorStatus) throws {
        let name = "Connector '\(status.name)'"
        try tellOfHealth(of: status)
        if let warning = status.checkWarning { return try raise(.connectorFailed, "\(name) \(warning)", of: status) }
        switch status.state {
        case .failed where !status.isManaged || status.restarts.hasNotHelped(at: now):
            let restarts = status.isManaged ? "restarts have not helped" : "has to be restarted on its worker"
            let cause = status.cause ?? "the worker names no cause"
            try raise(.connectorFailed, "\(name) has failed, and \(restarts): \(cause)", of: status)
        case .missing where status.hasLasted(seconds: Self.absenceSeconds, at: now):
            try raise(.connectorFailed, "\(name) is missing. \(status.cause ?? "")", of: status)
        case .unassigned where status.hasLasted(seconds: Self.assignmentSeconds, at: now):
            try raise(.connectorFailed, "\(name) does not run, because no worker has taken it up", of: status)
        case .paused, .stopped:
            guard status.slot != nil else { return try draft.notices.end(status.noticeKey) }
            try raise(.connectorSlot, "\(name) is \(status.state.rawValue.lowercased())", of: status)
        case .running where status.restarts.count == 0 || status.hasLasted(seconds: Self.recoverySeconds, at: now):
            try draft.notices.end(status.noticeKey)
        default: break
        }
    }

    /// Tells the team, and the platform that has registered the worker, if connectors depend on it.
    mutating func tell(of worker: WorkerStatus) throws {
        let affected =
            worker.state == .unreachable
            ? try statuses(of: worker.tenant, in: worker.environment).filter(\.isRegistered) : []
        guard !affected.isEmpty else { return try draft.notices.end(worker.noticeKey) }
        guard worker.since.advanced(byMilliseconds: Self.absenceSeconds * 1_000) <= now else { return }
        let news = "The connectors of \(worker.tenant) may have stopped, because \(worker.cause ?? "")."
        for audience in [Audience.team(worker.tenant), .platform] {
            try draft.notices.raise(
                Notice(
                    .workerUnreachable, key: worker.noticeKey, to: audience, about: worker.tenant,
                    text: ([news] + affected.compactMap(\.slotWarning)).joined(separator: " "),
                    path: "/teams/\(worker.tenant)/connectors?environment=\(worker.environment)"))
        }
    }

    mutating func tellOfSlot(leftBy status: ConnectorStatus) throws {
        guard status.slot != nil else { return }
        try draft.notices.announce(
            status.notice(.connectorSlot, "Connector '\(status.name)' was deleted", hasPage: false))
    }

    private mutating func raise(_ type: NoticeType, _ news: String, of status: ConnectorStatus) throws {
        try draft.notices.raise(status.notice(type, news, hasPage: status.isManaged))
    }
}

extension WorkerStatus {
    var noticeKey: String { "connect-worker/\(id)" }
}

extension ConnectorStatus {
    var noticeKey: String { "connector/\(id)" }

    /// For a connector that does not run; nil unless it is a PostgreSQL source.
    var slotWarning: String? {
        slot.map {
            "While nothing reads the replication slot '\($0)', \(system?.description ?? "PostgreSQL") keeps its "
                + "write-ahead log, which can fill its disk. If the connector will not run again, drop the slot: "
                + "SELECT pg_drop_replication_slot('\($0.replacing("'", with: "''"))');"
        }
    }

    func path(hasPage: Bool) -> String {
        "/teams/\(tenant)/connectors\(hasPage ? "/\(name)" : "")?environment=\(environment)"
    }

    fileprivate func notice(_ type: NoticeType, _ news: String, hasPage: Bool) -> Notice {
        let sentence = news.hasSuffix(".") || news.hasSuffix("…") ? news : "\(news)."
        return Notice(
            type, key: noticeKey, to: .team(tenant), about: name,
            text: slotWarning.map { "\(sentence) \($0)" } ?? sentence,
            path: path(hasPage: hasPage))
    }
}
