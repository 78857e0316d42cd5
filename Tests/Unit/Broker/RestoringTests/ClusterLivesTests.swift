// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ClusterControl
import FakePorts
import Metadata
import Primitives
import Restoring
import Synchronization
import Testing
import WireProtocol

extension Site {
    /// An empty cluster with the id of `lost()`, which has no token, as in an earlier release.
    fileprivate static func rebuilt(_ number: Int, in bucket: Bucket) throws -> Site {
        let site = try Site("lost", in: bucket)
        try site.replay(.lifeSet(ClusterLife(token: "\(number)")))
        for _ in 0..<1_000 * number { _ = site.memory.randomNumbers() }
        return site
    }

    @discardableResult
    fileprivate func restore(from life: String) async throws -> Admin.ClusterRestoreResponse {
        try await ClusterRestoreService(host).restore(.with { $0.sourceClusterID = life })
    }

    @discardableResult
    fileprivate func discard(_ life: String, validateOnly: Bool = false) async throws -> [Admin.StoredLife] {
        var request = Admin.ClusterLivesRequest()
        request.discarded = life
        request.validateOnly = validateOnly
        return try await StoredLives(host).answer(request).lives
    }
}

extension Bucket {
    fileprivate func snapshots(of life: String) -> [String] { names.filter { $0.hasPrefix("snapshots/\(life)/") } }
}

@Suite("the lives of a cluster", .timeLimit(.minutes(5)))
struct ClusterLivesTests {
    @Test("a rebuilt cluster keeps the lost one's snapshots, restores them, and does so only once")
    func sameID() async throws {
        let bucket = try await Site.lost().bucket
        let before = bucket.names
        let site = try Site.rebuilt(1, in: bucket)
        for _ in 0..<5 { try await site.snapshot() }
        #expect(bucket.snapshots(of: "lost") == before)
        #expect(try await site.restore().topics.map(\.endOffsets) == [[0], [80, 100]])
        try await site.snapshot()
        let restored = site.now
        #expect(try await site.restore().wasRestored)
        #expect(site.now == restored)
        #expect(await refusal { try await site.restore(from: "other") }.contains("been restored from lost"))
        #expect(try await Site.rebuilt(2, in: bucket).restore(from: "lost").sourceLife == "lost.1")
    }

    @Test("after a second loss the operator chooses the life, and gets no topic of the life in between")
    func secondLoss() async throws {
        let bucket = try await Site.lost().bucket
        let between = try Site.rebuilt(1, in: bucket)
        try await between.memory.sleep(milliseconds: 100_000)
        try between.upload("orders", to: 1)
        try await between.snapshot()
        let site = try Site.rebuilt(2, in: bucket)
        let text = await refusal { try await site.restore() }
        #expect(text.contains("lost (2 topics at") && text.contains("lost.1 (1 topic at"))
        #expect(try await site.restore(from: "lost").topics.map(\.endOffsets) == [[0], [80, 100]])
        #expect(await refusal { try await site.discard("lost") }.contains("no snapshot of its own"))
        try await site.snapshot()
        #expect(!bucket.snapshots(of: "lost.1").isEmpty)
    }

    @Test("an empty life is not chosen over one that has left only topics")
    func withoutSnapshot() async throws {
        let lost = try Site("lost", in: Bucket())
        try lost.upload("orders", to: 10)
        try await Site.rebuilt(1, in: lost.bucket).snapshot()
        let site = try Site.rebuilt(2, in: lost.bucket)
        #expect(await refusal { try await site.restore() }.contains("had no topic"))
        #expect(try await site.restore(from: "lost").topics.map(\.name) == ["orders"])
    }

    @Test("a cluster without a token gets one when it claims from its own id, and cannot restore without")
    func withoutToken() async throws {
        let site = try Site("lost", in: try await Site.lost().bucket)
        #expect(await refusal { try await site.restore() }.contains("cannot be told from the lost one"))
        var claim = RotateStoreToken(seen: 7, claims: true)
        claim.hasSameID = true
        #expect(site.memory.run(claim))
        #expect(try await site.restore().sourceLife == "lost")

        let backup = try Site("lost", in: site.bucket)
        #expect(backup.memory.run(RotateStoreToken(seen: nil)))
        #expect(backup.memory.run(claim))
        #expect(backup.now.life.token.isEmpty)
    }

    @Test("a first topic that has uploaded nothing no longer prevents the restore once it is deleted")
    func firstTopic() async throws {
        let site = try Site.rebuilt(1, in: try await Site.lost().bucket)
        try site.create("orders", ["remote.storage.enable": "true"])
        #expect(await refusal { try await site.restore() }.contains("myelin topic delete"))
        _ = site.memory.run(DeleteTopics([.name("orders")]))
        #expect(try await site.restore().topics.map(\.endOffsets) == [[0], [80, 100]])
    }

    @Test("only the owner discards a life, and deletes nothing that another life has")
    func discard() async throws {
        let bucket = try await Site.lost().bucket
        let kept = bucket.names
        let between = try Site.rebuilt(1, in: bucket)
        try between.upload("own", to: 1, 1)
        try await between.snapshot()
        // The second life has also written the first one's topic last, as after a restore of that topic.
        let written = try #require(bucket.folders.withLock { $0.first { $0.key.name == "own" }?.value })
        bucket.folders.withLock { $0 = $0.mapValues { _ in written } }
        let site = try Site.rebuilt(2, in: bucket)
        try await site.snapshot()
        let before = bucket.names
        #expect(await refusal { try await site.discard("lost.2") }.contains("life of this cluster"))
        #expect(await refusal { try await site.discard("lost.") }.contains("has no life"))
        site.state.withLock { $0.role = .reader }
        #expect(await refusal { try await site.discard("lost.1") }.contains("may not delete"))
        site.state.withLock { $0.role = .owner }
        #expect(try await site.discard("lost.1", validateOnly: true).flatMap(\.tieredTopics) == ["own"])
        #expect(bucket.names == before && !site.now.hasTiers)
        try await site.discard("lost.1")
        #expect(site.now.retiredTiers().map(\.folder.name) == ["own"])
        #expect(bucket.snapshots(of: "lost.1").isEmpty && bucket.snapshots(of: "lost") == kept)
    }
}
