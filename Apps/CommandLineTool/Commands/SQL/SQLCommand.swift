// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import HTTPCalls
import PortalAPI
import Text
import Transport

struct SQLCommand: ParsableCommand, PortalCommand {
    enum Format: String, CaseIterable, ExpressibleByArgument { case csv }

    static let configuration = CommandConfiguration(
        commandName: "sql", abstract: "Runs one SELECT on the tables that you may read.",
        discussion: """
            The dialect is DuckDB's. SHOW TABLES lists the tables. If the query names a topic without a table, the \
            command offers to create one, and waits until it is filled.

            EXAMPLES:
              myelin sql 'SELECT store, sum(cents) FROM shop.orders GROUP BY store'
              myelin sql --create-table 'SELECT * FROM shop.clicks LIMIT 10'
              myelin sql 'DESCRIBE shop.orders'
              myelin sql --file sales.sql --format csv > sales.csv
            """)

    @OptionGroup var source: QueryArgument

    @Option(help: ArgumentHelp("The most rows. Default: the portal's limit.", valueName: "count"))
    var max: Int?

    @Option(help: "Prints the result as CSV for a spreadsheet.")
    var format: Format?

    @OptionGroup var preparation: TablePreparation
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        guard max ?? 1 > 0 else { throw ValidationError("--max has to be at least 1") }
        guard format == nil || common.output == .table else {
            throw ValidationError("give --format or --output, not both")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let response = try await answer(at: portal, in: context)
        let isCut: Bool
        let warnings: [String]
        if format == .csv {
            isCut = response.headers["content-disposition"]?.contains("incomplete") == true
            // A file with some of the rows would pass for the whole result.
            if !isCut || max != nil { try context.console.write(Array(response.body)) }
            warnings = response.headers[QueryAnswer.warningHeader].map { [$0] } ?? []
        } else {
            let report = try QueryReport(response.body)
            try context.show(report, as: common.output)
            isCut = report.answer.isCut
            warnings = report.answer.warnings ?? []
        }
        for line in warnings.asWarnings { context.console.tell(line) }
        guard isCut else { return }
        let problem = "the result is cut off: the query has more rows"
        guard max != nil else {
            throw Failure(problem, advice: ["Narrow the query, or accept its first rows with LIMIT or --max."])
        }
        context.console.tell(problem)
    }

    private func answer(at portal: PortalSession, in context: CommandEnvironment) async throws -> HTTPResponse {
        let call = PortalCall(
            SQLEndpoints.run, query: ["environment": environment.environment, "format": format?.rawValue],
            body: NewQuery(query: try source.text(in: context), limit: max))
        var patient = portal
        // The portal ends the query itself, after an hour at the latest.
        patient.client.milliseconds = 3_660_000
        patient.client.retries = false
        var prepared: Set<String> = []
        while true {
            let response = try await patient.answer(to: call)
            guard let problem = response.problem, let topic = problem.topic, prepared.insert(topic).inserted else {
                return try patient.checked(response, to: call)
            }
            try await preparation.prepareTable(of: topic, in: environment, after: problem, at: portal, in: context)
        }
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
            "\(table.name) " + (table.completeUntil.map { "is complete up to \($0.text)" } ?? "is still being filled")
        }
        return .sections(answer.rows.isEmpty ? ["no rows"] : table.lines(on: terminal), freshness.map(\.printable))
    }
}
