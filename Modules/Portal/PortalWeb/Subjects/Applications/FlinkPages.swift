// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

enum FlinkPath {
    static func script(of team: String) -> PagePath { PagePath("teams", team, "flink") }
}

/// The form that turns a query into a script for Flink.
struct FlinkPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(FlinkPath.script(of: ":team")) { try await page($0, with: nil) },
            .post(FlinkPath.script(of: ":team")) { try await page($0, with: script(for: $0)) },
        ]
    }

    private func script(for visit: Visit) async throws -> FlinkFile {
        let user = visit.values["application"]
        let application = try await service.applications.application(user, in: visit.environment, for: visit.account)
        let job = FlinkJob(
            query: visit.values.filled("query"), topics: nil, into: visit.values.filled("into"),
            key: visit.values["key"].split { $0 == "," || $0.isWhitespace }.map(String.init),
            shaded: visit.values.filled("shaded") != nil, lateness: visit.values.filled("lateness"))
        return try await service.flink.script(for: job, of: application, by: visit.account, from: visit.host)
    }

    private func page(_ visit: Visit, with file: FlinkFile?) async throws -> PageAnswer {
        let team = try visit.part("team")
        let environment = try service.environment(visit.environment).name
        let users = try await service.applications.list(of: team, for: visit.account)
            .filter { $0.environment == environment && $0.program == .flink }.map(\.user)
        let head = PageHead(
            heading: "Script for Flink",
            intro: "Aggregates, windows and joins of two streams run in your Flink. The portal writes the script.")
        let address = href(FlinkPath.script(of: team), in: environment)
        guard !users.isEmpty else {
            let creation = href(ApplicationPath.new, in: environment).with("team", team).with("program", "flink")
            let advice = Callout(
                "Flink logs in as an application, and \(team) has none for it yet.",
                link: PageLink("Create the application", creation.with("next", "\(address)")))
            return .page(PageView(head, at: .applications, [advice, visit.values.filled("query").map(CodeBlock.init)]))
        }
        let result = file.map { file in
            Stack([
                Stack(file.warnings.map { Callout($0, .warning) }),
                Callout("Replace PASSWORD with the application’s key, and run sql-client.sh -f job.sql."),
                ProgramView(.flink, fileName: "job.sql", text: file.text),
            ])
        }
        let form = FormView(
            heading: "", action: address, csrf: visit.session.csrfToken,
            groups: [.init(fields: fields(visit.values, users: users))], submit: "Write the script", isPart: true)
        return .page(PageView(head, at: .applications, [result, form]))
    }

    private func fields(_ values: FormValues, users: [String]) -> [FormField] {
        var query = FormField.long(
            "query", "Query", values,
            help: "In Flink’s SQL, which differs from DuckDB’s. The portal does not check it.",
            isOptional: true)
        query.isCode = true
        query.rowCount = 8
        return [
            .choice("application", "Application", values["application"], users.map { ($0, $0) }), query,
            .name("into", "Output topic", values, help: "A topic of the team that has no schema.", isOptional: true),
            .name(
                "key", "Key columns", values, help: "For rows that change, such as running totals.", isOptional: true),
            .text(
                "lateness", "Lateness", values,
                help: "A window needs it, and drops the records that arrive later than this. For example, 30s.",
                isOptional: true),
            .checkbox(
                "shaded", "Flink has flink-sql-connector-kafka", isOn: values.filled("shaded") != nil,
                help: "That jar has other names for Kafka’s classes than flink-connector-kafka."),
        ]
    }
}
