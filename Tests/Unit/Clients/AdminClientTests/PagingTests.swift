// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import Testing
import Transport
import WireProtocol

@Suite("Admin client: pages", .serialized, .timeLimit(.minutes(5)))
struct PagingTests {
    private static let names = ["shop.a", "shop.b", "shop.c", "shop.d"]

    /// Lists the users with the prefix `shop.` from a node that gives these answers.
    private func users(
        _ answer: @escaping @Sendable (_ after: String?) -> (names: [String], hasMore: Bool)
    ) async throws -> [String] {
        var service = RPCService()
        service.on(Admin.userList) { request, _ in
            let (names, hasMore) = answer(request.after)
            return .with { ($0.users, $0.hasMore) = (names.map { name in .with { $0.name = name } }, hasMore) }
        }
        var found: [String] = []
        try await Node.with(service) { found = try await $0.users(prefixes: ["shop."]).map(\.name) }
        return found
    }

    @Test("pages are joined")
    func joining() async throws {
        let found = try await users { after in
            let rest = Self.names.filter { $0 > after ?? "" }
            return (Array(rest.prefix(2)), rest.count > 2)
        }
        #expect(found == Self.names)
    }

    @Test("pages that do not advance are an error", arguments: [["shop.a"], []])
    func stuck(later: [String]) async throws {
        let error = await #expect(throws: RPCError.self) { try await users { ($0 == nil ? ["shop.a"] : later, true) } }
        #expect(error?.code == .internalFault)
    }
}
