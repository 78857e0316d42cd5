// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import HTTPCalls
import PortalAPI
import Synchronization
import Text
import ToolRecords
import Transport

struct SQLCommand: ParsableCommand, PortalCommand {
    enum Format: String, CaseIterable, ExpressibleByArgument { case csv }

    static let configuration = CommandConfiguration(
        commandName: "sql", abstract: "Runs one SELECT on the topics that you may read.",
        discussion: """
            The dialect is DuckDB's. SHOW TABLES lists what you can query. A query sees every record that was \
            committed before it began. Only a long topic needs a table.

            EXAMPLES:
              myelin sql 'SELECT store, sum(cents) FROM shop.orders GROUP BY store'
              myelin sql --create-table 'SELECT * FROM shop.clicks LIMIT 10'
              myelin sql 'DESCRIBE shop.orders'
              myelin sql --file sales.sql --format csv > sales.csv
            """)

    private static let cutOff = "the result is cut off: the query has more rows"

    @OptionGroup var source: QueryArgument

    @Option(help: ArgumentHelp("The most rows. Default: the portal's limit, and all rows for CSV.", valueName: "count"))
    var max: Int?

    @Option(help: "Prints all rows as CSV for a spreadsheet.")
    var format: Format?

    @Flag(help: "Also creates each table and current state that the query reads, if it does not exist.")
    var createTable = false

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        guard max ?? 1 > 0 else { throw ValidationError("--max has to be at least 1") }
        guard format == nil || common.output == .table else {
            throw ValidationError("give --format or --output, not both")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let query = NewQuery(query: try source.text(in: context), limit: max)
        guard format != .csv else { return try await export(query, from: portal, in: context) }
        let report = try QueryReport(try await answer(query, at: portal, in: context).body)
        for table in report.answer.tables {
            try await maybeCreateTable(
                of: table.topic, withState: table.isCurrentState == true, at: portal, in: context)
        }
        try context.show(report, as: common.output)
        for line in (report.answer.warnings ?? []).asWarnings { context.console.tell(line) }
        guard report.answer.isCut else { return }
        guard max != nil else {
            throw Failure(
                Self.cutOff,
                advice: ["Export all rows with --format csv, or accept the first ones with LIMIT or --max."])
        }
        context.console.tell(Self.cutOff)
    }

    /// Returns whether `--create-table` has created a table or a current state.
    @discardableResult
    private func maybeCreateTable(
        of topic: String, withState isState: Bool, at portal: PortalSession, in context: CommandEnvironment
    ) async throws -> Bool {
        guard createTable else { return false }
        let existing = try await portal.answer(to: PortalCall(LakeEndpoints.table, topic, query: environment.query))
        guard existing.problem == nil || existing.problem?.code == .notFound else { return false }
        let table: JSONValue? = existing.problem == nil ? try JSONValue(parsing: existing.body, depthMax: 128) : .none
        let (needsTable, needsState) = (existing.problem != nil, isState && table?["currentTable"] == .none)
        guard needsTable || needsState else { return false }
        let wish = TableWish(lagSeconds: nil, current: needsState ? true : nil, infer: needsTable ? true : nil)
        try await portal.perform(PortalCall(LakeEndpoints.switchOn, topic, query: environment.query, body: wish))
        context.console.tell("created the \(needsState ? "current state" : "table") of \(topic)")
        return true
    }

    private func export(_ query: NewQuery, from portal: PortalSession, in context: CommandEnvironment) async throws {
        let hasBegun = Atomic(false)
        let response: HTTPResponse
        do {
            response = try await answer(query, at: portal, in: context) { [console = context.console] bytes in
                hasBegun.store(true, ordering: .relaxed)
                try console.write(bytes)
            }
        } catch let failure as Failure where hasBegun.load(ordering: .relaxed) {
            context.console.tell("the export has broken off, so the output lacks rows")
            throw failure
        }
        for (header, isState) in [(SQLEndpoints.topicsHeader, false), (SQLEndpoints.statesHeader, true)] {
            for topic in response.headers[header.lowercased()]?.split(separator: ",") ?? [] {
                try await maybeCreateTable(of: String(topic), withState: isState, at: portal, in: context)
            }
        }
        // A portal of 0.6.0 cuts an export off, and says so only in the file's name.
        if max == nil, response.headers["content-disposition"]?.contains("incomplete") == true {
            throw Failure(Self.cutOff, advice: ["Ask the platform's operator to upgrade the portal."])
        }
    }

    /// - Parameter sink: Gets all rows as CSV; nil for an answer in JSON.
    private func answer(
        _ query: NewQuery, at portal: PortalSession, in context: CommandEnvironment,
        sink: (@Sendable ([UInt8]) throws -> Void)? = nil
    ) async throws -> HTTPResponse {
        let call = PortalCall(
            SQLEndpoints.run, query: ["environment": environment.environment, "format": sink == nil ? nil : "csv"],
            body: query)
        var patient = portal
        // The portal ends the query itself, after an hour at the latest, and likewise the transfer of an export.
        patient.client.milliseconds = 2 * 3_660_000
        patient.client.sink = sink
        patient.client.retries = false
        let response = try await patient.answer(to: call)
        // The portal names a topic that needs a table or a current state. It then waits for that.
        if let problem = response.problem, let topic = problem.topic,
            try await maybeCreateTable(
                of: topic, withState: problem.resource == "current state", at: portal, in: context)
        {
            return try await answer(query, at: portal, in: context, sink: sink)
        }
        if let problem = response.problem, problem.field == "query", let rule = problem.rule {
            // DuckDB adds its hints in further lines, which a failure's sentence would show as escapes.
            let lines = "the query \(rule)".split(separator: "\n").map(String.init)
            throw Failure(lines[0], advice: Array(lines.dropFirst()))
        }
        return try patient.checked(response, to: call)
    }
}

private struct QueryReport: Report {
    let document: JSONValue
    private(set) var answer: QueryAnswer

    init(_ body: [UInt8]) throws {
        document = try JSONValue(parsing: body, depthMax: 128)
        answer = try JSONDecoder().decode(QueryAnswer.self, from: Data(body))
        answer.rows = try JSONFields.elements(of: document["rows"] ?? []).map { try JSONFields.elements(of: $0) }
    }

    func lines(on terminal: Terminal) -> [String] {
        let table = Table(
            answer.columns.enumerated().map { answer.isFigure($0) ? .number($1.printable) : .text($1.printable) },
            answer.rows.map { $0.map { Cell($0 == .null ? "NULL" : $0.stringValue ?? $0.text) } })
        let freshness = answer.tables.map { table in
            table.completeUntil.map { "\(table.name) is complete up to \($0.text)" }
                ?? "\(table.name) may lack records that an open transaction or a cluster link holds back"
        }
        return .sections(answer.rows.isEmpty ? ["no rows"] : table.lines(on: terminal), freshness.map(\.printable))
    }
}
