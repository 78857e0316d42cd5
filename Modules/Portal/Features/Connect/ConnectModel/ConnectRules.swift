// SPDX-License-Identifier: Apache-2.0

public import Tenancy

/// Where Connect takes part in the decisions of the portal's core.
public struct ConnectRules: FeatureRules {
    public let noticeHeadlines: [NoticeType: String] = [
        .connectorFailed: "Connector failed", .connectorGap: "Connector may miss rows",
        .connectorSlot: "Replication slot is not read", .workerUnreachable: "Connect worker unreachable",
    ]
    public let flowFailureNotices: [NoticeType] = [.connectorFailed]
    public let flowRows: [any Row.Type] = [Connector.self, ConnectorStatus.self, ConnectWorker.self]
    public let accessRows: [any Row.Type] = [ConnectWorker.self]
    public let migrations = RowMigration.connect

    public init() {}

    public func check(_ change: CoreChange, in rows: some Rows) throws {
        switch change {
        case .editApplication(let application, let account):
            try rows.connectors.requireNoConnector(application)
            try rows.connectors.requireRights(overKeysOf: application, account)
        case .editKeys(let application, let account):
            try rows.connectors.requireRights(overKeysOf: application, account)
        case .handOutKey(let application): try rows.connectors.requireNoConnector(application)
        case .handOver(let application): try rows.connectors.requireMovable(application)
        case .removeTopic(let topic): try rows.connectors.requireNoDependent(on: topic)
        default: break
        }
    }

    public func follow(_ event: CoreEvent, in draft: inout Draft) throws {
        if case .tenantDeleted(let tenant) = event { try draft.connectors.deleteWorkers(of: tenant) }
    }

    public func flows(of tenant: String?, in environment: String, rows: some Rows) throws -> [ConnectorFlow] {
        try rows.connectors.flows(of: tenant, in: environment)
    }

    /// The application of the team's registered worker. If the registration names none, all that could be it.
    public func protectedWorkers(
        of tenant: String, in environment: String, among candidates: Set<String>, rows: some Rows
    ) throws -> Set<String> {
        guard let registered = try rows.connectors.worker(of: tenant, in: environment) else { return [] }
        if let named = registered.application { return [named] }
        return try candidates.filter { try rows.find(Connector.self, Connector.id(environment, $0)) == nil }
    }
}
