// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct LinkList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists this cluster's links, and the clusters that mirror its topics.",
        discussion: """
            EXAMPLES:
              myelin link list
              myelin link list --output json | jq -r '.links[].name'
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let report = LinkListReport(status: try await node.client.call(Admin.linkStatus, .init()))
        try context.show(SuggestingReport(report, node.connection), as: common.output)
    }
}

private struct LinkListReport: Report {
    let status: Admin.LinkStatusResponse

    var document: JSONValue { status.document }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([
            .text("LINK"), .text("SOURCE"), .number("MIRRORS"), .number("LAG"), .number("BEHIND"), .text("DRILL"),
            .text("STATE"),
        ])
        for link in status.links {
            let drill = link.lastDrill.map { $0.hasPassed ? Cell("passed", .good) : Cell("failed", .bad) }
            table.add(
                [Cell(link.name), Cell(link.source.joined(separator: ",")), "\(link.mirrors.count)"]
                    + link.lag.cells(isFollowing: link.isFollowing) + [drill ?? "-", link.condition])
        }
        return status.joining(status.links.isEmpty ? [] : [table.lines(on: terminal)], on: terminal)
    }
}

struct LinkStatus: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Shows replication lag (RPO), and what the standby lacks.",
        discussion: """
            LAG counts the offsets that the mirror lacks, and is unknown while the source is not heard. BEHIND is the \
            time since the mirror last had everything. Stopped mirrors come first, then those that are furthest \
            behind. The command does not ask the source, and exits with 0 whatever it shows: 'myelin doctor' and \
            'myelin link drill' do not.

            EXAMPLES:
              myelin link status
              myelin link status east --topics orders --partitions
              myelin link status east --output json | jq '.links[0].lagMilliseconds'
            """)

    @Argument(help: "Links. Default: all.", completion: .links)
    var names: [String] = []

    @Option(help: ArgumentHelp("Only these mirrors.", valueName: "a,b"))
    var topics: [CommaList] = []

    @Flag(help: "A line for each partition.")
    var partitions = false

    @Flag(help: "Every line, not only the worst 20 of each link.")
    var all = false

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let status = try await node.client.call(
            Admin.linkStatus, .with { ($0.names, $0.topics, $0.includesPartitions) = (names, topics.items, partitions) }
        )
        if let unknown = topics.items.first(where: { !status.mentions($0) }) {
            throw Failure(
                "topic '\(unknown)' is not a mirror here, and has no copies",
                advice: ["To list them: myelin link status --all"])
        }
        let report = LinkStatusReport(status: status, showsPartitions: partitions, showsAll: all)
        try context.show(SuggestingReport(report, node.connection), as: common.output)
    }
}

private struct LinkStatusReport: Report {
    /// The rows of one link's table that fit on a screen.
    private static let rowCountMax = 20

    let status: Admin.LinkStatusResponse
    let showsPartitions: Bool
    let showsAll: Bool

    var document: JSONValue { status.document }

    func lines(on terminal: Terminal) -> [String] {
        let blocks = status.links.flatMap { link in
            [facts(link).lines(on: terminal), table(link, terminal), troubles(link, terminal), lacks(link, terminal)]
        }
        return status.joining(blocks, on: terminal)
    }

    private func facts(_ link: Admin.LinkStatus) -> Facts {
        var facts = Facts()
        facts.add("link", Cell(link.name, .bold))
        facts.add("state", link.condition)
        facts.add("source", "\(link.source.joined(separator: ",")), cluster \(link.sourceClusterID)")
        if !link.propertiesPath.isEmpty { facts.add("properties", Cell(link.propertiesPath)) }
        let exclusions = link.exclusions.isEmpty ? "" : ", except \(link.exclusions.abridged)"
        facts.add("topics", Cell(link.topics.isEmpty ? "none" : link.topics.abridged + exclusions))
        if !link.mirrorSettings.isEmpty { facts.add("mirrors get", Cell(link.mirrorSettings.joined(separator: ", "))) }
        if !link.prefix.isEmpty { facts.add("prefix", Cell(link.prefix)) }
        if link.state != .idle {
            facts.add("replicates", Cell(link.parts.isEmpty ? "nothing" : link.parts.joined(separator: ", ")))
        }
        if link.isFollowing { facts.add("lag", Cell(link.lag.phrase)) }
        if case let skipping = link.mirrors.filter({ $0.skippedOffsetCount > 0 }), !skipping.isEmpty {
            let count = Wording.count(skipping.reduce(0) { $0 + $1.skippedOffsetCount }, "offset")
            facts.add(
                "skipped", Cell("\(count) that the source had deleted, of \(skipping.map(\.topic).abridged)", .warning))
        }
        facts.add("last drill", link.lastDrill?.cell ?? "none")
        return facts
    }

    private func table(_ link: Admin.LinkStatus, _ terminal: Terminal) -> [String] {
        guard !link.mirrors.isEmpty else { return ["The link has no mirrors."] }
        let rows = link.mirrors.flatMap { mirror -> [MirrorRow] in
            guard showsPartitions, !mirror.partitions.isEmpty else {
                return [MirrorRow(mirror, of: link, showsPartitions)]
            }
            return mirror.partitions.map { MirrorRow($0, of: mirror, of: link) }
        }
        let shown = rows.sorted { $0.urgency > $1.urgency }.prefix(showsAll ? .max : Self.rowCountMax)
        let place: [Column] =
            showsPartitions ? [.number("PARTITION"), .number("END"), .number("SOURCE END")] : [.number("PARTITIONS")]
        var table = Table([.text("MIRROR")] + place + [.number("LAG"), .number("BEHIND"), .text("STATE")])
        for row in shown { table.add(row.cells) }
        let more = Int64(rows.count - shown.count)
        return table.lines(on: terminal) + (more > 0 ? ["and \(Wording.grouped(more)) more; --all shows them"] : [])
    }

    /// One explanation for each cause, because a source that is down stops every mirror in the same way.
    private func troubles(_ link: Admin.LinkStatus, _ terminal: Terminal) -> [String] {
        let byCause = Dictionary(grouping: link.mirrors.filter { $0.trouble != nil }) { $0.trouble?.cause ?? "" }
        return byCause.sorted { $0.key < $1.key }.flatMap { _, mirrors -> [String] in
            guard let first = mirrors.first, let trouble = first.trouble else { return [] }
            let others = mirrors.count > 1 ? " and \(Wording.count(Int64(mirrors.count - 1), "other"))" : ""
            return ["\(first.topic)\(others) stopped: \(trouble.message)"]
                + (trouble.remedy.isEmpty ? [] : ["  \(trouble.remedy)"])
        }.map(\.printable)
    }

    private func lacks(_ link: Admin.LinkStatus, _ terminal: Terminal) -> [String] {
        guard link.state != .idle else { return [] }
        guard link.state == .active else { return ["While the link is paused, the standby lacks all that changes."] }
        let lines = link.duties.lines(on: terminal, showsAll: showsAll)
        let lists = [("Not checked", link.checks(.unknown)), ("Left out", link.verdict.leftOut.map(\.name))]
        return (link.verdict.result == .passed ? ["Besides the lag, the standby lacks nothing."] : []) + lines
            + lists.filter { !$1.isEmpty }.map { "\($0): \($1.joined(separator: ", ")).".printable }
    }
}

/// A line for a mirror or for one of its partitions.
private struct MirrorRow {
    let cells: [Cell]
    /// Stopped rows first. Whole seconds, so that rows that keep up stay in the order of their names.
    let urgency: (Int, Int64)

    init(_ mirror: Admin.MirrorStatus, of link: Admin.LinkStatus, _ hasOffsetColumns: Bool) {
        let place: [Cell] = hasOffsetColumns ? ["-", "-", "-"] : ["\(mirror.partitionCount)"]
        let share =
            mirror.troubledPartitionCount < mirror.partitionCount
            ? " (\(mirror.troubledPartitionCount) of \(mirror.partitionCount))" : ""
        self.init(mirror, place, mirror.lag, mirror.trouble.map { $0.cause + share }, link)
    }

    init(_ partition: Admin.MirrorPartition, of mirror: Admin.MirrorStatus, of link: Admin.LinkStatus) {
        let ends = [partition.endOffset, partition.sourceEndOffset].map { Cell($0.map { "\($0)" } ?? "-") }
        self.init(mirror, ["\(partition.partition)"] + ends, partition.lag, partition.trouble?.cause, link)
    }

    private init(
        _ mirror: Admin.MirrorStatus, _ place: [Cell], _ lag: MirrorLag, _ stop: String?, _ link: Admin.LinkStatus
    ) {
        let isPaused = link.state == .paused && mirror.state == .mirroring
        let state =
            stop.map { Cell("stopped: \($0)", .bad) }
            ?? (isPaused ? Cell("paused", .warning) : Cell(mirror.state.phrase))
        cells = [Cell(mirror.topic)] + place + lag.cells(isFollowing: mirror.state == .mirroring) + [state]
        urgency = (stop == nil ? 0 : 1, (lag.milliseconds ?? 0) / 1_000)
    }
}

extension Admin.LinkStatusResponse {
    fileprivate func mentions(_ topic: String) -> Bool {
        (copies + formerCopies.map(\.copy)).contains { $0.topic == topic }
            || links.contains { $0.mirrors.contains { $0.topic == topic } }
    }

    /// The blocks about links, then the tables of copies, with a blank line between them.
    fileprivate func joining(_ blocks: [[String]], on terminal: Terminal) -> [String] {
        let mirrors = copies.filter(\.isMirror)
        let fed = Self.table("COPIES", mirrors, on: terminal) + mirrors.map(\.problem).filter { !$0.isEmpty }.asWarnings
        let former = Self.table("FORMER COPIES", formerCopies.map(\.copy).filter(\.isMirror), on: terminal)
        let blocks = (blocks + [fed, former]).filter { !$0.isEmpty }
        guard !blocks.isEmpty else {
            return ["There is no link. To make one: myelin link create NAME --source HOST:PORT --topics A,B"]
        }
        return Array(blocks.joined(separator: [""]))
    }

    private static func table(_ title: String, _ copies: [Admin.TopicCopyInfo], on terminal: Terminal) -> [String] {
        guard !copies.isEmpty else { return [] }
        var table = Table([.text("\(title) IN CLUSTER"), .text("REGION"), .text("ITS LINK"), .text("TOPICS")])
        let targets = Dictionary(grouping: copies) { [$0.clusterID, $0.region, $0.link] }
        for (target, copies) in targets.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            table.add(target.map { Cell($0.isEmpty ? "-" : $0) } + [Cell(copies.map(\.topic).abridged)])
        }
        return table.lines(on: terminal)
    }
}

extension Admin.LinkStatus {
    /// The state, and the worst that is wrong.
    fileprivate var condition: Cell {
        let stoppedCount = Int64(mirrors.count { $0.trouble != nil })
        if stoppedCount > 0 { return Cell("\(state), \(Wording.count(stoppedCount, "mirror")) stopped", .bad) }
        guard state == .active else { return Cell("\(state)", state == .paused ? .warning : .plain) }
        let lacking = checks(.failed)
        guard lacking.isEmpty else { return Cell("active, lacks \(lacking.joined(separator: ", "))", .warning) }
        return verdict.result == .passed ? Cell("active", .good) : Cell("active, not all checked", .warning)
    }

    fileprivate func checks(_ result: Admin.Check.Result) -> [String] {
        verdict.checks.filter { $0.result == result }.map(\.name)
    }
}

extension Admin.DrillSummary {
    fileprivate var cell: Cell {
        let text = "\(hasPassed ? "passed" : "failed") at \(TimeText.format(time))"
        return Cell(hasPassed || summary.isEmpty ? text : "\(text): \(summary)", hasPassed ? .good : .bad)
    }
}
