// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import BuildStamp
import Foundation
import HTTPCalls
import Primitives
import Text

struct SupportBundleCommand: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "support-bundle", abstract: "Writes an archive for a bug report, without secrets or records.",
        discussion: """
            It has versions, the doctor's findings, settings, metrics, recent events, and the state of the quorum, \
            topics, groups, links and tiered storage. The names of hosts, topics, groups and users are in it. Its \
            manifest.json says why a part is incomplete or missing. The status is 0 if the archive was written.

            EXAMPLES:
              myelin support-bundle
              myelin support-bundle --topic orders --group billing --out case-17.tar.gz
              myelin support-bundle --metrics https://c1.example.org:9645/metrics
            """)

    @Option(
        help: ArgumentHelp(
            "The new .tar.gz file, or - for standard output. Default: myelin-support-TIME.tar.gz.", valueName: "file"),
        completion: .file())
    var out: String?

    @Option(help: ArgumentHelp("Describe this topic in any case.", valueName: "name"), completion: .topics)
    var topic: [String] = []

    @Option(help: ArgumentHelp("Describe this group in any case.", valueName: "id"), completion: .groups)
    var group: [String] = []

    @Option(
        help: ArgumentHelp(
            "Also read the metrics of a controller or a portal here. With https, the tool logs in as at a broker.",
            valueName: "url"))
    var metrics: [String] = []

    @Option(help: ArgumentHelp("Time for collecting. One part may take a third of it.", valueName: "duration"))
    var timeout = DurationArgument(milliseconds: 90_000)

    @OptionGroup var common: CommonOptions

    func validate() throws {
        if !(1_000...3_600_000).contains(timeout.milliseconds) { throw ValidationError("--timeout must be 1s to 1h") }
        // The message leaves the URL out, because it may have a password in it.
        if metrics.contains(where: { HTTPLocation($0) == nil }) {
            throw ValidationError("--metrics must be an http or https URL without a user")
        }
    }

    func run(in context: CommandEnvironment) async throws {
        let began = Date.timestamp
        let name = "myelin-support-" + TimeText.format(began).prefix(19).filter { !"-:".contains($0) } + "Z"
        let path = out ?? "\(name).tar.gz"
        if path == "-", context.terminal.isOutputTerminal { throw Failure.usage("--out - needs a pipe or a file") }
        if path != "-", FileManager.default.fileExists(atPath: path) { throw Failure.usage("\(path) exists already") }
        var context = context
        let address = try common.connection.address(in: context)
        let collector = BundleCollector(withinMilliseconds: timeout.milliseconds)
        let plan = await BundlePlan(at: address, by: collector)
        context.address = plan.entry
        let files = await collector.collect(
            plan.parts(topics: topic, groups: group, metrics: metrics.compactMap { HTTPLocation($0) }), in: context)
        try Task.checkCancellation()

        let report = BundleReport(path: path, cluster: address.text, time: began, files: files)
        var archive = TarArchive(time: began)
        archive.add("\(name)/manifest.json", Array((report.manifest.json + "\n").utf8))
        for file in files { if let bytes = file.bytes { archive.add("\(name)/\(file.name)", bytes) } }
        guard path != "-" else {
            try context.console.write(archive.compressed())
            return context.console.note(report.lines(on: context.terminal).joined(separator: "\n"))
        }
        try WholeFile.write(archive.compressed(), to: path)
        try context.show(report, as: common.output)
    }
}

private struct BundleReport: Report {
    let path: String
    let cluster: String
    let time: Timestamp
    let files: [BundleFile]

    private var members: [JSONMember] {
        let parts = files.map { file -> JSONValue in
            [
                "name": .string(file.name), "status": .string(file.status), "reasons": .strings(file.reasons),
                "byteCount": .integer(file.bytes?.count ?? 0), "elapsedMilliseconds": .integer(file.milliseconds),
            ]
        }
        return [
            .init("tool", .string(Build.version)), .init("cluster", .string(cluster)), .init("time", .time(time)),
            .init("parts", .array(parts)),
        ]
    }

    var manifest: JSONValue { .object(members) }
    var document: JSONValue { .object([.init("file", .string(path))] + members) }

    func lines(on terminal: Terminal) -> [String] {
        let flawed = files.filter { !$0.reasons.isEmpty }
        var table = Table([.text("PART"), .text("STATUS"), .text("REASON")])
        for file in flawed { table.add([Cell(file.name), Cell(file.status, .warning), Cell(file.reasons[0])]) }
        let summary = "\(files.count - flawed.count) of \(files.count) parts are complete"
        return ["wrote \(path == "-" ? "the archive" : path.printable): \(summary)", ""] + table.lines(on: terminal)
    }
}
