// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Tenancy
internal import WireProtocol

/// What a table's protection keeps between its rounds. A crash repeats work, and loses nothing.
struct ProtectionMemory {
    /// Whether the lake has been searched for commits that the rows lack.
    var isFolderChecked = false
    /// Whether the lake has been searched for `StrayFolders`.
    var areStraysAnnounced = false
    var announced: Admin.AnnouncedCopy?
    /// The topic's orders when none of them needed work.
    var settledOrders: OrderWatch.Orders?
    /// When each order that waits for the table was first seen.
    var ordersSeenAt: [String: Instant] = [:]
    /// Whether the table has to stay out of the outside catalog until the brokers have finished an order.
    var isErasureDelayed = false
    var erasure: ErasurePass?
    /// By file, the rows without a key that the pass of `TableIdentity` has met.
    var lostKeyCounts: [String: Int] = [:]
    /// For each pass that is under way, the files that it has left clean.
    var passes: [String: (purpose: String, done: Set<String>)] = [:]
}

/// Keeps a table within what its topic allows.
///
/// - SeeAlso: docs/reference/tables.md
struct TableProtection {
    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    /// The masked fields, under which the round reads. The portal may have a mask that the cluster has yet to get.
    var masks: [String] { round.topic.masks(with: round.entry.topic) }

    /// Notes what the files owe to the topic's protection, and tells the brokers of the table.
    func announce() async throws {
        var protection = Protection(reading: round.setting)
        let masks = masks
        let hasFiles = round.head.metadataFile != nil
        let isKnown = round.topic.copies.contains { $0.link == round.head.copyName }
        let withdrawn = round.entry.table.withdrawnMasks ?? []
        if withdrawn != round.head.custody.masking.withdrawnMasks { round.memory.cache.writer = nil }
        // The debts come first, because the announcement hides that the brokers had forgotten the table.
        try await round.write { head in
            if hasFiles, !isKnown { head.custody[owes: .replay] = true }
            head.custody.masking.withdraw(withdrawn)
            if hasFiles, !Set(head.maskedFields).isSubset(of: masks) { head.custody.masking.refill(from: []) }
            // A first commit that has failed may have left files without the new mask.
            if !hasFiles, isKnown, !Set(masks).isSubset(of: head.maskedFields) { head.custody[owes: .sweep] = true }
            head.maskedFields = hasFiles ? masks.filter(head.maskedFields.contains) : masks
            if !head.custody[owes: .history] {
                if head.maskedFields != masks { head.custody[owes: .masks] = true }
                if !hasFiles { head.custody.masking.maskerVersion = RowMasker.version }
            }
            TableIdentity(round).note(in: &head)
            Self.noteCommit(in: &head, isMasked: !masks.isEmpty)
            if round.setting("cleanup.policy")?.contains("compact") == true { head.custody.wasCompacted = true }
        }
        protection.maskedFields = round.head.maskedFields
        try await announce(protection, isKnown: isKnown)
        // A fork gets its lineage with its rows.
        guard !round.memory.protection.areStraysAnnounced, !round.head.custody[owes: .history] else { return }
        try await round.announce(strays: round.strayNames())
        round.memory.protection.areStraysAnnounced = true
    }

    /// Repeats a purge once no file of an interrupted worker can arrive any more.
    func purgeLateUploads() async throws {
        guard try await !round.expectsUploads() else { return }
        round.memory.protection.settledOrders = nil
        try await round.purge()
    }

    func noteMissingLetterMasks() async throws -> [String: [String]] {
        let (missing, present) = try await round.rows.read { [head = round.head] in
            (try $0.lake.missingLetterMasks(of: head), try $0.lake.letterMasks(of: head))
        }
        try await round.write { head in
            for (origin, obeyed) in head.custody.letterMasks ?? [:] {
                guard case let left = obeyed.filter((present[origin] ?? []).contains), left != obeyed else { continue }
                head.custody.letterMasks?[origin] = left
                head.custody.masking.refill(from: [])
            }
            head.custody[owes: .letters] = !missing.isEmpty
            Self.noteCommit(in: &head, isMasked: !missing.isEmpty)
        }
        return missing
    }

    /// The controller holds the topic's residency against the table, and makes orders wait for it.
    private func announce(_ protection: Protection, isKnown: Bool) async throws {
        var copy = Admin.AnnouncedCopy.with {
            ($0.topicID, $0.name, $0.hasProtection) = (round.topic.topicID, round.head.copyName, true)
            ($0.protection.classification, $0.protection.maskedFields) = (
                protection.classification?.rawValue ?? "", protection.maskedFields
            )
            ($0.protection.erasureSubject, $0.protection.residency) = (
                "\(protection.subject)", "\(protection.residency)"
            )
        }
        guard !isKnown || copy != round.memory.protection.announced else { return }
        let signature = copy
        // Without this name, the brokers answer only when a snapshot has the table.
        if round.head.metadataFile != nil { copy.sourceTopic = round.topic.name }
        var request = Admin.CopyAnnounceRequest(of: round.head.copyName, [copy])
        request.region = round.tools.settings.regionOfLake ?? ""
        guard let refusal = try await round.source.brokers.announceCopies(request).refused.first else {
            return round.memory.protection.announced = signature
        }
        guard !refusal.awaitsSnapshot, !refusal.residencyProblem.isEmpty else {
            let reason = "The brokers cannot record the table yet. 'myelin doctor snapshots' says why."
            throw TablePause(cause: "source", reason: reason, details: refusal.residencyProblem, mayPass: true)
        }
        throw TablePause(
            cause: "residency", reason: "The topic's residency excludes the lake's region (myelin.lake.region.name).")
    }

    /// Notes that a tag or an alias in a schema hides columns. The next round counts what that takes.
    func hide(_ columns: MaskedColumns, learnedMasks: [String]) async throws {
        let learned = Set(learnedMasks + columns.names).sorted()
        if let table = try await round.table() { return try await owe(learnedMasks: learned, in: table) }
        let summary = [IcebergTable.learnedMasksKey: learned.joined(separator: "\n")]
        try await round.commit(TableChange(schema: columns.remaining, summary: summary)) { $0.custody.wasMasked = true }
    }

    /// Withholds the table for masks that its schemas have brought.
    func owe(learnedMasks: [String], in table: IcebergTable) async throws {
        let new = Set(learnedMasks).subtracting(table.masks(under: IcebergTable.learnedMasksKey))
        try await round.write { head in
            head.custody.masking.pendingLearnedMasks = new.union(head.custody.masking.pendingLearnedMasks).sorted()
            head.custody[owes: .masks] = true
            head.custody.wasMasked = true
        }
    }

    static func noteCommit(in head: inout LakeHead, isMasked: Bool) {
        head.custody.wasMasked = head.custody.wasMasked || isMasked
    }
}

extension Admin.CopyAnnounceRequest {
    /// Each table announces itself, so workers need not agree on one list.
    init(of table: String, _ copies: [Admin.AnnouncedCopy]) {
        self.init(table: table)
        self.copies = copies
    }
}
