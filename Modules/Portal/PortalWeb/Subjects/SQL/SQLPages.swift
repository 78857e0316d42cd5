// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

struct SQLPages: SubjectPages {
    /// The page includes the columns of at most this many of the tables that the query names.
    private static let openTableCountMax = 4
    /// Keep the page of a wide result small.
    static let cellCountMax = 4_000, cellLengthMax = 300

    let frame: PageFrame

    /// A link only fills the form, because a query is audited and billed under the name of the person who runs it.
    var routes: [PageRoute] {
        [.get(SQLPath.page) { try await page($0) }, .post(SQLPath.page, run), .get(SQLPath.columns, columns)]
    }

    private func run(_ visit: Visit) async throws -> PageAnswer {
        let (query, start) = (visit.values["query"], service.clock.now)
        do {
            guard visit.values["format"] != "csv" else {
                let export = try await service.sql.export(
                    NewQuery(query: query), in: visit.environment, for: visit.account, from: visit.host)
                return .file(CSVFile(export))
            }
            let answer = try await service.sql.answer(
                NewQuery(query: query, limit: QueryResultView.rowCountMax), in: visit.environment,
                byteCountMax: 1 << 20, for: visit.account, from: visit.host)
            let result = QueryResultView(answer, visit.values, in: visit.environment, at: start)
            return try await page(visit, (answer.warnings ?? []).map { Callout($0, .warning) }, result: result)
        } catch let denial as TableDenied {
            let link = PageLink(
                "Ask for access", href(TopicPath.access(to: denial.topic.name), in: denial.topic.environment))
            let sentence = "You may not read \(denial.topic.name) yet. You need no application to ask its owners."
            return try await page(visit, [Callout(sentence, .warning, link: link)])
        } catch let long as LongTopic {
            let link = PageLink("See its table", LakePath.table(of: long.topic).with("environment", visit.environment))
            return try await page(visit, [Callout("The query \(long.rule).", .warning, link: link)])
        } catch TenancyRefusal.invalid("query", let rule, _) {
            return try await page(visit, problem: "The query \(rule)")
        } catch {
            guard let problem = Problem(error) else { throw error }
            return try await page(visit, problem: Words.sentence(problem.details.detail))
        }
    }

    /// The address that fills the editor with a query on a topic.
    ///
    /// - Parameter query: Makes the query from the table's name.
    func href(querying view: TopicView, _ query: (String) -> String = { "SELECT * FROM \($0) LIMIT 20" }) -> PagePath {
        let name = view.table?.fullName ?? LakeName.standardFullName(for: view.topic)
        let advice =
            "-- \(name) is the table of another topic. To query this one, give it a table with another name:\n"
            + "-- myelin table create \(view.topic.name) --name NAME"
        let text = view.isSQLNameTaken ? advice : query(name.sqlName)
        return href(SQLPath.page, in: view.topic.environment).with("query", text)
    }

    static func sample(of table: String) -> String { "SELECT * FROM \(table.sqlName) LIMIT 20" }

    private func page(
        _ visit: Visit, problem: String? = nil, _ notes: [any PageContent] = [], result: QueryResultView? = nil
    ) async throws -> PageAnswer {
        var head = PageHead(heading: "SQL")
        let environment = try service.environment(visit.environment).name
        head.note = "DuckDB dialect · times in UTC · queries may be audited"
        head.controls = QueryControls().html
        head.buttons = try await frame.additions(to: .sql(environment: environment), visit).buttons
        if service.environments.count > 1 {
            let links = service.environments.map {
                PageLink($0.name, href(SQLPath.page, in: $0.name), isCurrent: $0.name == environment)
            }
            head.choice = Switch("Environment", links)
        }
        let names = try await service.sql.names(in: environment, for: visit.account)
        let query = visit.values.filled("query") ?? names.first.map(Self.sample) ?? ""
        // The editor's script asks only for the names.
        let open = visit.refreshedPart == nil ? await columns(ofTablesIn: query, among: names, visit) : [:]
        let content = QueryPage(
            tree: TableTree(names, search: visit.query["search"], open: open, in: visit.environment).html,
            action: href(SQLPath.page, in: environment), csrf: visit.session.csrfToken, query: query, problem: problem,
            notes: notes.map(\.html), result: result?.html, deriveHref: href(DerivedPath.new, in: environment))
        var page = PageView(head, at: .sql, [content])
        page.isEdgeToEdge = true
        page.ancestors = []
        return .page(page)
    }

    /// A table whose columns do not come in time stays closed. Opening it then shows them, or the cause.
    private func columns(ofTablesIn query: String, among names: [String], _ visit: Visit) async -> [String: String] {
        let words = query.prefix(4_000).lowercased().filter { $0 != "\"" }
        let named = Set(words.split { !$0.isLetter && !$0.isNumber && !"._".contains($0) }.map(String.init))
        let tables = Array(names.filter(named.contains).prefix(Self.openTableCountMax))
        let lists = await unlessSlow {
            var lists: [String: String] = [:]
            for table in tables {
                let columns = try? await service.sql.columns(of: table, in: visit.environment, for: visit.account)
                lists[table] = columns.map { ColumnList($0).html }
            }
            return lists
        }
        return lists ?? [:]
    }

    /// The scripts take the list from this page, for completion and when the viewer opens a table.
    private func columns(_ visit: Visit) async throws -> PageAnswer {
        let name = visit.values["table"]
        guard !name.isEmpty else { return try await page(visit) }
        let part: any PageContent
        do {
            part = ColumnList(try await service.sql.columns(of: name, in: visit.environment, for: visit.account))
        } catch TenancyRefusal.conflict(_, let cause) {
            part = Callout(Words.sentence(cause))
        }
        return .page(PageView(PageHead(heading: name), at: .sql, [Refreshing(id: "columns", from: nil, part)]))
    }

    static func text(of cell: JSONValue, lengthMax: Int) -> String {
        let text = cell == .null ? "NULL" : cell.stringValue ?? cell.text
        guard text.utf8.count > lengthMax else { return text }
        let start = Substring(text.unicodeScalars.prefix(lengthMax))
        return start.utf8.count < text.utf8.count ? start + "…" : text
    }
}
