// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import LakeFiles
package import PortalAPI
internal import Primitives
internal import RowStore
package import Tenancy

// Every account may know how a table is, as it may know a topic's size. Its columns and its folder are for its readers.
extension LakeService {
    package func table(of topic: String, in environment: String?, for account: Account) async throws -> LakeTableView {
        let id = OwnedTopic.id(try self.environment(environment).name, topic)
        return try await store.read { rows in
            guard let entry = try rows.lake.entry(id) else {
                throw TenancyRefusal.notFound("table of topic", name: topic)
            }
            return try view(of: entry, isReader: try rows.lake.mayRead(entry.topic, account, at: rows.now), rows)
        }
    }

    /// Nil unless the table is `served` to the account, and the lake answers soon.
    package func columns(of table: LakeTableView, for account: Account) async -> [LakeTableView.Field]? {
        try? await environment(table.environment).within(.pagePart) {
            let schema = try await metadata(of: served(table.fullName, in: table.environment, to: account)).schema
            let marked = Dictionary(grouping: schema.markedColumns) { $0.path[0] }
            return schema.fields.map { column in
                let notes = marked[column.name]?.compactMap { path, field in
                    field.mark.map { $0.advice(at: path.joined(separator: "."), topic: table.topic) + "." }
                }
                return LakeTableView.Field(name: column.name, type: column.type.description, notes: notes)
            }
        }
    }

    package func tables(ofProduct name: String, for account: Account) async throws -> ProductTablesView {
        try await store.read { rows in
            let product = try rows.products.product(name, for: account)
            let tables = try rows.products.topics(of: product).compactMap { try rows.lake.entry($0.id) }
                .map { try view(of: $0, isReader: try rows.lake.mayRead($0.topic, account, at: rows.now), rows) }
            return ProductTablesView(lagSeconds: product.tableLagSeconds, tables: tables)
        }
    }

    /// A page of the tables that the account may read, sorted by name.
    package func tables(in environment: String?, from start: Int, atMost count: Int, for account: Account) async throws
        -> Page<LakeTableView>
    {
        let wanted = RowCondition.idBegins(with: LakeName.id(try self.environment(environment).name, ""))
        return try await store.read { rows in
            let ids = try rows.rows.ids(
                LakeName.kind,
                where: .all([
                    wanted, .reference("topic", to: LakeTable.kind, .always), try rows.namesTable(readableBy: account),
                ]), from: start,
                atMost: count + 1)
            let entries = try ids.prefix(count).compactMap { try rows.find(LakeName.self, $0) }
                .compactMap { try rows.lake.entry($0.topic) }
            return Page(
                items: try entries.map { try view(of: $0, isReader: true, rows) },
                next: ids.count > count ? start + count : nil)
        }
    }

    private func view(of entry: LakeEntry, isReader: Bool, _ rows: StoredRows) throws -> LakeTableView {
        let (table, head, standing) = (entry.table, entry.head, entry.standing(at: rows.now))
        var view = LakeTableView(
            environment: table.environment, topic: table.topic, namespace: table.namespace, name: table.name,
            lagSeconds: table.lagSeconds)
        (view.state, view.reason) = (.init(rawValue: standing.state.rawValue) ?? .stopped, standing.reason)
        view.health = entry.health(at: rows.now)
        view.reason = view.health?.failure ?? view.reason
        if let reason = try rows.lake.reasonToWithhold(entry, inRegion: access?.region, isForReader: isReader) {
            // A worker that is stopped, or waits for a claim, cannot end what withholds the table.
            let cause =
                standing.state == .stopped ? standing.reason : head.awaitsClaim == true ? head.upkeepTrouble : nil
            (view.state, view.reason) = (.withheld, reason.asSentence + (cause.map { " \($0)" } ?? ""))
            view.health = FlowHealth(.failing, because: view.reason)
        }
        (view.completeUntil, view.lagRecords) = (entry.completeUntil.map(Moment.init), head.lagRecords)
        (view.records, view.errorRecords) = (head.recordCount, head.errorCount)
        (view.sizeBytes, view.files) = (head.byteCount, head.fileCount)
        let unmapped = "The schema of its latest records cannot be mapped to columns, so they are rows with an error."
        view.warnings = [
            head.hasUnmappedSchema == true ? unmapped : nil, head.upkeepTrouble,
            head.outsideTrouble.map { "The company's own catalog lacks the latest commit: \($0)" },
            head.lostRowsWarning, head.undatedWarning,
        ].compactMap(\.self)
        view.retentionDays = table.retentionDays
        view.inheritsRetention = table.inheritsRetention
        view.current = table.current == true
        view.isAggregate = entry.topic.isAggregate ? true : nil
        view.infer = table.infersColumns
        view.columnTypes = isReader ? table.columnTypes : nil
        if let warning = table.infersColumns == true ? head.errorWarning : head.rawValuesWarning {
            view.warnings.append(warning)
        }
        if let state = entry.currentState {
            var current = LakeTableView.CurrentTable(
                name: state.table.name, completeUntil: state.completeUntil.map(Moment.init))
            current.records = state.head.recordCount
            current.skippedRecords = head.current?.skippedCount ?? 0
            current.sizeBytes = state.head.byteCount
            current.files = state.head.fileCount
            view.currentTable = current
            view.warnings += head.current?.warnings ?? []
            if view.state != .withheld, let flaw = state.openFlaws.first {
                view.reason = "Its current state is withheld: \(flaw.text(forTableOf: table.topic))."
                view.health = FlowHealth(.failing, because: view.reason)
            }
        }
        if view.state == .withheld, head.outsideFile != nil {
            view.warnings.append("The company's own catalog may still serve it: no worker has withdrawn it there.")
        }
        if isReader { view.warnings += head.splitWarnings }
        view.lostRecords = head.lostRows?.count ?? 0
        view.lostRanges = (head.lostRows?.ranges ?? []).map {
            .init(partition: $0.partition, generation: $0.generation, from: $0.from, to: $0.to, at: Moment($0.at))
        }
        if isReader, let masks = table.withdrawnMasks {
            view.warnings.append("It does not follow these masks of its schemas: \(masks.joined(separator: ", ")).")
        }
        view.loss = isReader ? entry.openLoss.map(TableLossView.init) : nil
        let flaws = entry.flaws
        view.flaws =
            flaws.open.map { TableFlawView($0, isAccepted: false) }
            + flaws.accepted.map { TableFlawView($0, isAccepted: true) }
        view.gaps = head.gaps.map {
            .init(partition: $0.partition, from: $0.from, to: $0.to, cause: $0.cause, at: Moment($0.at))
        }
        view.location = isReader ? access?.files.url(of: String(head.folder.dropLast())) : nil
        return view
    }
}
