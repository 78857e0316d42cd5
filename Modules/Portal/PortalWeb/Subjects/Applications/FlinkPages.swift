// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

enum FlinkPath {
    static func script(of team: String) -> PagePath { PagePath("teams", team, "flink") }
    static func translation(of team: String) -> PagePath { PagePath("teams", team, "flink", "translate") }
}

/// The forms that turn a query into a script for Flink.
struct FlinkPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(FlinkPath.script(of: ":team")) { try await page($0, with: nil) },
            .post(FlinkPath.script(of: ":team")) { try await page($0, with: script(for: $0)) },
            .get(FlinkPath.translation(of: ":team")) { try await translationPage($0, with: nil) },
            .post(FlinkPath.translation(of: ":team")) { try await translationPage($0, with: preparedJob(for: $0)) },
        ]
    }

    private func preparedJob(for visit: Visit) async throws -> PreparedFlinkJob {
        let job = NewFlinkJob(
            name: visit.values["name"], query: visit.values.filled("query"), into: nil,
            shaded: visit.values.filled("shaded") != nil)
        return try await service.flinkJobs.prepare(
            job, of: visit.part("team"), in: visit.environment, by: visit.account)
    }

    private func translationPage(_ visit: Visit, with job: PreparedFlinkJob?) async throws -> PageAnswer {
        let (team, values) = (try visit.part("team"), visit.values)
        _ = try await service.applications.list(of: team, for: visit.account)
        let head = PageHead(
            heading: "Run a query in Flink",
            intro: "The portal translates the query, and creates the job’s application and output topic.")
        if let job {
            let isComplete = !job.text.contains(
                FlinkFile.passwordMark(of: job.application) + ProgramSettings.passwordPlaceholder)
            let advice =
                isComplete
                ? "Save the script now, because its password is shown only once."
                : "Replace PASSWORD with the key of \(job.application)."
            let result = result(job.text, job.warnings, "\(advice) sql-client.sh -f job.sql then fills \(job.topic).")
            return .page(PageView(head, at: .applications, [result]))
        }
        let fields: [FormField] = [
            .name("name", "Name", values, help: "For the application and the topic. It gets the team’s prefix."),
            queryField(values, help: "In Myelin’s SQL. Without it, the name has to be that of a derived topic."),
            shadedField(values),
        ]
        let form = FormView(
            heading: "",
            action: href(FlinkPath.translation(of: team), in: try service.environment(visit.environment).name),
            csrf: visit.session.csrfToken, groups: [.init(fields: fields)], submit: "Write the script", isPart: true)
        return .page(PageView(head, at: .applications, [form]))
    }

    private func result(_ script: String, _ warnings: [String], _ advice: String) -> Stack {
        Stack([
            Stack(warnings.map { Callout($0, .warning) }), Callout(advice),
            ProgramView(.flink, fileName: "job.sql", text: script),
        ])
    }

    private func queryField(_ values: FormValues, help: String) -> FormField {
        var query = FormField.long("query", "Query", values, help: help, isOptional: true)
        query.isCode = true
        query.rowCount = 8
        return query
    }

    private func shadedField(_ values: FormValues) -> FormField {
        .checkbox(
            "shaded", "Flink has flink-sql-connector-kafka", isOn: values.filled("shaded") != nil,
            help: "That jar has other names for Kafka’s classes than flink-connector-kafka.")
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
            intro: "The portal declares the topics’ tables for a query in Flink’s own SQL.")
        let address = href(FlinkPath.script(of: team), in: environment)
        guard !users.isEmpty else {
            let creation = href(ApplicationPath.new, in: environment).with("team", team).with("program", "flink")
            let advice = Callout(
                "Flink logs in as an application, and \(team) has none for it yet.",
                link: PageLink("Create the application", creation.with("next", "\(address)")))
            return .page(PageView(head, at: .applications, [advice, visit.values.filled("query").map(CodeBlock.init)]))
        }
        let result = file.map {
            self.result(
                $0.text, $0.warnings, "Replace PASSWORD with the application’s key, and run sql-client.sh -f job.sql.")
        }
        let form = FormView(
            heading: "", action: address, csrf: visit.session.csrfToken,
            groups: [.init(fields: fields(visit.values, users: users))], submit: "Write the script", isPart: true)
        return .page(PageView(head, at: .applications, [result, form]))
    }

    private func fields(_ values: FormValues, users: [String]) -> [FormField] {
        let query = queryField(
            values, help: "In Flink’s SQL, which differs from DuckDB’s. The portal does not check it.")
        return [
            .choice("application", "Application", values["application"], users.map { ($0, $0) }), query,
            .name("into", "Output topic", values, help: "A topic of the team that has no schema.", isOptional: true),
            .name(
                "key", "Key columns", values, help: "For rows that change, such as running totals.", isOptional: true),
            .text(
                "lateness", "Lateness", values,
                help: "A window needs it, and drops the records that arrive later than this. For example, 30s.",
                isOptional: true),
            shadedField(values),
        ]
    }
}
