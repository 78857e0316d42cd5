// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Erasing
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// Compares all orders that the two ends of a link have had, and gives each end those that it lacks.
///
/// This cluster always takes the source's. It sends its own only to a source that has taken over from it, or that has
/// forgotten one that it gave. An order that was placed on an ordinary mirror stays there, and is reported.
/// - SeeAlso: docs/contributing/internals/links.md
struct ErasureExchange: Sendable {
    struct Finding: Sendable {
        enum Kind: Sendable {
            /// It ends by itself.
            case pending
            case lack
            case note
        }

        let kind: Kind
        let id: String
        let problem: String
        var remedy = ""

        func add(to round: inout LinkRound) {
            switch kind {
            // A promotion must not close the source for as long as a pass takes, so this is no lag.
            case .pending where !round.isFailback, .lack: round.lacks("erasure:\(id)", problem, remedy: remedy)
            case .pending, .note: round.notes("erasure:\(id)", problem, remedy: remedy)
            }
        }
    }

    /// The history takes no further order while this many run.
    private static let openCountMax = OrderErasure.openCountMax / 4

    /// Where the mirrors ended when an order was first seen to have finished at the source. What they fetch later is
    /// erased already, so a new mirror hardly reads anything for the orders of its source's past.
    private var cleanFrom: [ErasureGaps.Gap: [Offset]] = [:]

    /// Changes nothing unless `round.applies`.
    ///
    /// - Returns: What is left. For a failback that includes the orders that still run at either end.
    mutating func run(with peer: ErasurePeer, for mirrors: [Mirror], in round: inout LinkRound) async throws
        -> [Finding]
    {
        guard !mirrors.isEmpty else { return [] }
        let theirs = try await peer.history()
        let own = try await ErasureArchive(of: peer.host.cluster).all()
        let gaps = ErasureGaps(own: own, theirs: theirs.history, mirrors: mirrors)
        var findings = round.isFailback ? Self.running(among: own, theirs.history, on: mirrors) : []
        let lacking = Set(gaps.here)
        cleanFrom = cleanFrom.filter { lacking.contains($0.key) }
        guard !gaps.isEmpty else { return findings }
        let concerned = Set((gaps.here + gaps.there).map(\.topic))
        let pair = try await peer.pair(
            for: mirrors.filter { concerned.contains($0.topic) }, in: round.image, isThorough: true)
        let live = Set(pair.mirrors.filter(pair.isExchanging).map(\.topic))
        // The duty takes the orders that wait for this link, with all their topics.
        let awaited = Set(round.isFailback ? [] : theirs.awaitingIDs)
        let here = gaps.here.filter { live.contains($0.topic) && !awaited.contains($0.id) }
        try await noteEnds(for: here, besides: Set(theirs.history.filter(\.isRunning).map(\.id)), pair, peer)
        findings += try await pull(here, besides: own, pair, from: peer, in: &round)
        return findings
            + (try await push(gaps.there.filter { live.contains($0.topic) }, of: own, pair, to: peer, in: round))
    }

    private static func running(among own: [Erasure], _ theirs: [Admin.ErasureTrace], on mirrors: [Mirror]) -> [Finding]
    {
        let (here, there) = (Set(mirrors.map(\.topic)), Set(mirrors.map(\.sourceID)))
        let ours = own.filter { $0.progress.stage == .running && $0.order.scopes.contains { here.contains($0.id) } }
        let others = theirs.filter { $0.isRunning && there.contains($0.topicID) }.map(\.id).distinct
        return ours.map {
            Finding(kind: .pending, id: $0.order.id, problem: "erasure \($0.order.id) runs at the former source")
        }
            + others.map {
                Finding(kind: .pending, id: $0, problem: "erasure \($0) runs in the cluster that has taken over")
            }
    }

    /// The ids of the orders, in their order, each with its topics.
    private static func byOrder(_ gaps: [ErasureGaps.Gap]) -> [(id: String, topics: Set<TopicID>)] {
        let topics = Dictionary(grouping: gaps, by: \.id)
        return gaps.map(\.id).distinct.map { ($0, Set(topics[$0, default: []].map(\.topic))) }
    }

    // MARK: From the source

    private mutating func noteEnds(
        for gaps: [ErasureGaps.Gap], besides running: Set<String>, _ pair: MirroredErasures, _ peer: ErasurePeer
    ) async throws {
        var ends: [TopicID: [Offset]] = [:]
        for gap in gaps where cleanFrom[gap] == nil && !running.contains(gap.id) {
            guard pair.image.mirror(gap.topic)?.state == .mirroring, let topic = pair.image.topic(gap.topic) else {
                continue
            }
            if ends[topic.id] == nil {
                let whole = ErasureScope(
                    name: topic.name, id: topic.id, ends: topic.partitions.map { _ in Offset(.max) })
                ends[topic.id] = try await peer.service.clamped([whole]).first?.ends
            }
            cleanFrom[gap] = ends[topic.id]
        }
    }

    private func pull(
        _ gaps: [ErasureGaps.Gap], besides own: [Erasure], _ pair: MirroredErasures, from peer: ErasurePeer,
        in round: inout LinkRound
    ) async throws -> [Finding] {
        var (findings, taken) = ([Finding](), Set(own.map(\.order.id)))
        var rest = Self.byOrder(gaps)[...]
        while !rest.isEmpty {
            let open = await peer.host.cluster.image().openErasures()
            let free = Self.openCountMax - open.count { $0.progress.stage == .running }
            guard free <= 0 || open.count < OrderErasure.openCountMax else {
                return findings + rest.map { Self.lack(of: $0.id, openCount: open.count) }
            }
            // The source reads its archive for each question, so one asks for all that can begin.
            let hasRoom = free > 0
            let batch = rest.prefix(hasRoom ? min(free, OrderErasure.openCountMax - open.count) : rest.count)
            rest = rest.dropFirst(batch.count)
            let orders = hasRoom ? try await peer.orders(batch.map(\.id)) : [:]
            for (id, topics) in batch {
                let problem = "erasure \(id) of the source has not reached this cluster"
                guard let theirs = orders[id] else {
                    let remedy =
                        "The source has not sent it. Allow the link's user read on the topic there. If the "
                        + "source has lost the subjects, order the erasure again."
                    findings.append(
                        Finding(
                            kind: hasRoom ? .lack : .pending, id: id, problem: problem, remedy: hasRoom ? remedy : ""))
                    continue
                }
                guard round.applies, var order = pair.arriving(theirs, at: topics) else {
                    findings.append(Finding(kind: .pending, id: id, problem: problem))
                    continue
                }
                for (place, scope) in order.scopes.enumerated() where pair.image.mirror(scope.id)?.state == .mirroring {
                    guard let bounds = cleanFrom[.init(id: id, topic: scope.id)] else { continue }
                    order.scopes[place].ends = zip(scope.ends, bounds).map(min)
                }
                // The order has been here before, for other topics.
                if !taken.insert(order.id).inserted { order.id = order.repetitionID(peer.host.runtime) }
                try await peer.place(order, besides: own, in: &round)
                if round.isFailback {
                    findings.append(Finding(kind: .pending, id: id, problem: "erasure \(order.id) has just begun"))
                }
            }
        }
        return findings
    }

    private static func lack(of id: String, openCount: Int) -> Finding {
        Finding(
            kind: .lack, id: id,
            problem: "erasure \(id) of the source cannot begin here: \(openCount) orders are open, "
                + "and \(OrderErasure.openCountMax) is the limit",
            remedy: "'myelin erase status' shows what they wait for, such as a mirror that does not answer.")
    }

    // MARK: To the source

    private func push(
        _ gaps: [ErasureGaps.Gap], of own: [Erasure], _ pair: MirroredErasures, to peer: ErasurePeer,
        in round: LinkRound
    ) async throws -> [Finding] {
        let orders = Dictionary(own.map { ($0.order.id, $0.order) }) { $1 }
        var (findings, due) = ([Finding](), [(order: ErasureOrder, topics: Set<TopicID>)]())
        for (id, topics) in Self.byOrder(gaps) {
            guard let order = orders[id] else { continue }
            // An order reads the copies that its own cluster has made, and each cluster has its own.
            guard round.isFailback || topics.contains(order.scopes[0].id) else { continue }
            let state = pair.mirrors.first { $0.topic == order.scopes[0].id }?.state
            if round.isFailback || state == .mirroring && order.origin?.link == peer.link.name {
                due.append((order, topics))
            } else {
                findings.append(Self.lack(of: order, isAtMirror: state == .mirroring))
            }
        }
        let batch = due.prefix(Self.openCountMax)
        let whole = try await ErasureArchive(of: peer.host.cluster).restoringSubjects(of: batch.map(\.order))
        for (order, topics) in zip(whole, batch.map(\.topics)) {
            guard let leaving = pair.leaving(order, for: topics) else { continue }
            guard let refusal = try await send(leaving, to: peer, validateOnly: !round.applies) else {
                findings.append(
                    Finding(kind: .pending, id: order.id, problem: "erasure \(order.id) is on its way to the source"))
                continue
            }
            findings.append(Self.lack(of: order, isAtMirror: true, because: refusal))
        }
        return findings
    }

    /// - Returns: Why the source does not take the order.
    private func send(_ order: ErasureOrder, to peer: ErasurePeer, validateOnly: Bool) async throws -> String? {
        guard let document = ErasureDocument(order) else { return "this cluster has lost its subjects" }
        let request = Admin.ErasureRepeatRequest.with { ($0.order, $0.validateOnly) = (document.text, validateOnly) }
        do throws(RemoteFault) { _ = try await peer.source.call(Admin.erasureRepeat, request) } catch {
            guard case .callFailed(let refusal) = error.kind else { throw error }
            return refusal.message
        }
        return nil
    }

    /// - Parameter isAtMirror: If not, the clusters have swapped roles, and the source fetches the order by itself.
    private static func lack(of order: ErasureOrder, isAtMirror: Bool, because cause: String? = nil) -> Finding {
        let problem =
            "erasure \(order.id) of \(order.topic) has not reached the source" + (cause.map { ": \($0)" } ?? "")
        let remedy =
            isAtMirror
            ? "Save 'myelin erase export' here, and run on the source: myelin erase repeat \(order.id) --from FILE"
            : "The link of the other cluster fetches it, and a failback waits for that."
        return Finding(kind: isAtMirror ? .lack : .note, id: order.id, problem: problem, remedy: remedy)
    }
}
