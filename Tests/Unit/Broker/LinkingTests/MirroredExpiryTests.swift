// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ClusterControl
import ClusterSecurity
import FakePorts
import Linking
import Metadata
import Primitives
import Synchronization
import Testing
import WireProtocol

@Suite("Links: the ends of access rules")
struct MirroredExpiryTests {
    private let pair: LinkedPair
    private let read = AccessControlEntry(.allow, .read, on: ResourcePattern(.topic, "orders"), to: .user("ann"))

    init() throws { pair = try LinkedPair() }

    private func end(after milliseconds: Int64, leavesDeny: Bool = false) -> AccessExpiry {
        AccessExpiry(at: pair.cluster.wallClock.advanced(byMilliseconds: milliseconds), leavesDeny: leavesDeny)
    }

    /// Runs the access duty once.
    @discardableResult
    private func copy(_ rules: [AccessControlEntry], until expiry: AccessExpiry? = nil) async throws -> [String] {
        pair.state.withLock { ($0.rules, $0.expiries) = (rules, expiry.map { [read: $0] } ?? [:]) }
        let request = Admin.LinkDutiesRequest.with { ($0.name, $0.duties, $0.applies) = ("west", ["access"], true) }
        return try await DutyService(pair.host).answer(request).reports.flatMap(\.findings).map(\.resource)
    }

    @Test("a copy has the end of the source's rule, and follows a renewal")
    func renewal() async throws {
        for expiry in [end(after: 60_000), end(after: 90_000), nil] {
            try await copy([read], until: expiry)
            #expect(pair.image.security.contains(read) && pair.image.security.expiries[read] == expiry)
        }
    }

    @Test("the deny that an expired copy leaves is the link's, and goes with a new grant")
    func deny() async throws {
        for _ in 0..<2 { try await copy([read], until: end(after: 60_000, leavesDeny: true)) }
        try await pair.cluster.sleep(milliseconds: 60_000)
        _ = pair.cluster.run(ExpireAccessEntries())
        #expect(pair.image.security.entries() == [read.denied])
        try await copy([read])
        #expect(pair.image.security.entries() == [read])
    }

    @Test("a copy that also stands for a pattern has no end")
    func pattern() async throws {
        var wide = read
        wide.pattern.name = "*"
        try await copy([read, wide], until: end(after: 60_000))
        #expect(pair.image.security.entries() == [read] && pair.image.security.expiries.isEmpty)
    }

    @Test("ends that this cluster cannot store are a loss")
    func level() async throws {
        _ = pair.cluster.run(
            UpdateFeatures([.init(name: Features.metadata.name, level: 14, direction: .safeDowngrade)]))
        #expect(try await copy([read], until: end(after: 60_000)).contains("acl:expiry"))
    }
}
