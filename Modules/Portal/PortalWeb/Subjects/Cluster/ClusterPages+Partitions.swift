// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Text

/// The tabs Partitions and Reassignments.
extension ClusterPages {
    private typealias Cell = TableView.Cell

    @Sendable func showPartitions(_ visit: Visit) async throws -> PageAnswer {
        let list = try await PlatformPages(self).survey("partitions", visit, everySeconds: 10) {
            try await service.clusters.partitions(in: visit.environment, for: visit.account).map {
                try partitionList($0.value, visit)
            }
        }
        return try await page(at: .partitions, visit, [list])
    }

    private func partitionList(_ all: [PartitionRow], _ visit: Visit) throws -> ListView {
        let (text, broker) = (visit.values["topic"], Int(visit.values["broker"]))
        let found = all.filter { partition in
            (text.isEmpty || partition.topic.utf8.contains(text.utf8))
                && broker.map(partition.replicas.contains) != false
        }
        let query = ListQuery(visit)
        let rows = query.page(of: found).map { partition -> [Cell] in
            let isListed = InternalTopic(rawValue: partition.topic) == nil
            let missing = partition.replicas.filter { !partition.inSync.contains($0) }
            return [
                Cell(partition.topic, href: isListed ? TopicPath.page(partition.topic).inEnvironment(of: visit) : nil),
                Cell("\(partition.index)"),
                partition.state.tag.map { Cell("", tags: [$0]) } ?? Cell("In sync"),
                Cell(partition.leader.map { "\($0)" } ?? "None", isWarning: partition.leader == nil),
                Cell(Self.list(partition.replicas)),
                Cell(Self.list(missing), isWarning: !missing.isEmpty),
                Cell(partition.byteCount.map(Wording.decimalBytes) ?? "–"),
            ]
        }
        let columns: [TableView.Column] = [
            .text("Topic"), .figure("Partition"), .text("State"), .text("Leader"), .text("Replicas"),
            .text("Out of sync"), .figure("Size"),
        ]
        let brokers = try service.environment(visit.environment).health.brokers.map { ("\($0)", "\($0)") }
        let filters: [FormField] = [
            .text("topic", "Topic", visit.values),
            .choice("broker", "Broker", visit.values["broker"], [("", "All")] + brokers),
        ]
        return ListView(
            query, columns: columns, rows: rows, total: found.count, filters: filters, empty: "No partition matches.")
    }

    @Sendable func showReassignments(_ visit: Visit) async throws -> PageAnswer {
        let reassignment = try service.clusters.reassignment(in: visit.environment, for: visit.account)
        let moves = reassignment?.moves ?? []
        let query = ListQuery(visit)
        let rows = query.page(of: moves).map { move -> [Cell] in
            let share = move.byteCount > 0 ? move.copiedByteCount.map { Double($0) / Double(move.byteCount) } : nil
            return [
                Cell(move.topic), Cell("\(move.partition)"), Cell(Self.list(move.removing)),
                Cell(Self.list(move.adding)),
                share.map { Cell("\(Int(100 * $0))%", drawing: MeterBar($0).html) } ?? Cell("–"),
                Cell(move.copiedByteCount == nil ? "–" : Wording.decimalBytes(move.byteCount)),
            ]
        }
        let columns: [TableView.Column] = [
            .text("Topic"), .figure("Partition"), .text("From broker"), .text("To broker"), .text("Copied"),
            .figure("Size"),
        ]
        let list = ListView(query, columns: columns, rows: rows, total: moves.count, empty: "These moves have ended.")
        let live = Refreshing(
            id: "reassignments", from: visit.address,
            Stack([ReassignmentProgress.panel(reassignment), moves.isEmpty ? nil : list]))
        return try await page(at: .reassignments, visit, [live] + drainForms(visit) + [waysToMove(visit)])
    }

    @Sendable func drain(_ visit: Visit) async throws -> PageAnswer {
        try await service.clusters.drain(
            broker: visit.values["broker"], undo: visit.values.filled("undo") != nil, in: visit.environment,
            by: visit.account)
        return .seeOther(ClusterPath.reassignments.inEnvironment(of: visit), .saved)
    }

    private func drainForms(_ visit: Visit) throws -> [(any PageContent)?] {
        let brokers = try service.clusters.brokers(in: visit.environment, for: visit.account)
        guard brokers.count > 1 else { return [] }
        let (csrf, action) = (visit.session.csrfToken, ClusterPath.drain.inEnvironment(of: visit))
        let drained = try service.clusters.drainingBrokers(in: visit.environment, for: visit.account)
        let endings = brokers.filter { drained.contains($0.id) }.map { broker in
            let state =
                broker.replicaCount > 0
                ? "It still has \(Wording.count(broker.replicaCount, "replica"))."
                : "It stores nothing, so you can stop it and unregister it, as the runbook shows."
            let ending = PostButton(
                csrf: csrf, label: "End the drain", href: action.with("broker", broker.id).with("undo", "on"),
                subject: "of broker \(broker.id)")
            return Panel("Drain of broker \(broker.id)", text: state, [ending])
        }
        let options = brokers.filter { !drained.contains($0.id) }.map {
            ("\($0.id)", "Broker \($0.id), with \(Wording.count($0.replicaCount, "replica"))")
        }
        let form = FormView(
            heading: "Drain a broker",
            intro: "The other brokers take over its replicas, a few at a time, and clients keep running.",
            action: action, csrf: csrf,
            groups: [.init(fields: [.choice("broker", "Broker", "", [("", "Choose a broker")] + options)])],
            submit: "Start the drain", isPart: true)
        return endings + [form]
    }

    private func waysToMove(_ visit: Visit) throws -> Panel {
        let brokers = try service.environment(visit.environment).health.brokers
        let runbook = PageLink("Open runbook", PagePath.manual(file: "guides/nodes.html"))
        guard let last = brokers.last, brokers.count > 1 else {
            return Panel(
                "Move replicas", text: "Replicas can move once the cluster has a second broker.", link: runbook, [])
        }
        let ways = [
            ("Balance the brokers", "myelin cluster balance --apply --dry-run"),
            ("Move a topic", "myelin partition move TOPIC --from \(brokers[0]) --to \(last) --dry-run"),
            ("Restore preferred leaders", "myelin partition elect-leader --all --dry-run"),
            ("Cancel all moves", "myelin partition cancel --all --dry-run"),
        ]
        let commands = try commands(visit)
        let rows = ways.map { ($0, Cell(commands.aimed($1), isCode: true, isCopyable: true)) }
        var panel = Panel("Move replicas", link: runbook, [Properties(rows)])
        panel.note = "Each command shows its plan. Without --dry-run it carries the plan out."
        return panel
    }

    private static func list(_ brokers: [Int]) -> String {
        brokers.isEmpty ? "–" : brokers.map { "\($0)" }.joined(separator: ", ")
    }
}

extension PartitionRow.State {
    fileprivate var tag: Tag? {
        switch self {
        case .offline: Tag("Offline", .bad)
        case .underMinInSync: Tag("Under min ISR", .bad)
        case .underReplicated: Tag("Under-replicated", .warning)
        case .moving: Tag("Moving")
        case .inSync: nil
        }
    }
}
