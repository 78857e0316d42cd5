// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import MyelinClient
import Primitives
import RecordBatch
import Text
import ToolRecords
import WireProtocol

struct EraseExport: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Prints all orders with their certificates, one line of JSON for each.",
        discussion: """
            Keep the output apart from the cluster's backups, so that 'myelin erase repeat' can run the orders again \
            after a restore. It names nobody, but its keyed hashes let a reader test a guess.

            EXAMPLES:
              myelin erase export > erasures.jsonl
            """)

    @OptionGroup var connection: ConnectionOptions

    func run(in context: CommandEnvironment) async throws {
        try await asking(connection, in: context) { node in
            for order in try await node.archivedOrders() { try context.console.print(order.text) }
        }
    }
}

struct EraseRepeat: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "repeat", abstract: "Runs earlier orders again, after records have come back from a backup.",
        discussion: """
            Each becomes a new order for the same people and offsets, with a certificate of its own. Orders whose \
            topic does not exist are skipped. Without a terminal it needs --yes.

            EXAMPLES:
              myelin erase repeat --all --dry-run
              myelin erase repeat --topic orders --from erasures.jsonl --yes --wait
            """)

    @Argument(help: "The ids of orders.")
    var ids: [String] = []

    @Option(help: ArgumentHelp("The orders of this topic.", valueName: "name"), completion: .topics)
    var topic: String?

    @Flag(help: "All orders.")
    var all = false

    @Option(help: ArgumentHelp("The name under which --topic was restored.", valueName: "name"), completion: .topics)
    var restoredAs: String?

    @Option(
        help: ArgumentHelp("Output of 'myelin erase export', instead of the cluster's own orders.", valueName: "path"),
        completion: .file())
    var from: String?

    @Flag(help: "Also erase what the people have written since, or what an earlier topic of the name had.")
    var toEnd = false

    @Flag(help: "Return only once the orders have finished, and fail if data may remain.")
    var wait = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        guard all == (ids.isEmpty && topic == nil) else { throw ValidationError("Give ids or --topic, or else --all") }
        if restoredAs != nil, topic == nil { throw ValidationError("--restored-as needs --topic") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let known =
            if let from { try Self.orders(in: TextFile(from, in: context)) } else { try await node.archivedOrders() }
        if let unknown = ids.first(where: { id in !known.contains { $0.id == id } }) {
            throw Failure.unknownErasure(unknown)
        }
        let matching = known.filter { (ids.isEmpty || ids.contains($0.id)) && (topic == nil || topic == $0.topic) }
        var plans: [(order: ArchivedOrder, plan: Admin.ErasureDescription)] = []
        for order in ids.isEmpty ? Self.withoutRepetitions(matching) : matching {
            do throws(RPCError) {
                plans.append(
                    (order, try await node.client.call(Admin.erasureRepeat, request(order, validateOnly: true)).erasure)
                )
            } catch {
                guard all, error.code == .notFound else { throw error }
                context.console.note("Order \(order.id) is skipped: \(error.message).".printable)
            }
        }
        guard !confirmation.validateOnly, !plans.isEmpty else {
            return try context.show(PlanReport(plans: plans.map { ($0.order.id, $0.plan) }), as: common.output)
        }
        try context.confirm(
            [
                "This runs \(Wording.count(plans.count, "order")) again at \(node.address.text). It cannot be undone."
            ],
            "Erase the records?", unless: confirmation.yes)
        var placed: [Admin.ErasureDescription] = []
        for (order, _) in plans {
            // The cluster has a limit on open orders.
            if placed.count % Self.openCountMax == 0 {
                placed = try await node.awaitCertificates(of: placed, in: context)
            }
            placed.append(try await node.client.call(Admin.erasureRepeat, request(order, validateOnly: false)).erasure)
        }
        try await node.show(
            placed: placed, waiting: wait, as: common.output, in: context, ErasureListReport.init)
    }

    private static let openCountMax = 100

    private func request(_ order: ArchivedOrder, validateOnly: Bool) -> Admin.ErasureRepeatRequest {
        .with {
            ($0.order, $0.topic, $0.reachesEnd, $0.validateOnly) = (order.text, restoredAs ?? "", toEnd, validateOnly)
        }
    }

    /// A repetition has the key of its original, and reaches no further.
    private static func withoutRepetitions(_ orders: [ArchivedOrder]) -> [ArchivedOrder] {
        var seen = Set<[String]>()
        return orders.filter { seen.insert([$0.key, $0.topic]).inserted }
    }

    private static func orders(in file: TextFile) throws -> [ArchivedOrder] {
        let lines = file.text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
        return try lines.enumerated().filter { !$1.allSatisfy(\.isWhitespace) }.map { number, line in
            guard let order = ArchivedOrder(String(line)) else {
                throw Failure.usage(
                    "line \(number + 1) of \(file.name) is not a valid erasure order",
                    advice: ["'myelin erase export' writes such a file."])
            }
            return order
        }
    }
}

private struct PlanReport: Report {
    let plans: [(id: String, plan: Admin.ErasureDescription)]

    var document: JSONValue { ["erasures": .array(plans.map(\.plan.plan))] }

    func lines(on terminal: Terminal) -> [String] {
        plans.isEmpty
            ? ["There is no order to repeat."] : plans.map { "would repeat \($0) and erase \($1.extent)".printable }
    }
}

/// A record of `__erasures`. Only the cluster reads all its fields.
private struct ArchivedOrder {
    let text: String
    let id: String
    let key: String
    let topic: String
    let orderedAt: Int64

    init?(_ text: String) {
        guard let document = try? JSONValue(parsing: text), case .string(let id) = document["id"],
            case .string(let key) = document["key"], case .array(let topics) = document["topics"],
            case .string(let topic) = topics.first?["name"], case .number(let time) = document["orderedAt"]
        else { return nil }
        (self.text, self.id, self.key, self.topic, orderedAt) = (text, id, key, topic, Int64(time) ?? 0)
    }
}

extension NodeSession {
    /// The latest record of each order, the oldest order first.
    fileprivate func archivedOrders() async throws -> [ArchivedOrder] {
        let partition = InternalTopic.erasures.firstPartition
        if let error = try await client.describeTopics([partition.topic]).first?.error {
            guard error.code == .notFound else { throw error }
            return []
        }
        let orders = try await withClient { client in
            var orders: [String: ArchivedOrder] = [:]
            let range = try await RecordRange(
                of: [partition], from: .earliest, until: .latest, .readCommitted, in: client)
            let consumer = Consumer(client, settings: ConsumerSettings())
            await consumer.assign(range.starts, upTo: range.ends)
            while await !consumer.hasReachedEnd {
                for found in try await consumer.poll() {
                    guard let order = ArchivedOrder(String(decoding: found.record.value?.array ?? [], as: UTF8.self))
                    else {
                        throw Failure(
                            "the record at offset \(found.offset) of \(partition.topic) is not a valid erasure order")
                    }
                    orders[order.id] = order
                }
            }
            return orders
        }
        return orders.values.sorted { ($0.orderedAt, $0.id) < ($1.orderedAt, $1.id) }
    }
}
