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
              myelin flink script shop.totals --topic shop.orders
            """, subcommands: [FlinkScriptCommand.self])
}

struct FlinkScriptCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "script", abstract: "Writes a script for Flink's SQL client.",
        discussion: """
            The script has the topics' tables, the application's login, and the settings for exactly-once.

            EXAMPLES:
              myelin flink script shop.totals --topic shop.orders
              myelin flink script shop.totals --password-from flink.sql --file job.sql
            """)

    @OptionGroup var application: ApplicationOptions

    @Option(help: ArgumentHelp("A SELECT in Flink's SQL. Default: only declare the tables.", valueName: "sql"))
    var query: String?

    @Option(
        help: ArgumentHelp(
            "A topic to read; may be repeated. Default: those that the query names, or all that the application may read.",
            valueName: "name"))
    var topic: [String] = []

    @Option(help: ArgumentHelp("The topic that gets the query's rows as JSON.", valueName: "topic"))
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
        help: ArgumentHelp("Takes the password from the file that came with the key.", valueName: "file"),
        completion: .file())
    var passwordFrom: String?

    @Option(
        name: [.customShort("f"), .long],
        help: ArgumentHelp("File to write, for its owner only. Without it the script is printed.", valueName: "file"),
        completion: .file())
    var file: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let job = FlinkJob(
            query: query, topics: topic, into: into, key: key, shaded: shaded,
            lateness: lateness.map { "\($0.milliseconds)ms" })
        let script = try await portal.call(
            PortalCall(
                ApplicationEndpoints.flinkScript, application.name, query: application.environment.query, body: job))
        let text = try passwordFrom.map { try addingPassword(from: $0, to: script.text, in: context) } ?? script.text
        for line in script.warnings.asWarnings { context.console.tell(line) }
        let warnings = JSONValue.array(script.warnings.map(JSONValue.string))
        if let file {
            try WholeFile.write(text, to: file)
            let advice =
                text.contains("password=\"\(ProgramSettings.passwordPlaceholder)") ? "replace PASSWORD, and run" : "run"
            let sentence = "wrote the script; \(advice): sql-client.sh -f \(file)"
            try context.show(Sentence(sentence, ["file": .string(file), "warnings": warnings]), as: common.output)
        } else if common.output == .table {
            try context.console.write(Array(text.utf8))
        } else {
            try context.show(Sentence("", ["text": .string(text), "warnings": warnings]), as: common.output)
        }
    }

    private func addingPassword(from path: String, to script: String, in context: CommandEnvironment) throws -> String {
        let settings = try TextFile(path, in: context).text
        let mark = "username=\"\(application.name)\" password=\""
        let placeholder = ProgramSettings.passwordPlaceholder
        guard let start = settings.firstRange(of: mark)?.upperBound, !settings[start...].hasPrefix(placeholder) else {
            throw ValidationError("\(path) has no password of \(application.name)")
        }
        let password = String(settings[start...].prefix { $0 != "\"" })
        // Only in these options, since another team's schema could have the placeholder as a field's default.
        return [mark, "user-info' = '\(application.name):"].reduce(script) {
            $0.replacing($1 + placeholder, with: $1 + password)
        }
    }
}
