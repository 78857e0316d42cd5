// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import PortalAPI
import Text
import Transport

/// One project of one cluster, and where its archive goes.
struct ProjectOptions: ParsableArguments {
    @Argument(help: ArgumentHelp("The project.", valueName: "tenant.name"))
    var project: String

    @Option(
        name: [.customShort("f"), .long],
        help: ArgumentHelp("New ZIP file to write. Default: TENANT.NAME.zip.", valueName: "file"),
        completion: .file())
    var file: String?

    @OptionGroup var environment: EnvironmentOptions

    var path: String { file ?? "\(project).zip" }

    func name() throws -> ApplicationName {
        guard let name = ApplicationName(project) else {
            throw Failure.usage("Name the tenant, too: payments.\(project)", advice: [])
        }
        return name
    }

    func download(from portal: PortalSession) async throws {
        let name = try name()
        let archive = try await portal.success(
            of: PortalCall(PatternEndpoints.projectArchive, name.tenant, name.name, query: environment.query))
        do {
            try Data(archive.body).write(to: URL(filePath: path), options: .withoutOverwriting)
        } catch {
            throw Failure(
                "\(path) cannot be written: \(reason(error))",
                advice: ["Name another file: myelin pattern download \(project) --file FILE"])
        }
    }
}

struct PatternUse: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "use", abstract: "Creates what a pattern declares, shows the key, and downloads the project.",
        discussion: """
            A second run creates only what is missing, and leaves the key as it is.

            EXAMPLES:
              myelin pattern use retries payments.charges --dry-run
              myelin pattern use retries payments.charges
              myelin pattern use iceberg-table finance.lake --from tills.sales --purpose "Monthly reports"
              myelin pattern use stream-table-join shop.both --from stream=shop.orders --from table=shop.customers
            """)

    @Argument(help: "Name of the pattern.")
    var pattern: String

    @OptionGroup var project: ProjectOptions

    @Option(
        help: ArgumentHelp(
            "Existing topic or product to start from. Give one for each role of the pattern.", valueName: "[role=]name")
    )
    var from: [String] = []

    @Option(help: "Why the project needs another tenant's topic.")
    var purpose: String?

    @Flag(help: "Ask for the masked fields of other tenants' topics too.")
    var unmasked = false

    @Flag(name: .customLong("dry-run"), help: "Show the plan, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let name = try project.name()
        let endpoint = validateOnly ? PatternEndpoints.planProject : PatternEndpoints.createProject
        let body = NewProject(
            name: name.name, environment: project.environment.environment, from: try await sources(at: portal),
            purpose: purpose, masked: unmasked ? false : nil)
        let view = try await portal.verbatim(PortalCall(endpoint, name.tenant, pattern, body: body))
        // The key comes first, because the portal does not give it again if the download fails.
        try context.show(view, as: common.output)
        guard !validateOnly else { return }
        for request in view.value.requests ?? [] {
            context.console.note("its programs can run once request \(request) is approved".printable)
        }
        if FileManager.default.fileExists(atPath: project.path) {
            return context.console.note("\(project.path) exists, and is left as it is".printable)
        }
        try await project.download(from: portal)
        context.console.note("the project is in \(project.path): unpack it, and follow its README.md".printable)
    }

    /// A name without a role is for the pattern's only role.
    private func sources(at portal: PortalSession) async throws -> [String: String]? {
        guard !from.isEmpty else { return nil }
        let view = try await portal.verbatim(PortalCall(PatternEndpoints.pattern, pattern))
        guard let roles = view.value.roles, !roles.isEmpty else {
            throw Failure("pattern \(pattern) cannot start from an existing topic")
        }
        var sources: [String: String] = [:]
        for entry in from {
            let parts = entry.split(separator: "=", maxSplits: 1).map(String.init)
            guard let name = parts.last, parts.count == 2 || roles.count == 1,
                sources.updateValue(name, forKey: parts.count == 2 ? parts[0] : roles[0]) == nil
            else {
                let options = roles.map { "--from \($0)=NAME" }.joined(separator: " ")
                throw Failure.usage("Name one topic or product for each role: \(options)", advice: [])
            }
        }
        return sources
    }
}

extension ProjectView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let rows: [[Cell]] = (steps ?? []).map { step in
            let state = step.isNew ? (keys == nil ? "would be created" : "created") : "exists"
            let notes = [step.note].compactMap(\.self) + step.changes
            return [Cell(step.kind.rawValue), Cell(step.name), Cell(([state] + notes).joined(separator: "; "))]
        }
        let secrets = (keys ?? []).map {
            "the key of \($0.name), shown this once: \($0.clientConfig["sasl.password"] ?? "")"
        }
        let table = Table([.text("KIND"), .text("NAME"), .text("STATE")], rows)
        return .sections(table.section(on: terminal), secrets.map(\.printable))
    }
}

struct PatternProjects: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "projects", abstract: "Lists what a tenant has made from patterns.",
        discussion: """
            EXAMPLES:
              myelin pattern projects payments
            """)
    static let endpoint = PatternEndpoints.projects
    static let format = ListFormat<ProjectView>(
        "projects", whenEmpty: "no projects; make one: myelin pattern use PATTERN {name}.NAME",
        columns: ["PROJECT", "PATTERN", "CLUSTER"]
    ) { [$0.name, $0.pattern, $0.environment] }

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(tenant) }
}

struct PatternDownload: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "download", abstract: "Downloads the files of a project again.",
        discussion: """
            EXAMPLES:
              myelin pattern download payments.charges
            """)

    @OptionGroup var project: ProjectOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await project.download(from: portal)
        let document: JSONValue = ["name": .string(project.project), "file": .string(project.path)]
        try context.show(Sentence("\(project.project) is in \(project.path)", document), as: common.output)
    }
}
