// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ObjectStorage
internal import Primitives
internal import Tenancy

/// The stamp of a `ReleasedClaim`, as a worker has last read it from the lake.
struct ReleasedStamp: Sendable {
    /// Nil if the lake has none.
    private(set) var text: String?
    /// Whether an earlier release would have renewed it by now.
    private(set) var hasStoodStill = false
    private var claim = ReleasedClaim()
    private var changedAt: Instant
    private var isRenewed = false
    private let object: String
    private let rows: WorkerRows
    private let tools: WorkerTools

    init(of name: String, rows: WorkerRows, tools: WorkerTools) {
        object = "_claim-\(name)"
        self.rows = rows
        self.tools = tools
        changedAt = tools.now
    }

    var isForeign: Bool { text.map { !claim.knows($0) } ?? false }

    /// For an installation that has recorded no folder yet.
    func origin(of brokers: [Admin.BrokerInfo]) -> LakeOwner.Origin {
        text.map { claim.origin(of: brokers, finding: $0) } ?? .same
    }

    func refreshed() async throws -> Self {
        var next = self
        let sentAt = tools.now
        next.text = try await tools.store.content(of: object).map { String(decoding: $0.array, as: UTF8.self) }
        if next.text != text { next.changedAt = tools.now }
        next.hasStoodStill = sentAt - next.changedAt >= tools.lease * 2
        if next.isForeign { next.claim = try await rows.change { try Self.claim(in: $0) } }
        // After a claim, the former owner has to be shut out again.
        if next.isForeign { next.isRenewed = false }
        return next
    }

    /// Writes a new stamp at the start of a run and once in a lease, which stops the copies that were made before it.
    func renewed() async throws -> Self {
        guard !isRenewed || tools.now - changedAt >= tools.lease else { return self }
        var next = try await refreshed()
        guard !next.isForeign else { return next }
        let stamp = "\(tools.run) \(tools.wallClock.rawValue)"
        try await next.adopt(with: [stamp])
        try await tools.store.put(object, [SharedBytes(stamp)])
        next.claim.adopt([stamp])
        next.text = stamp
        next.changedAt = tools.now
        next.hasStoodStill = false
        next.isRenewed = true
        return next
    }

    func adopt(with others: [String] = []) async throws {
        let stamps = [text].compactMap(\.self) + others
        guard !stamps.isEmpty else { return }
        try await rows.change { draft in
            var claim = try Self.claim(in: draft)
            claim.adopt(stamps)
            draft.put(claim)
        }
    }

    private static func claim(in draft: Draft) throws -> ReleasedClaim {
        try draft.find(ReleasedClaim.self, ReleasedClaim().id) ?? ReleasedClaim()
    }
}

extension GuardedStore {
    /// Nil if there is no such object.
    func content(of name: String) async throws(ObjectStoreFault) -> SharedBytes? {
        do { return try await get(name, nil) } catch {
            guard error.kind == .missing else { throw error }
            return nil
        }
    }
}
