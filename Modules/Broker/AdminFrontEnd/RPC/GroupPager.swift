// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Groups
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Primitives
internal import Shard
internal import WireProtocol

/// Gives `Pager` the pages of a question about all groups of the cluster.
struct GroupPager<Request: GroupPageRequest, Response: GroupPage>: Sendable where Request.Row == Response.Row {
    /// The most groups of one broker in a page.
    private static var groupCountMax: Int { 10_000 }
    /// The groups that `rows` gets at a time.
    private static var batchCount: Int { 100 }

    let node: NodeHandle
    let method: UnaryMethod<Request, Response>
    /// An empty census with the request's filter.
    let census: GroupCensus
    /// Answers for some groups of this broker, in their order.
    let rows: @Sendable (ArraySlice<GroupCensus.Entry>) async throws -> [Response.Row]

    /// - Parameter hide: Removes the groups that the client may not see.
    func answer(_ request: Request, hide: (inout [Response.Row]) -> Void) async throws -> Response {
        var census = try await GroupService(node: node).take(census)
        let count = census.count
        if let countMax = request.memberlessCountMax { census.keepMostActive(memberlessCountMax: Int(countMax)) }
        return try await Pager.answer(request, hide: hide) { next in
            var forwarded = next
            forwarded.localOnly = true
            var (page, parts) = try await node.pageOfCoordinators(method, forwarded, localOnly: next.localOnly) {
                try await pageHere(after: next.after, of: census, byteCountMax: $0)
            }
            page.leftOutCount = parts.reduce(Int64(count - census.count)) { $0.clampedPlus($1.leftOutCount) }
            return page
        }
    }

    private func pageHere(after id: String?, of census: GroupCensus, byteCountMax: Int) async throws -> Response {
        var room = byteCountMax
        let entries = census.page(after: id, countMax: Self.groupCountMax)
        var page = Response()
        for start in stride(from: 0, to: entries.count, by: Self.batchCount) where room > 0 {
            for row in try await rows(entries[start...].prefix(Self.batchCount)) where room > 0 {
                page.rows.append(row)
                room -= row.estimatedByteCount
            }
        }
        page.hasMore = page.rows.count < entries.count || entries.count == Self.groupCountMax
        return page
    }
}

extension GroupService {
    /// Adds the groups of this broker to a census.
    func take(_ census: GroupCensus) async throws(RPCError) -> GroupCensus {
        let deadline = ContinuousClock.now + .milliseconds(PeerBrokers.workMilliseconds)
        let walk = await CoordinatorWalk(census, over: node.shards, by: deadline) { $0.add($1) }
        let remedy = "Try again in a moment; 'myelin doctor' tells when a coordinator does not come up."
        guard walk.unansweredShards.isEmpty else {
            throw RPCError(.unavailable, "a shard did not list its groups in time", remedy: remedy)
        }
        guard !walk.isLoading else {
            throw RPCError(
                kafka: GroupRefusal.loadInProgress.kafkaCode, "the groups are still being loaded", remedy: remedy)
        }
        return walk.value
    }
}
