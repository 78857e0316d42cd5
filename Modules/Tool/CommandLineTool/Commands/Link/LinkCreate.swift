// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct LinkCreate: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Creates a cluster link that mirrors another cluster's topics here.",
        discussion: """
            The source is Myelin, Kafka or another cluster that speaks Kafka's protocol. Each mirror gets the same \
            records at the same offsets, and takes no writes. Group offsets, ACLs, quotas, users and schemas are \
            replicated too. Returns when the mirrors exist, and names the topics that got none.

            EXAMPLES:
              myelin link create east --source east-1:9092 --topics orders,payments
              myelin link create east --source east-1:9092 --topics '*' --exclude 'tmp-*' --dry-run
              myelin link create east --source east-1:9092 --topics '*' --set remote.storage.enable=true
              myelin link create old --source kafka-1:9093 --topics 'shop.*' --source-config /etc/myelin/old.properties
            """)

    @Argument(help: "A name for the link.")
    var name: String

    @Option(help: ArgumentHelp("Kafka listeners of the source: host:port,host:port.", valueName: "addresses"))
    var source: CommaList

    @Option(help: ArgumentHelp("Topics of the source, or patterns with *.", valueName: "a,b"))
    var topics: [CommaList]

    @Option(help: ArgumentHelp("Topics or patterns to leave out.", valueName: "a,b"))
    var exclude: [CommaList] = []

    @Option(help: "Put before the name of each mirror, where names would clash.")
    var prefix: String?

    @Option(
        help: ArgumentHelp(
            "A Kafka client's properties, for TLS and SASL. Every broker must have the file at this path.",
            valueName: "file"))
    var sourceConfig: BrokerPath?

    @Option(
        help: ArgumentHelp(
            "What the link does not replicate: settings, groups, acls, quotas, users, schemas.", valueName: "parts"))
    var without: [CommaList] = []

    @Option(
        help: ArgumentHelp("A topic setting that the mirrors get in place of the source's.", valueName: "key=value"))
    var set: [Assignment] = []

    @Flag(help: "Also mirror the portal's teams, keys and grants.")
    var portal = false

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let change = try await node.client.call(
            Admin.linkCreate,
            .with {
                ($0.name, $0.source, $0.propertiesPath) = (name, source.items, sourceConfig?.absolute ?? "")
                ($0.topics, $0.exclusions, $0.prefix) = (topics.items, exclude.items, prefix ?? "")
                ($0.omittedParts, $0.includesPortal, $0.validateOnly) = (without.items, portal, validateOnly)
                $0.mirrorSettings = set.map { "\($0.key)=\($0.value)" }
            })
        let report = LinkChangeReport(change: change, verb: ("create", "created"), validateOnly: validateOnly)
        try context.show(SuggestingReport(report, node.connection), as: common.output)
    }
}

/// What creating or changing a link came to.
struct LinkChangeReport: Report {
    let change: Admin.LinkChangeResponse
    let verb: (planned: String, done: String)
    let validateOnly: Bool

    var document: JSONValue {
        JSONValue.object(
            change.link.definition + [
                .init("changed", .boolean(!validateOnly)), .init("newMirrors", .fields(of: change.topics)),
                .init("findings", .fields(of: change.findings)),
            ]
        ).noting(omittedCount: change.omittedCount)
    }

    func lines(on terminal: Terminal) -> [String] {
        let deed = validateOnly ? "would \(verb.planned)" : verb.done
        var lines = ["\(deed) link \(change.link.name) from \(change.link.source.joined(separator: ","))"]
        if !change.topics.isEmpty {
            let partitionCount = change.topics.reduce(change.omittedPartitionCount) { $0 + Int64($1.partitionCount) }
            let count = Wording.count(Int64(change.topics.count) + change.omittedCount, "new mirror")
            let names = change.topics.map(\.topic).abridged(besides: change.omittedCount)
            lines.append("\(count) with \(Wording.count(partitionCount, "partition")): \(names)")
        }
        return lines.map(\.printable) + change.findings.lines(on: terminal)
    }
}

extension [String] {
    /// A sentence names no more.
    private static let namedCountMax = 10

    /// `a, b, c and 990 more`.
    var abridged: String { abridged(besides: 0) }

    /// - Parameter omittedCount: The names that the broker has left out.
    func abridged(besides omittedCount: Int64) -> String {
        let named = prefix(Self.namedCountMax).joined(separator: ", ")
        let more = Int64(dropFirst(Self.namedCountMax).count).clampedPlus(omittedCount)
        return more > 0 ? "\(named) and \(Wording.grouped(more)) more" : named
    }
}
