// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import WireProtocol

/// How a promotion makes the source's topics refuse producers.
protocol WriteGate: Sendable {
    /// The generations of the source's topics, by their mirrors.
    var sourceGenerations: [TopicID: Int32] { get }

    /// Changes nothing, and throws if it can tell that `close` would fail.
    func check() async throws
    func close(_ patience: Patience) async throws
    /// Whether the source's ends are final, given those of the look before.
    func isShut(_ ends: [TopicPartition: Offset], after earlier: [TopicPartition: Offset]) async throws -> Bool
    /// A topic that the source has opened again since `close`. An operator or another promotion can do that.
    func reopenedTopic() async throws -> String?
    /// - Throws: Also if the source stays closed for another promotion.
    func reopen() async throws
}

/// A Myelin source marks its topics as superseded, and answers when their ends are final.
struct MyelinWriteGate: WriteGate {
    private let source: any SourceCluster
    private let request: Admin.LinkSupersedeRequest
    private let sourceNames: [String]
    private let reverses: Bool
    /// Whether the link has no topic that has taken over, whose source must stay closed.
    private let isFirst: Bool
    let sourceGenerations: [TopicID: Int32]

    init(
        before mirrors: [LinkedTopic], of link: Link, _ promotion: Admin.LinkTakeOverRequest,
        at source: any SourceCluster, on host: LinkHost
    ) async throws {
        sourceNames = mirrors.map(\.mirror.sourceTopic)
        isFirst = await !host.cluster.image().mirrors(of: link.name).contains { $0.state != .mirroring }
        let known = try await source.successions(of: sourceNames)
        let (successors, generations) = Generations.promoting(mirrors, over: known)
        (self.source, sourceGenerations, reverses) = (source, generations, promotion.reverse)
        var request = await SuccessionService(host).supersession(
            by: successors, of: link, isWhole: promotion.topics.isEmpty, promotion.wayBack)
        var numbers = host.runtime.randomNumbers()
        request.attempt = Int64(numbers.next() >> 12)
        self.request = request
    }

    func check() async throws {
        try await send { ($0.validateOnly, $0.triesWayBack) = (true, reverses) }
    }

    func close(_ patience: Patience) async throws {
        try await send { $0.drainMilliseconds = patience.millisecondsLeft }
    }

    func isShut(_ ends: [TopicPartition: Offset], after earlier: [TopicPartition: Offset]) -> Bool { true }

    func reopenedTopic() async throws -> String? {
        let known = try await source.successions(of: sourceNames)
        return sourceNames.first { ["", Mirror.State.writable.rawValue].contains(known[$0]?.state ?? "") }
    }

    func reopen() async throws {
        guard let response = try await send({ $0.resumesWrites = true }) else { return }
        let known = try await source.successions(of: sourceNames)
        if let name = sourceNames.first(where: { known[$0]?.state == Mirror.State.superseded.rawValue }) {
            throw RPCError(
                keptClosed: name,
                unless: isFirst ? "run 'myelin link delete \(response.link)' at the source" : nil)
        }
    }

    @discardableResult
    private func send(_ change: (inout Admin.LinkSupersedeRequest) -> Void) async throws -> Admin.LinkSupersedeResponse?
    {
        guard !request.successors.isEmpty else { return nil }
        var request = request
        change(&request)
        return try await source.call(
            Admin.linkSupersede, request,
            withinMilliseconds: request.drainMilliseconds + RemoteCluster.millisecondsDefault)
    }
}

/// Kafka and Redpanda get an access rule that denies everybody to write. Their brokers apply it a moment later, and do
/// not say when, so the ends count as final once they have stood still for a while.
struct KafkaWriteGate: WriteGate {
    private static let quietMilliseconds: Int64 = 1_000

    private let source: any SourceCluster
    private let allTopics: [String]
    /// Only those that lack the rule, so that a promotion that fails leaves its operator's own rules alone.
    private let topics: [String]
    /// A topic that has the rule of another promotion, although its mirror has not taken over.
    private let keptClosed: String?
    private let link: Link
    private let host: LinkHost
    var sourceGenerations: [TopicID: Int32] { [:] }

    /// - Parameter topics: Empty if the operator has stopped the producers.
    init(before topics: [String], of link: Link, at source: any SourceCluster, on host: LinkHost) async throws {
        let fenced = topics.isEmpty ? [] : try await source.fencedTopics()
        (self.source, self.topics, self.link, self.host) = (source, topics.filter { !fenced.contains($0) }, link, host)
        allTopics = topics
        let image = await host.cluster.image()
        let own = image.copiedItems(of: link.name, .acls)
        let copying = Set(image.mirrors(of: link.name).filter { $0.state == .mirroring }.map(\.sourceTopic))
        keptClosed = topics.first {
            fenced.contains($0) && copying.contains($0) && own.contains(CopiedItem(fenceOf: $0))
        }
    }

    /// The source has just listed its rules, and tells nothing else in advance.
    func check() {}

    func close(_ patience: Patience) async throws {
        // The access duty would otherwise take the rules for an operator's, which the standby lacks.
        try await host.own(topics.map(CopiedItem.init(fenceOf:)), .acls, of: link)
        if !topics.isEmpty { try await source.fence(topics) }
    }

    func isShut(_ ends: [TopicPartition: Offset], after earlier: [TopicPartition: Offset]) async throws -> Bool {
        guard ends == earlier else { return false }
        try await host.runtime.sleep(milliseconds: Self.quietMilliseconds)
        return try await source.offsets(of: Array(ends.keys), .latest) == ends
    }

    func reopenedTopic() async throws -> String? {
        let fenced = allTopics.isEmpty ? [] : try await source.fencedTopics()
        return allTopics.first { !fenced.contains($0) }
    }

    func reopen() async throws {
        if !topics.isEmpty { try await source.unfence(topics) }
        // The source is open whether or not this succeeds, and a mark without its rule does no harm.
        try? await host.disown(topics.map(CopiedItem.init(fenceOf:)), .acls, of: link)
        guard let keptClosed else { return }
        throw RPCError(
            keptClosed: keptClosed, unless: "remove the source's ACLs that deny User:* to write to the mirrored topics")
    }
}

extension RPCError {
    /// - Parameter opening: How an operator opens the source, if that is safe.
    fileprivate init(keptClosed topic: String, unless opening: String?) {
        self.init(
            .refused, "another promotion, running or interrupted, keeps '\(topic)' closed",
            remedy: opening.map { "If none runs and the mirrors take no writes, \($0)." } ?? "")
    }
}
