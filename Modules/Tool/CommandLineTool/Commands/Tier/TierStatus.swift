// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct TierStatus: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Shows the upload progress of tiered storage.",
        discussion: """
            Has a line for each tiered topic, or for each partition of the topics that are named. PENDING is what only \
            the brokers have. Exits with 1 if the store or an upload fails, or if another cluster owns the store.

            EXAMPLES:
              myelin tier status
              myelin tier status orders
              myelin tier status --output json | jq '.topics[].pendingByteCount'
            """)

    @Argument(help: "Topics. Default: all tiered ones.", completion: .topics)
    var names: [String] = []

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let status = try await node.client.call(Admin.tierStatus, .with { $0.topics = names })
        try context.show(TierStatusReport(status: status, showsPartitions: !names.isEmpty), as: common.output)
        let isWell =
            status.brokers.allSatisfy { $0.error == nil && $0.owner.standing != .reader }
            && status.partitions.allSatisfy { $0.error == nil }
        if !isWell { throw UnhealthyResult() }
    }
}

struct TierStatusReport: Report {
    let status: Admin.TierStatusResponse
    let showsPartitions: Bool

    private var topics: [(name: String, rows: [Admin.TierPartition])] {
        Dictionary(grouping: status.partitions, by: \.topic).sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    var document: JSONValue {
        let topics = topics.map { name, rows -> JSONValue in
            [
                "name": .string(name), "byteCount": .integer(rows.sum(\.byteCount)),
                "localByteCount": .integer(rows.sum(\.localByteCount)),
                "pendingByteCount": .integer(rows.sum(\.pendingByteCount)),
                "isPaused": .boolean(rows.contains(where: \.isPaused)), "partitions": .array(rows.map(\.document)),
            ]
        }
        return ["brokers": .array(status.brokers.map(\.document)), "topics": .array(topics)]
    }

    func lines(on terminal: Terminal) -> [String] {
        let stores = Set(status.brokers.map(\.url)).sorted().map { $0.isEmpty ? "no object store" : "store \($0)" }
        let faults = status.brokers.compactMap { broker in broker.error.map { "broker \(broker.nodeID): \($0.message)" }
        }
        let remarks = Set(status.brokers.compactMap(\.owner.remark)).sorted()
        let head = (stores + remarks + faults).map(\.printable)
        guard !status.partitions.isEmpty else {
            return head + [
                "No topic uses tiered storage. To enable it: myelin topic alter TOPIC --set remote.storage.enable=true"
            ]
        }
        let sizes: [Column] = [.number("IN STORE"), .number("LOCAL"), .number("PENDING"), .text("STATE")]
        let place: [Column] =
            showsPartitions ? [.number("PARTITION"), .number("START"), .number("END")] : [.number("PARTITIONS")]
        var table = Table([.text("TOPIC")] + place + sizes)
        if showsPartitions {
            for row in status.partitions {
                let numbers = ["\(row.partition)", "\(row.startOffset)", "\(row.endOffset)"].map { Cell($0) }
                table.add([Cell(row.topic)] + numbers + cells([row]))
            }
        } else {
            for (name, rows) in topics { table.add([Cell(name), Cell("\(rows.count)")] + cells(rows)) }
        }
        return head + (head.isEmpty ? [] : [""]) + table.lines(on: terminal)
    }

    private func cells(_ rows: [Admin.TierPartition]) -> [Cell] {
        let isCounted = rows.allSatisfy { $0.stableOffset != nil }
        let local = [rows.sum(\.localByteCount), rows.sum(\.pendingByteCount)].map {
            isCounted ? Wording.bytes($0) : "-"
        }
        return ([Wording.bytes(rows.sum(\.byteCount))] + local + [state(rows)]).map { Cell($0) }
    }

    private func state(_ rows: [Admin.TierPartition]) -> String {
        if let error = rows.compactMap(\.error).first { return error.message }
        if rows.contains(where: \.isPaused) { return "paused" }
        // Only an upload finds out that the store has newer commits.
        if status.brokers.contains(where: { $0.owner.standing == .waiting }) { return "waiting for the lease" }
        return rows.compactMap(\.dueSince).min().map { "uploading since \(TimeText.format($0))" } ?? "ok"
    }
}

extension [Admin.TierPartition] {
    func sum(_ count: (Element) -> Int64) -> Int64 { reduce(0) { $0 + count($1) } }
}

extension Admin.TierPartition {
    /// Counts offsets, also those of markers and of compacted records.
    var recordCount: Int64 { endOffset.distance(from: startOffset) }

    /// What the store has.
    var storedFields: [JSONMember] {
        [
            .init("partition", .integer(partition.rawValue)), .init("startOffset", .integer(startOffset.rawValue)),
            .init("endOffset", .integer(endOffset.rawValue)), .init("byteCount", .integer(byteCount)),
            .init("newestTime", .time(newestTime ?? .none)),
        ]
    }

    var document: JSONValue {
        let stable: JSONValue = stableOffset.map { .integer($0.rawValue) } ?? .null
        return .object(
            storedFields + [
                .init("stableOffset", stable), .init("localByteCount", .integer(localByteCount)),
                .init("pendingByteCount", .integer(pendingByteCount)), .init("dueSince", .time(dueSince ?? .none)),
                .init("error", .error(error)),
            ])
    }
}

extension Admin.StoreState {
    var fields: [JSONMember] {
        [
            .init("nodeId", .integer(nodeID.rawValue)), .init("url", url.isEmpty ? .null : .string(url)),
            .init("failingSince", .time(failingSince ?? .none)), .init("error", .error(error)),
            .init("owner", owner.document),
        ]
    }

    fileprivate var document: JSONValue { .object(fields) }
}
