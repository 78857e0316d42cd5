// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import Tenancy

/// How far a table of a database has come on its way to SQL.
struct CapturedTable: Sendable {
    enum Stage: Equatable, Sendable {
        case awaitsTopic
        case topicOnly
        case filling
        case troubled(String)
        /// With the full name of its current state.
        case ready(String)
    }

    let name, topic: String
    let stage: Stage
}

/// Takes tables of a database to topics, and on to tables with their current state.
struct CaptureService: SubjectService {
    let context: ServiceContext
    @Given var connectorService: ConnectorService
    @Given var lakeService: LakeService

    /// Checks the login, and creates or changes the connector.
    func put(
        _ asked: CaptureRequest, from product: DatabaseProduct, as name: String, of tenant: String,
        in environment: String?, by account: Account
    ) async throws -> ConnectorEntry {
        let cluster = try self.environment(environment)
        let environment = cluster.name
        let earlier = try await store.read { rows in
            _ = try rows.connectors.worker(of: tenant, in: environment, for: account, as: .developer)
            try rows.connectors.check(name: name)
            return try rows.connectors.entries(of: tenant, in: environment).first { $0.connector?.name == name }
        }
        let source = try DatabaseSource(
            product, address: asked.host, database: asked.database, user: asked.user, tables: asked.tables,
            logsWholeRows: asked.wholeRows ?? earlier?.connector.flatMap { DatabaseSource($0) }?.logsWholeRows ?? true)
        if asked.current == true { _ = try lakeService.requireAccess() }
        var hasNeverRun = false
        if let earlier {
            hasNeverRun = try await self.hasNeverRun(earlier)
            try check(source, after: earlier, hasNeverRun: hasNeverRun)
        }
        try await requireTopicNames(
            of: source, under: earlier?.connector?.topicPrefix ?? "\(tenant).\(name)", in: cluster)
        var config = source.config(
            ofConnector: Connector.id(environment, "\(tenant).\(name)"), after: earlier?.connector?.config)
        config["database.password"] = asked.password
        try asked.applyTLS(of: product, to: &config)
        let entry: ConnectorEntry
        do {
            // The worker's copy of a password serves no other login than the connector's own.
            if asked.password != nil || earlier == nil {
                let probe = ConnectorRequest(config: config.merging(product.loginProbe) { $1 })
                let found = try await connectorService.validate(
                    probe, as: name, of: tenant, in: environment, by: account)
                if let refusal = found.fields.flatMap(\.errors).compactMap(source.refusal).first { throw refusal }
            }
            entry = try await connectorService.put(
                ConnectorRequest(config: config), as: name, of: tenant, in: environment, hasNeverRun: hasNeverRun,
                by: account)
        } catch TenancyRefusal.invalid(ConnectorPolicy.classSetting, _, _) {
            throw TenancyRefusal.conflict(
                .notConfigured,
                "the worker lacks Debezium's plug-in for \(product.title): ask the platform's administrators")
        } catch TenancyRefusal.invalid(ConnectorLoss.field, let reason, _) {
            let way =
                earlier == nil ? "create it as 'Other connector'" : "make this change in the connector's full settings"
            throw TenancyRefusal.conflict(.wrongState, "\(way), where 'accept' \(reason)")
        } catch TenancyRefusal.invalid(let setting, let reason, _) where product.fields[setting] != nil {
            throw source.refusal(ofLogin: reason)
                ?? .invalid(field: product.fields[setting] ?? setting, reason, validValue: "")
        }
        guard let connector = entry.connector else { return entry }
        let tables = asked.current ?? (lakeService.access != nil) ? source.tables : []
        let topics = tables.map { DatabaseSource.topic(of: $0, in: connector) }
        try await store.change { try $0.connectors.awaitTables(of: topics, from: connector, by: account) }
        return entry
    }

    /// Empty unless the connector is a `DatabaseSource`.
    func tables(of connector: Connector) async throws -> [CapturedTable] {
        guard let source = DatabaseSource(connector) else { return [] }
        return try await store.read { rows in
            try source.tables.map { table in
                let topic = DatabaseSource.topic(of: table, in: connector)
                let id = OwnedTopic.id(connector.environment, topic)
                return CapturedTable(name: table, topic: topic, stage: try stage(of: id, rows))
            }
        }
    }

    private func stage(of id: String, _ rows: StoredRows) throws -> CapturedTable.Stage {
        guard try rows.find(OwnedTopic.self, id) != nil else { return .awaitsTopic }
        guard let entry = try rows.lake.entry(id), let state = entry.currentState else {
            guard let wish = try rows.find(AwaitedTable.self, id) else { return .topicOnly }
            return wish.trouble.map { .troubled($0) } ?? .filling
        }
        let standing = entry.standing(at: rows.now)
        if standing.state == .stopped, let reason = standing.reason { return .troubled(reason) }
        // The first commit can be empty, and the state follows the history.
        let hasCaughtUp = entry.head.recordCount > 0 && entry.head.current?.historyFile == entry.head.metadataFile
        guard state.head.metadataFile != nil, state.head.recordCount > 0 || hasCaughtUp else {
            return entry.head.current?.trouble.map { .troubled($0) } ?? .filling
        }
        let obstacle = try rows.lake.reasonToWithhold(state, inRegion: lakeService.access?.region, isForReader: false)
        return obstacle.map { .troubled($0) } ?? .ready(state.table.fullName)
    }

    private func hasNeverRun(_ entry: ConnectorEntry) async throws -> Bool {
        guard let connector = entry.connector, [.failed, .waiting].contains(entry.state) else { return false }
        return try await tables(of: connector).allSatisfy { $0.stage == .awaitsTopic }
    }

    /// Debezium creates a topic at its table's first row. If a policy refused the name then, the connector would fail,
    /// and leave a slot that keeps the database's log.
    private func requireTopicNames(of source: DatabaseSource, under prefix: String, in cluster: ClusterEnvironment)
        async throws
    {
        for topic in source.tables.map({ "\(prefix).\($0)" }) {
            guard try await !provisioner.isCatalogued(topic, in: cluster),
                let violation = try await cluster.admin.testTopic(name: topic).first(where: { $0.subject == "name" })
            else { continue }
            throw TenancyRefusal.invalid(
                field: "tables",
                "has a table whose \(violation.message). Ask the platform's administrators to allow that name",
                validValue: "")
        }
    }

    /// Debezium reads existing rows only at its first start, so a later table would silently lack them.
    private func check(_ source: DatabaseSource, after entry: ConnectorEntry, hasNeverRun: Bool) throws {
        guard let connector = entry.connector, let earlier = DatabaseSource(connector),
            earlier.product == source.product
        else {
            throw TenancyRefusal.conflict(
                .wrongState, "connector '\(entry.name)' does not fit this form: change its full settings")
        }
        guard source.database != earlier.database || !Set(source.tables).isSubset(of: earlier.tables) else { return }
        if hasNeverRun { return }
        throw TenancyRefusal.invalid(
            field: source.database == earlier.database ? "tables" : "database",
            "would add tables without their existing rows, because the connector has started: create another connector",
            validValue: "")
    }
}
