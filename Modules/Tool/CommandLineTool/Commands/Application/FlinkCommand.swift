// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct FlinkCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "flink", abstract: "Prepares jobs for Apache Flink.",
        discussion: """
            EXAMPLES:
              myelin flink script shop.paid 'SELECT id, cents FROM shop.orders JOIN shop.payments USING (id)'
            """, subcommands: [FlinkScriptCommand.self])
}

struct FlinkScriptCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "script", abstract: "Writes a script for Flink's SQL client.",
        discussion: """
            With a query in Myelin's SQL, or the name of a derived topic, it translates the query, and creates the \
            job's application and output topic. With --query or --topic, or the name of an application, it declares \
            that application's tables for a query in Flink's own SQL. Each script delivers exactly once.

            EXAMPLES:
              myelin flink script shop.paid 'SELECT id, cents FROM shop.orders JOIN shop.payments USING (id)'
              myelin flink script shop.stock --file job.sql
              myelin flink script shop.totals --topic shop.orders --password-from flink.sql
            """)

    @OptionGroup var application: ApplicationOptions

    @Argument(help: ArgumentHelp("A SELECT in Myelin's SQL.", valueName: "query"))
    var myelinQuery: String?

    @Option(help: ArgumentHelp("A SELECT in Flink's own SQL, which is passed on unchecked.", valueName: "sql"))
    var query: String?

    @Option(
        help: ArgumentHelp(
            "A topic to read; may be repeated. Default: those that the query names, or all that the application may read.",
            valueName: "name"))
    var topic: [String] = []

    @Option(
        help: ArgumentHelp(
            "The topic that gets the query's rows as JSON. Default for Myelin's SQL: the application's name.",
            valueName: "topic"))
    var into: String?

    @Option(help: ArgumentHelp("A column by which rows replace earlier ones; may be repeated.", valueName: "column"))
    var key: [String] = []

    @Option(
        help: ArgumentHelp(
            "How late a record may arrive before a window drops it. A query with a window needs it.",
            valueName: "duration"))
    var lateness: DurationArgument?

    @Flag(help: "Uses the class names of flink-sql-connector-kafka instead of flink-connector-kafka.")
    var shaded = false

    @Option(
        help: ArgumentHelp(
            "Takes the password from an earlier script, or from the file that came with the key.", valueName: "file"),
        completion: .file())
    var passwordFrom: String?

    @Option(
        name: [.customShort("f"), .long],
        help: ArgumentHelp("File to write, for its owner only. Without it the script is printed.", valueName: "file"),
        completion: .file())
    var file: String?

    @OptionGroup var common: CommonPortalOptions

    /// Whether an option is given that only a query in Flink's own SQL has.
    private var isForFlinkSQL: Bool { query != nil || !topic.isEmpty || !key.isEmpty || lateness != nil }

    func validate() throws {
        guard myelinQuery != nil else { return }
        if isForFlinkSQL {
            throw ValidationError("A query in Myelin's SQL needs none of --query, --topic, --key and --lateness")
        }
        if ApplicationName(application.name) == nil {
            throw ValidationError("Name the tenant, too: payments.\(application.name)")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let script = try await script(from: portal)
        let text =
            try passwordFrom.map { try addingPassword(of: script.application, from: $0, to: script.text, in: context) }
            ?? script.text
        for line in script.warnings.asWarnings { context.console.tell(line) }
        var fields: [JSONMember] = [
            .init("application", .string(script.application)),
            .init("warnings", .array(script.warnings.map(JSONValue.string))),
        ]
        if !script.topic.isEmpty { fields.append(.init("topic", .string(script.topic))) }
        let result = script.topic.isEmpty ? "" : ", which fills \(script.topic)"
        let lacksPassword = text.contains(Self.placeholder(of: script.application))
        let advice = lacksPassword ? "replace PASSWORD with the key of \(script.application), and run" : "run"
        if let file {
            try WholeFile.write(text, to: file)
            let sentence = "wrote the script\(result); \(advice): sql-client.sh -f \(file)"
            try context.show(Sentence(sentence, .object(fields + [.init("file", .string(file))])), as: common.output)
        } else if common.output == .table {
            try context.console.write(Array(text.utf8))
            context.console.note("save this script\(result); \(advice): sql-client.sh -f FILE".printable)
        } else {
            try context.show(Sentence("", .object(fields + [.init("text", .string(text))])), as: common.output)
        }
    }

    private func script(from portal: PortalSession) async throws -> PreparedFlinkJob {
        let environment = application.environment.query
        if !isForFlinkSQL, let name = ApplicationName(application.name), try await translates(name, portal) {
            let job = NewFlinkJob(name: name.name, query: myelinQuery, into: into, shaded: shaded)
            return try await portal.call(
                PortalCall(ApplicationEndpoints.prepareFlinkJob, name.tenant, query: environment, body: job))
        }
        let job = FlinkJob(
            query: query, topics: topic, into: into, key: key, shaded: shaded,
            lateness: lateness.map { "\($0.milliseconds)ms" })
        let file = try await portal.call(
            PortalCall(ApplicationEndpoints.flinkScript, application.name, query: environment, body: job))
        return PreparedFlinkJob(
            text: file.text, warnings: file.warnings, application: application.name, topic: into ?? "")
    }

    /// Without a query, only the name of a derived topic has one.
    private func translates(_ name: ApplicationName, _ portal: PortalSession) async throws -> Bool {
        guard myelinQuery == nil else { return true }
        return try await portal.find(
            PortalCall(DerivedEndpoints.show, name.tenant, name.name, query: application.environment.query)) != nil
    }

    private static func placeholder(of user: String) -> String {
        FlinkFile.passwordMark(of: user) + ProgramSettings.passwordPlaceholder
    }

    private func addingPassword(of user: String, from path: String, to script: String, in context: CommandEnvironment)
        throws -> String
    {
        // A new application's password is in the script already, and must not be lost to an error here.
        guard script.contains(Self.placeholder(of: user)) || !script.contains(FlinkFile.passwordMark(of: user)) else {
            return script
        }
        let settings = try TextFile(path, in: context).text
        guard let start = settings.firstRange(of: FlinkFile.passwordMark(of: user))?.upperBound,
            !settings.contains(Self.placeholder(of: user))
        else { throw ValidationError("\(path) has no password of \(user)") }
        return FlinkFile.adding(password: String(settings[start...].prefix { $0 != "\"" }), of: user, to: script)
    }
}
