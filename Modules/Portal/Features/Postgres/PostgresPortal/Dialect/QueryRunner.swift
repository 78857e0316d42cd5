// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import PostgresProtocol
internal import ResultRows
internal import Tenancy

/// Answers one query of a client, from topics or from the catalog.
struct QueryRunner: Sendable {
    struct Answer: Sendable {
        let rows: QueryRows
        var warnings: [String]
    }

    /// Each probe takes a turn of its own.
    private static let probedSelectCountMax = 8

    let service: SelfService
    let settings: SessionSettings
    let account: Account
    let host: String

    private var sql: SQLService { service.sql }

    func translate(_ tokens: [Token]) async throws -> Translation {
        let topics = try Translation.needsTopics(tokens) ? try await sql.names(in: settings.database, for: account) : []
        return try Translation(tokens, topics: topics, settings: settings)
    }

    /// With DuckDB's names.
    func columns(of query: Translation) async throws -> [PostgresColumn] {
        let (names, types): ([String], [String])
        if query.readsTopics {
            (names, types) = try await sql.describe(query.text, in: settings.database, for: account, from: host)
        } else {
            let rows = try await run(
                query.text, naming: query.names, on: CatalogContents(settings: settings), isDescription: true)
            (names, types) = (rows.columns, rows.types)
        }
        return zip(names, types).map { PostgresColumn(name: $0, type: PostgresType(duckDB: $1)) }
    }

    /// The columns of the topics that a query names.
    func topicColumns(of tokens: [Token]) async throws -> [PostgresColumn] {
        var found: [PostgresColumn] = []
        do {
            for topic in try await translate(tokens).topics { found += try await columns(ofTopic: topic) }
        } catch is TenancyRefusal {
            // The query itself gets that refusal, with its audit.
            return []
        }
        return found
    }

    /// It keeps to the client's `statement_timeout`, which can only shorten the portal's limit.
    func answer(_ query: Translation) async throws -> Answer {
        guard settings.timeoutMilliseconds > 0 else { return try await unlimitedAnswer(query) }
        return try await firstToEnd {
            try await unlimitedAnswer(query)
        } _: {
            try await service.clock.sleep(for: .milliseconds(settings.timeoutMilliseconds))
            throw PostgresError(.queryCanceled, "canceling statement due to statement timeout")
        }
    }

    /// Refuses a time zone that DuckDB does not know.
    func checkTimeZone() async throws {
        guard let zone = settings.timeZone else { return }
        do {
            _ = try await run("SELECT 1", naming: [], on: CatalogContents(settings: settings))
        } catch TenancyRefusal.invalid {
            throw PostgresError(.invalidParameterValue, "there is no time zone \"\(zone)\"")
        }
    }

    private func unlimitedAnswer(_ query: Translation) async throws -> Answer {
        guard !query.readsTopics else {
            let rows = try await sql.rows(
                of: query.text, in: settings.database, for: account, from: host, timeZone: settings.timeZone)
            return Answer(rows: rows, warnings: rows.warnings)
        }
        var (contents, warnings) = (CatalogContents(settings: settings), [String]())
        if CatalogContents.needsTopics(for: query.names) {
            contents.topics = try await sql.names(in: settings.database, for: account)
        }
        let end = service.clock.uptime + .milliseconds(sql.timeoutMilliseconds)
        for place in try await demandedTopics(of: query, in: contents) {
            try Task.checkCancellation()
            guard service.clock.uptime < end else {
                throw PostgresError(
                    .queryCanceled, "the columns of so many topics were not read within myelin.sql.timeout.ms",
                    hint: "Ask for those of one namespace or table.")
            }
            do {
                contents.columns[place] = try await columns(ofTopic: contents.topics[place])
            } catch let refusal as TenancyRefusal {
                // No query can read that topic now either. It must not keep a tool from all others.
                warnings.append(
                    "\(contents.topics[place]) is listed without columns: \(PostgresError(refusal).message)")
            }
        }
        return Answer(rows: try await run(query.text, naming: query.names, on: contents), warnings: warnings)
    }

    /// The places of the topics whose columns the query needs.
    private func demandedTopics(of query: Translation, in contents: CatalogContents) async throws -> [Int] {
        guard !query.names.isDisjoint(with: Catalog.columnTables) else { return [] }
        let selects = ColumnDemand(of: query.resolved).selects
        guard selects.count <= Self.probedSelectCountMax else { return Array(contents.topics.indices) }
        var places = Set<Int>()
        for probes in selects {
            var found: [Int]?
            for probe in probes where found == nil {
                found = try await self.places(foundBy: probe, of: query, in: contents)
            }
            guard let found else { return Array(contents.topics.indices) }
            places.formUnion(found)
        }
        return contents.topics.indices.filter(places.contains)
    }

    /// Nil if the probe does not bind.
    private func places(foundBy probe: [Token], of query: Translation, in contents: CatalogContents) async throws
        -> [Int]?
    {
        var rewriter = Rewriter(settings: settings, isForCatalog: true)
        do {
            let rows = try await run(
                rewriter.rewritten(probe).sql, naming: query.names.union(ColumnDemand.names), on: contents)
            var places: [Int] = []
            while let batch = try await rows.next() { places += batch.compactMap { Int(batch.text(of: $0)) } }
            return places
        } catch TenancyRefusal.invalid {
            return nil
        }
    }

    private func columns(ofTopic name: String) async throws -> [PostgresColumn] {
        try await sql.columns(of: name, in: settings.database, for: account).compactMap { column in
            guard column.path.count == 1, let type = column.type?.uppercased() else { return nil }
            let described = type.replacing("TIMESTAMPTZ", with: "TIMESTAMP WITH TIME ZONE")
            return PostgresColumn(name: column.path[0], type: PostgresType(duckDB: described))
        }
    }

    private func run(
        _ text: String, naming names: Set<String>, on contents: CatalogContents, isDescription: Bool = false
    )
        async throws -> QueryRows
    {
        try await sql.rows(
            of: text, after: contents.statements(defining: names),
            reading: Set(names.map { "\(Catalog.namespace).\($0)" }),
            isDescription: isDescription, in: settings.database, for: account, timeZone: settings.timeZone)
    }
}
