// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import Text

struct LinkCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "link", abstract: "Cluster linking: mirrors topics for disaster recovery, failover or migration.",
        discussion:
            "A cluster link is defined on its target, the cluster that gets the copies. Run these commands there.",
        subcommands: [
            LinkCreate.self, LinkPrepare.self, LinkList.self, LinkStatus.self, LinkAlter.self, LinkPause.self,
            LinkResume.self,
            LinkDrill.self, LinkPromote.self, LinkFailover.self, LinkFailback.self, LinkDelete.self, LinkForget.self,
        ])
}

/// `a,b` on the command line. Blanks around an item do not count.
struct CommaList: ExpressibleByArgument, Sendable {
    let items: [String]

    init?(argument: String) {
        items = argument.split(separator: ",").map { $0.trimmingCharacters(in: .whitespacesAndNewlines) }
            .filter { !$0.isEmpty }
        // An empty list is usually an unset variable, and must not come to mean all topics.
        if items.isEmpty { return nil }
    }
}

extension [CommaList] {
    /// The items of an option that may be repeated.
    var items: [String] { flatMap(\.items) }
}

/// The path of a file that brokers read. They have other working directories than the tool, so it is made absolute.
struct BrokerPath: ExpressibleByArgument, Sendable {
    static var defaultCompletionKind: CompletionKind { .file() }

    let absolute: String

    init?(argument: String) {
        guard !argument.isEmpty else { return nil }
        absolute = argument.hasPrefix("/") ? argument : URL(fileURLWithPath: argument).standardized.path
    }
}

/// A report whose suggested commands lead to the cluster that was asked.
struct SuggestingReport<Content: Report>: Report {
    let content: Content
    let connection: ConnectionOptions

    init(_ content: Content, _ connection: ConnectionOptions) {
        (self.content, self.connection) = (content, connection)
    }

    var document: JSONValue { content.document }

    func lines(on terminal: Terminal) -> [String] {
        content.lines(on: terminal).map { $0.contains("myelin ") ? connection.repeated(in: $0) : $0 }
    }
}
