// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import TextFiles
import PortalAPI
import Tenancy
import Text

struct PatternCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pattern", abstract: "Patterns: resources and a project to start from.",
        discussion: """
            EXAMPLES:
              myelin pattern list
              myelin pattern use retries payments.charges
            """,
        subcommands: [
            PatternList.self, PatternShow.self, PatternUse.self, PatternProjects.self, PatternDownload.self,
            PatternAdd.self, PatternRemove.self,
        ])
}

struct PatternList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the patterns that teams can start from.",
        discussion: """
            EXAMPLES:
              myelin pattern list
            """)
    static let endpoint = PatternEndpoints.patterns
    static let format = ListFormat<PatternView>(
        "patterns", whenEmpty: "no patterns", columns: ["PATTERN", "TITLE", "FROM"]
    ) { [$0.name, $0.title, $0.isBuiltIn ? "Myelin" : "platform team"] }

    @OptionGroup var common: CommonPortalOptions
}

struct PatternShow: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Explains a pattern, or saves its files as the start of your own.",
        discussion: """
            EXAMPLES:
              myelin pattern show outbox
              myelin pattern show outbox --save our-outbox
            """, aliases: ["describe"])

    @Argument(help: "Name of the pattern.")
    var pattern: String

    @Option(help: ArgumentHelp("New folder to write its files into.", valueName: "folder"), completion: .directory)
    var save: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let view = try await portal.verbatim(PortalCall(PatternEndpoints.pattern, pattern))
        guard let save else { return try context.show(view, as: common.output) }
        guard !FileManager.default.fileExists(atPath: save) else { throw Failure("\(save) exists already") }
        let files = view.value.files ?? [:]
        if let path = files.keys.first(where: { !PatternFiles.isSafe(path: $0) }) {
            throw Failure("the portal names a file outside the folder: \(path)")
        }
        for (path, text) in files { try WholeFile.write(text, to: "\(save)/\(path)", mode: 0o644) }
        try context.show(Sentence("saved pattern \(pattern) in \(save)", view.document), as: common.output)
    }
}

extension PatternView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let page = (files?[PatternFiles.page] ?? "").split(separator: "\n", omittingEmptySubsequences: false)
        let creates = topics.map { "topic \($0)" } + applications.map { "application \($0)" }
        return [String].sections([title, summary], creates, page.dropLast().map(String.init)).map(\.printable)
    }
}

struct PatternAdd: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Adds a pattern from a folder, or replaces it. For platform administrators.",
        discussion: """
            The folder has pattern.json, pattern.md, README.md and the other files of the project. Hidden files and \
            __pycache__ are left out.

            EXAMPLES:
              myelin pattern add our-outbox ./our-outbox
            """)

    @Argument(help: "Name of the pattern.")
    var pattern: String

    @Argument(help: "Folder with its files.", completion: .directory)
    var folder: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let body = PatternFolder(files: try texts())
        let view = try await portal.verbatim(PortalCall(PatternEndpoints.putPattern, pattern, body: body))
        try context.show(Sentence("saved pattern \(pattern)", view.document), as: common.output)
    }

    private func texts() throws -> [String: String] {
        guard FileManager.default.fileExists(atPath: "\(folder)/\(PatternFiles.declaration)"),
            let entries = FileManager.default.enumerator(atPath: folder)
        else { throw Failure("\(folder) is not a folder with a \(PatternFiles.declaration)") }
        var texts: [String: String] = [:]
        while let path = entries.nextObject() as? String {
            let name = (path as NSString).lastPathComponent
            let isLeftOut = name.hasPrefix(".") || name == "__pycache__"
            if entries.fileAttributes?[.type] as? FileAttributeType == .typeDirectory {
                if isLeftOut { entries.skipDescendants() }
            } else if !isLeftOut {
                guard texts.count < PatternFiles.fileCountMax else {
                    throw Failure("\(folder) has more than \(PatternFiles.fileCountMax) files")
                }
                texts[path] = try TextFile(path: "\(folder)/\(path)").text + "\n"
            }
        }
        return texts
    }
}

struct PatternRemove: DeleteCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Removes a pattern that was added. For platform administrators.",
        discussion: """
            EXAMPLES:
              myelin pattern remove our-outbox --yes
            """, aliases: ["delete"])
    static let endpoint = PatternEndpoints.removePattern
    static let lookup = PatternEndpoints.pattern
    static let verb = "remove"

    @Argument(help: "Name of the pattern.")
    var pattern: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(pattern) }
    var subject: String { "pattern \(pattern)" }
    var loss: String { "Teams keep what they made from \(pattern), but cannot download its files any more." }
}
