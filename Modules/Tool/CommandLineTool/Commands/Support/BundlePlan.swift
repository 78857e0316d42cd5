// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import HTTPCalls
import MyelinClient
import Primitives
import Text
import Transport
import WireProtocol

/// Decides what a support bundle has. No part may read a topic other than the audit log, a schema, or a user's keys.
///
/// - SeeAlso: docs/guides/troubleshooting.md
struct BundlePlan: Sendable {
    /// The topics, and the groups, that are described in full.
    private static let detailCountMax = 100
    /// Beyond this the tool would need hundreds of MiB for the list, and it may share them with a broker.
    private static let partitionCountMax: Int32 = 20_000
    private static let eventCountMax: Int64 = 2_000
    /// The settings and metrics of all nodes share this.
    private static let nodesByteCountMax = 64 << 20

    /// The broker that has answered first; all given addresses if none has.
    let entry: NodeAddress
    private let info: Result<Admin.ClusterInfoResponse, Failure>

    init(at address: NodeAddress, by collector: BundleCollector) async {
        do {
            let (node, found) = try await collector.inTime {
                let client = try await address.open()
                let result: Result<Admin.ClusterInfoResponse, any Error>
                do { result = .success(try await client.clusterInfo()) } catch { result = .failure(error) }
                let node = "\(client.rpc.address)"
                await client.close()
                return (node, try result.get())
            }
            (entry, info) = (address.replacing(nodesWith: node), .success(found))
        } catch {
            (entry, info) = (address, .failure(Failure(BundleCollector.message(of: error))))
        }
    }

    /// - Parameter topics: Are described whatever their state, like `groups`.
    func parts(topics: [String], groups: [String], metrics: [HTTPLocation]) -> [BundlePart] {
        let isLarge = ((try? info.get().partitionCount) ?? 0) > Self.partitionCountMax
        let ofCluster: [BundlePart] = [
            .command("doctor.json", "doctor"), .command("version.json", "version"),
            .command("health.json", "cluster", "health"), .command("cluster.json", "cluster", "info"),
            .command("quorum.json", "cluster", "controllers"),
            .command("settings.json", "config", "describe", "--broker", "all"),
            .command("topics.json", "topic", "list", "--internal"),
            .command("partitions-under-replicated.json", "partition", "list", "--internal", "--under-replicated"),
            .command("partitions-offline.json", "partition", "list", "--internal", "--offline"),
            .command("partitions-moving.json", "partition", "list", "--internal", "--moving"),
            .command("groups.json", "group", "list"), .command("links.json", "link", "status"),
            .command("tier.json", "tier", "status"), .command("erasures.json", "erase", "status"),
            .command("transactions.json", "txn", "list"), .command("quotas.json", "quota", "list"),
            .command("policies.json", "policy", "list"), BundlePart(name: "events.json", collect: Self.events),
            Self.details("topic-details.json", by: ["topic", "describe"], of: topics, and: Self.topicsByUrgency),
            Self.details("group-details.json", by: ["group", "describe"], of: groups, and: Self.groupsByUrgency),
            Self.details("group-lag.json", by: ["group", "lag"], of: groups, and: Self.groupsByUrgency),
            isLarge
                ? .missing("partitions.json", because: "the cluster has more than \(Self.partitionCountMax) partitions")
                : .command("partitions.json", "partition", "list", "--internal"),
        ]
        var ofNodes = brokerParts + metrics.enumerated().map { scrape($1, as: "metrics/\($0 + 1).txt") }
        let share = Self.nodesByteCountMax / max(1, ofNodes.count)
        for place in ofNodes.indices { ofNodes[place].byteCountMax = min(ofNodes[place].byteCountMax, share) }
        var absent = [BundlePart.missing("logs", because: "nodes log to standard error: add the lines that matter")]
        if metrics.isEmpty {
            absent.append(.missing("metrics", because: "those of separate controllers and portals need --metrics"))
        }
        return absent + ofCluster + ofNodes
    }

    // MARK: Nodes

    /// Each broker is asked directly, since one that its cluster has fenced may still answer. Those come last.
    private var brokerParts: [BundlePart] {
        let info: Admin.ClusterInfoResponse
        do { info = try self.info.get() } catch { return [.missing("brokers", because: error.message)] }
        let addresses = info.rpcAddresses
        let brokers = info.brokers.filter { $0.error == nil } + info.brokers.filter { $0.error != nil }
        return brokers.flatMap { broker -> [BundlePart] in
            let id = broker.nodeID
            guard
                let address = id == info.answeringNodeID
                    ? entry : addresses[id].map({ entry.replacing(nodesWith: "\($0)") })
            else { return [.missing("brokers/\(id)", because: "the cluster knows no RPC address of broker \(id)")] }
            let parts = [
                .command("brokers/\(id)/settings.json", "config", "describe", "--broker", "\(id)"),
                BundlePart(name: "brokers/\(id)/metrics.txt") { context in
                    let metrics = try await Self.ask(in: context) { try await $0.client.call(Admin.metrics, .init()) }
                    return BundleContent(body: .lines(metrics.families.flatMap(\.lines)))
                },
            ]
            return parts.map { part in
                BundlePart(name: part.name) { context in
                    var context = context
                    context.address = address
                    return try await part.collect(context)
                }
            }
        }
    }

    private func scrape(_ location: HTTPLocation, as name: String) -> BundlePart {
        BundlePart(name: name) { [credentials = entry.credentials] _ in
            var client = HTTPClient(tls: credentials.tls)
            client.bodyByteCountMax = 16 << 20
            var headers: [String: String] = [:]
            if location.usesTLS, let login = credentials.login, login.mechanism != .oauthBearer {
                headers["authorization"] = "Basic \(Base64.encode("\(login.user):\(login.password)".utf8))"
            }
            let response = try await client.send("GET", location, headers: headers)
            guard response.status == 200 else { throw Failure("\(location) answers with status \(response.status)") }
            // A wrong URL must not bring another page into the archive, and tenants' costs are confidential.
            let lines = String(decoding: response.body, as: UTF8.self).split(separator: "\n").filter { line in
                ["myelin_", "process_"].contains(where: line.hasPrefix) && !line.hasPrefix("myelin_tenant_")
            }
            guard !lines.isEmpty else { throw Failure("\(location) has no metrics of Myelin") }
            return BundleContent(body: .lines(["# \(location)"] + lines.map(String.init)))
        }
    }

    // MARK: Topics and groups

    /// The output of a command for the wanted names, and for the first of those that `list` gives.
    private static func details(
        _ name: String, by command: [String], of wanted: [String],
        and list: @escaping @Sendable (NodeSession) async throws -> [String]
    ) -> BundlePart {
        BundlePart(name: name) { context in
            let others = try await ask(in: context, list).filter { !wanted.contains($0) }
            let names = Set(wanted).sorted() + others.prefix(detailCountMax)
            guard !names.isEmpty else { return BundleContent(body: .document(.object([.init("\(command[0])s", [])]))) }
            var content = await BundlePart.output(of: command + ["--"] + names, in: context)
            if others.count > detailCountMax {
                let count = others.count - detailCountMax
                content.reasons.insert("it leaves out \(count) \(command[0])s: name any with --\(command[0])", at: 0)
            }
            return content
        }
    }

    @Sendable private static func topicsByUrgency(_ node: NodeSession) async throws -> [String] {
        try await node.client.topicsWithoutSizes(includingInternal: true).sorted {
            ($1.offlinePartitionCount, $1.underReplicatedPartitionCount, $0.name)
                < ($0.offlinePartitionCount, $0.underReplicatedPartitionCount, $1.name)
        }.map(\.name)
    }

    @Sendable private static func groupsByUrgency(_ node: NodeSession) async throws -> [String] {
        func rank(_ group: Admin.GroupSummary) -> Int { ["Stable": 1, "Empty": 2][group.state] ?? 0 }
        return try await node.client.groups().sorted { (rank($0), $0.groupID) < (rank($1), $1.groupID) }.map(\.groupID)
    }

    // MARK: Events

    /// What was done to the cluster, without by whom. The details of an entry and the entries of the portal may quote
    /// what a person has typed, and the user of a failed login may be a password.
    @Sendable private static func events(in context: CommandEnvironment) async throws -> BundleContent {
        let types: Set = ["cluster", "broker", "topic", "group", "link"]
        let events = try await ask(in: context) { node in
            var events: [JSONValue] = []
            try await node.readAudit(from: .countFromEnd(eventCountMax), until: .latest) { record in
                guard let entry = record.entry, entry.actor.invokedBy == nil else { return }
                let resources = entry.resources.filter { types.contains($0.type) }.map { "\($0.type):\($0.name)" }
                events.append([
                    "time": .integer(entry.time), "action": .string(entry.action), "outcome": .string(entry.outcome),
                    "resources": .strings(resources), "count": .integer(entry.count),
                ])
            }
            return events
        }
        return BundleContent(body: .document(["events": .array(events.reversed())]))
    }

    private static func ask<Value>(
        in context: CommandEnvironment, _ question: (NodeSession) async throws -> Value
    ) async throws -> Value {
        var answer: Value?
        try await asking(try ConnectionOptions.parse([]), in: context) { answer = try await question($0) }
        guard let answer else { preconditionFailure("the question has neither returned nor thrown") }
        return answer
    }
}

extension NodeAddress {
    fileprivate func replacing(nodesWith node: String) -> NodeAddress {
        NodeAddress(nodes: [node], origin: .flag, credentials: credentials)
    }
}

extension Admin.MetricFamily {
    /// In Prometheus's text format.
    fileprivate var lines: [String] {
        samples.flatMap { sample -> [String] in
            let labels = sample.labels.map { "\($0.name)=\(JSONValue.string($0.value).text)" }
            func line(_ suffix: String, _ more: [String], _ value: some CustomStringConvertible) -> String {
                let all = (labels + more).joined(separator: ",")
                return "\(name)\(suffix)\(all.isEmpty ? "" : "{\(all)}") \(value)"
            }
            guard kind == .histogram else { return [line("", [], sample.value)] }
            return sample.buckets.map {
                line("_bucket", ["le=\"\($0.upperBound.isFinite ? "\($0.upperBound)" : "+Inf")\""], $0.cumulativeCount)
            } + [line("_sum", [], sample.value), line("_count", [], sample.count)]
        }
    }
}
