// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
internal import Primitives
public import WireProtocol

extension AdminClient {
    /// Calls a method that lists: asks for one page after the other, and joins them. The deadline applies to each page.
    public func call<Request: PagedRequest, Response: PagedResponse>(
        _ method: UnaryMethod<Request, Response>, _ request: Request
    ) async throws(RPCError) -> Response where Request.Row == Response.Row {
        var request = request
        request.isPaged = true
        var whole = try await send(method, request)
        while whole.hasMore, let last = whole.rows.last {
            let next = request.continued(after: last)
            let page = try await send(method, next)
            // Swift takes some different names for equal, so the cursors' bytes are compared.
            let advances = page.rows.last.map { Payload(request.continued(after: $0)) != Payload(next) } ?? false
            guard advances || !page.hasMore else {
                throw RPCError(.internalFault, "the pages of \(method.descriptor.name) do not advance")
            }
            whole.append(page)
        }
        return whole
    }

    /// The descriptions of this many topics fit into a message, at up to 8 KiB each.
    private static let describedCountMax = 500

    /// Asks about many items with several requests, and joins the answers in order. An empty list is one request.
    func inBatches<Item, Answer>(
        _ items: [Item], ask: ([Item]) async throws(RPCError) -> [Answer]
    ) async throws(RPCError) -> [Answer] {
        var answers: [Answer] = []
        for start in stride(from: 0, to: max(1, items.count), by: Self.describedCountMax) {
            answers += try await ask(Array(items[start...].prefix(Self.describedCountMax)))
        }
        return answers
    }
}
