// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import WireProtocol

/// Repeats an order for what lake workers have written to derived topics while it ran.
///
/// A worker may have fetched a record before the order, and written its rows behind the order's end offsets. Those keep
/// the record's timestamp. A follow-up has fewer topics than its order, unless that is the first one and names an
/// aggregate. So a chain of derived topics comes to an end.
/// - SeeAlso: docs/contributing/decisions/0040-erasure.md
struct FollowUp {
    let service: ErasureService
    let erasure: Erasure

    /// Every broker computes the same, so a follow-up is placed once.
    static func id(after order: ErasureOrder) -> String { order.id + (order.id == order.rootID ? ".d" : "d") }

    static func isOpen(after order: ErasureOrder, in image: MetadataImage) -> Bool {
        image.erasure(id(after: order)).map { $0.progress.stage != .certified } ?? false
    }

    /// Places the follow-up if one is needed.
    ///
    /// - Parameters:
    ///   - written: The topics that workers fill from others of the order.
    ///   - held: Those of them that get no record from when their worker learns of the order until now. An aggregate's
    ///     records have the time of their writing, and so all of them count, whatever their timestamps are.
    /// - Returns: The gaps that it adds to the order's; nil while the order has to wait for it.
    func gaps(in written: [String], held: [String]) async throws(RPCError) -> [ErasureGap]? {
        let image = await service.cluster.image()
        let id = Self.id(after: erasure.order)
        if let placed = image.erasure(id) {
            guard placed.progress.stage == .certified else { return nil }
            let known = Set(erasure.gaps(in: image).map(\.name))
            return placed.progress.gaps.filter { !known.contains($0.name) }
        }
        var order = erasure.order.repeated(by: "a derived topic", service.runtime)
        order.id = id
        order.scopes = try await grownScopes(among: written, held: held, in: image)
        guard !order.scopes.isEmpty else { return [] }
        // The open orders may all be waiting for room for their own follow-ups.
        guard OrderErasure.room(in: image) > 0 else {
            let problem = "the records that were derived while the order ran, because too many orders were open"
            let remedy = "Run: myelin erase repeat \(erasure.order.id) --to-end"
            return [ErasureGap(.notLookedAt, "follow-up", problem, remedy: remedy)]
        }
        try await service.place(order)
        return nil
    }

    /// The written topics that have new records, and their copies, each up to its present end.
    private func grownScopes(among written: [String], held: [String], in image: MetadataImage) async throws(RPCError)
        -> [ErasureScope]
    {
        // A repetition has the ends of an earlier order, behind which a person may have come back.
        let hasOwnEnds = erasure.order.rootTime == nil || erasure.order.origin != nil
        let whole = erasure.order.scopes.filter { hasOwnEnds && $0.knownEnds == nil }.map(\.name).filter(held.contains)
        // The source of a mirror places its own follow-up.
        let copies = erasure.order.scopes.dropFirst(whole.contains(erasure.order.topic) ? 0 : 1).filter {
            image.topic($0.id) != nil && image.mirror($0.id)?.state ?? .writable == .writable
        }
        var grown: [String] = []
        for scope in copies where written.contains(scope.name) {
            if try await service.logEnds(of: scope, in: image) != scope.ends { grown.append(scope.name) }
        }
        let reached = grown + CopyGraph(of: image).edges(below: grown).map(\.copy)
        var scopes: [ErasureScope] = []
        for var scope in copies where reached.contains(scope.name) {
            if !whole.contains(scope.name) { scope.knownEnds = scope.knownEnds ?? scope.ends }
            scope.ends = try await service.logEnds(of: scope, in: image)
            scopes.append(scope)
        }
        // The first topic gets no further follow-up, so it must not be a copy of another.
        let below = Set(reached.dropFirst(grown.count))
        return scopes.filter { !below.contains($0.name) } + scopes.filter { below.contains($0.name) }
    }
}
