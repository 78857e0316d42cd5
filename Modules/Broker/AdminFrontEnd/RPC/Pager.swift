// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Metadata
internal import Shard
internal import WireProtocol

/// Answers every list of the admin RPC in pages, each of which fits into a message.
/// - SeeAlso: docs/contributing/formats/rpc.md, "Lists"
enum Pager {
    /// The size of a page. It is a quarter of a message, since sizes are estimated.
    static let byteCountMax = 1 << 20

    /// One page, or all of them together if the request is not paged.
    ///
    /// - Parameters:
    ///   - hide: Removes the rows that the client may not see. The client continues after the last row that it got, so
    ///     the answer is never empty unless it is the last page.
    ///   - page: The page that follows the cursor of the request that it is given.
    static func answer<Request: PagedRequest, Response: PagedResponse>(
        _ request: Request, hide: (inout [Response.Row]) -> Void = { _ in }, page: (Request) async throws -> Response
    ) async throws -> Response where Request.Row == Response.Row {
        var next = request
        next.isPaged = true
        var whole: Response?
        while true {
            try Task.checkCancellation()
            var page = try await page(next)
            if let last = page.rows.last {
                next = next.continued(after: last)
            } else if page.hasMore {
                throw RPCError(.internalFault, "a broker's pages of \(Response.name) do not advance")
            }
            request.keepSelected(&page.rows)
            hide(&page.rows)
            if whole == nil { whole = page } else { whole?.append(page) }
            if let whole, !whole.hasMore || request.isPaged && !whole.rows.isEmpty { return whole }
        }
    }

    /// The first items that fill a page. It takes only one more from the sequence.
    static func take<Item>(
        _ items: some Sequence<Item>, byteCountMax: Int = byteCountMax, byteCount: (Item) -> Int
    ) -> (items: [Item], hasMore: Bool) {
        var (taken, room) = ([Item](), byteCountMax)
        for item in items {
            guard room > 0 else { return (taken, true) }
            taken.append(item)
            room -= byteCount(item)
        }
        return (taken, false)
    }
}

extension PagedResponse {
    /// Sets the rows to the first of `rows` that fill a page.
    ///
    /// - Parameter hasMore: Whether the list goes on after all of `rows`.
    mutating func fill(from rows: some Sequence<Row>, hasMore: Bool = false, byteCountMax: Int = Pager.byteCountMax) {
        let page = Pager.take(rows, byteCountMax: byteCountMax) { $0.estimatedByteCount }
        self.rows = page.items
        self.hasMore = page.hasMore || hasMore
    }
}

extension NodeHandle {
    /// Merges the pages of all coordinators.
    ///
    /// - Parameters:
    ///   - forwarded: The request for the other brokers. It must set `localOnly`.
    ///   - here: This broker's page, given its share of the page's size.
    func pageOfCoordinators<Request: PagedRequest, Response: ClusterPage>(
        _ method: UnaryMethod<Request, Response>, _ forwarded: Request, localOnly: Bool,
        here: (_ byteCountMax: Int) async throws -> Response
    ) async throws -> (page: Response, parts: [Response])
    where Request.Row == Response.Row, Response.Row.Cursor == String {
        let share = Pager.byteCountMax / (await image().peers(of: identity.id).count + 1)
        let parts = try await ofEveryBroker(method, forwarded, localOnly: localOnly, { [$0] }) {
            [try await here(share)]
        }
        var page = Response(merging: parts.items)
        page.unreachable = parts.unreachable
        return (page, parts.items)
    }
}
