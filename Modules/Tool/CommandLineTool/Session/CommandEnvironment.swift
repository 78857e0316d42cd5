// SPDX-License-Identifier: Apache-2.0

import AdminClient
import PortalAPI
package import Foundation
import Text
import Transport

/// The console, terminal and variables of one run of the tool, which a test can replace.
package struct CommandEnvironment: Sendable {
    package var console: Console
    package var terminal: Terminal
    package var environment: [String: String]
    /// Lines and bytes of standard input.
    package var input: @Sendable () -> FileHandle
    /// How long shell completion waits for names. It is short, because the shell blocks meanwhile.
    package var completionMilliseconds: Int64 = 1_000
    /// Whether something may listen at the default address. Only the real process looks.
    package var isLocalNodeListening: @Sendable () -> Bool = { true }
    /// Whether that node takes the tool for a guest from another machine. Only the real process asks.
    package var isGuestOfLocalNode: @Sendable () async -> Bool = { false }
    /// If it is not empty, a node of any other cluster is refused.
    package var clusterID = ""
    package let lastWords = LastWords()
    /// For a command that another one runs: the nodes and the login that the other has found.
    var address: NodeAddress?
    /// For such a command too: takes its result in place of the console.
    var takeDocument: (@Sendable (JSONValue) -> Void)?

    package init(
        console: Console, terminal: Terminal, environment: [String: String],
        input: @escaping @Sendable () -> FileHandle = { .standardInput }
    ) {
        self.console = console
        self.terminal = terminal
        self.environment = environment
        self.input = input
    }

    package static func ofProcess() -> CommandEnvironment {
        let environment = ProcessInfo.processInfo.environment
        var context = CommandEnvironment(
            console: .ofProcess(), terminal: .ofProcess(environment: environment), environment: environment)
        context.isLocalNodeListening = {
            NetworkAddress(parsing: NodeAddress.builtIn).map { !PortProbe(address: $0).isClosed() } ?? true
        }
        context.isGuestOfLocalNode = { await NodeAddress.isGuestAtBuiltIn() }
        return context
    }

    /// An empty variable counts as unset.
    func variable(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }

    var profilePath: String { ProfileFile.path(environment: environment) }

    package func show(_ report: some Report, as format: OutputFormat) throws {
        if let takeDocument { return takeDocument(report.document) }
        switch format {
        case .table:
            let lines = report.lines(on: terminal)
            for line in lines { try console.print(line) }
            if terminal.isErrorTerminal { for line in Manual.directions(for: lines) { console.note(line) } }
        case .json: try console.print(report.document.json)
        case .yaml: try console.write(Array(report.document.yaml().utf8))
        }
    }

    /// Asks for confirmation before something is destroyed.
    ///
    /// - Parameters:
    ///   - deed: Sentences that say exactly what will be destroyed.
    ///   - question: Ends with a question mark.
    /// - Throws: If the answer is no, or if the terminal is not interactive.
    package func confirm(_ deed: [String], _ question: String, unless isAgreed: Bool) throws {
        guard !isAgreed else { return }
        guard terminal.isInteractive else {
            throw Failure.usage(
                "\(deed.joined(separator: " ")) There is no terminal to confirm at, so nothing was done",
                advice: ["Add --yes to do it, or --dry-run to see what it would do."])
        }
        // Only the last line is escaped. Earlier ones may be a table, which is escaped already and may have bold
        // titles.
        console.note((deed.dropLast() + deed.suffix(1).map(\.printable)).joined(separator: "\n"))
        console.note("\(question.printable) [y/N] ", terminator: "")
        let answer = readLine()?.lowercased() ?? ""
        guard answer == "y" || answer == "yes" else { throw Failure("nothing was done") }
    }
}
