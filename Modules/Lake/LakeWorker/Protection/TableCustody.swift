// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeFiles
internal import ObjectStorage
internal import Primitives
internal import Settings
internal import Synchronization
internal import Tenancy
internal import WireProtocol

/// Makes sure that a table's folder is this cluster's before a round writes or deletes anything there.
struct TableCustody {
    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    /// Ends the round if the table has to go on in another folder.
    func check(in clusterID: String) async throws {
        let (owner, url, head) = (round.tools.owner(ofTopicsIn: clusterID), "\(round.tools.location)", round.head)
        if head.custody[owes: .fork] || head.custody.owner ?? owner != owner { try await fork() }
        let hasMoved = head.custody.lakeURL ?? url != url
        if !round.memory.protection.isFolderChecked || hasMoved {
            let files = try await round.tools.lake.metadataFiles(inFolder: head.folder)
            let version = head.metadataFile.flatMap(ObjectName.version) ?? 0
            let exists =
                head.metadataFile.map { file in files.contains { $0.url == round.tools.lake.url(of: file) } } ?? true
            let lacksCommit = try await FolderCheck(round).findsLostCommit(among: files)
            // The rows have also lost any file of a table without an owner, since a worker sets that first.
            if let newest = files.first,
                lacksCommit || !exists && newest.version >= version
                    || head.custody.owner == nil && version == 0
            {
                // The newest file may be a failed commit's. The copy finds the latest whole one after the head's.
                try await fork(from: (exists ? head.metadataFile : nil) ?? round.tools.lake.name(of: newest.url))
            }
            guard exists else {
                throw TablePause(
                    cause: "files",
                    reason:
                        "The lake does not have the table's files. Correct myelin.lake.url, copy the table's folder "
                        + "there, or rebuild the table.")
            }
            round.memory.protection.isFolderChecked = true
        }
        guard hasMoved, head.metadataFile != nil else {
            return try await round.write { ($0.custody.owner, $0.custody.lakeURL) = (owner, url) }
        }
        // A standalone node's own lake moves with its data folder.
        if round.tools.settings[.lakeURL] != nil { try await round.source.leave(head, as: head.copyName + ".moved") }
        // The commit puts the new place into the manifests.
        try await round.commit(TableChange(forgetsHistory: true)) { $0.custody.lakeURL = url }
    }

    private func fork(from file: String? = nil) async throws {
        // The write fails if this worker's rows were merely late.
        try await round.write { $0.custody[owes: .fork] = true }
        try await round.source.leave(round.head, as: round.head.copyName)
        var head = round.head
        if head.metadataFile == nil || head.custody[owes: .history] {
            // The folder may have gone on without these rows. If not, the next table copies from the same origin.
            head.metadataFile = try await Inheritance(round).hasWholeHistory() ? Inheritance.unknownFile : nil
        } else if let file {
            head.metadataFile = file
        }
        // Not so for rows from a backup, beside which the original's workers may run.
        let isTakeover = file == nil && round.tools.hasLinkedRows.withLock { $0 }
        try await round.rows.change { [head] in try $0.lake.fork(head, isTakeover: isTakeover) }
        throw RoundEnd.unfinished
    }
}

extension TableProtection {
    /// Deletes the files of a dropped table.
    ///
    /// - Returns: False while more files may arrive. The table's orders go on waiting, and the caller calls again.
    static func dispose(of head: LakeHead, in source: SourceCluster?, rows: WorkerRows, tools: WorkerTools) async throws
        -> Bool
    {
        let (custody, url) = (head.custody, "\(tools.location)")
        source?.orders.forget(head.id)
        // A worker sets the owner before it announces or writes anything.
        guard let owner = custody.owner else { return true }
        var isEarly = false
        if !custody.isForeign {
            // An environment that has left the settings cannot be asked.
            let clusterID = try await source?.brokers.clusterInfo().lifeName
            let isOwn =
                clusterID.map { owner == tools.owner(ofTopicsIn: $0) } ?? owner.hasPrefix(tools.owner(ofTopicsIn: ""))
            var (isGone, refusal) = (false, Remains?.none)
            if isOwn, !custody[owes: .fork],
                try await !rows.lackCommit(
                    among: tools.lake.metadataFiles(inFolder: head.folder), after: head, in: tools.lake)
            {
                isEarly = try await rows.expectUploads(to: head.id, tools)
                refusal = try await Remains.after { try await tools.lake.deleteFolder(head.folder) }
                isGone = refusal == nil && (custody.lakeURL == url || tools.settings[.lakeURL] == nil)
            }
            if !isGone {
                try await source?.leave(head, as: head.copyName)
            } else if !isEarly {
                try await source?.forget(head.copyName, uuid: head.id, tallies: head.custody.tallies)
            }
            if let refusal, refusal.isCertain { throw ObjectStoreFault(.refused, refusal.reason) }
        }
        try await tools.outside?.drop(head)
        return !isEarly
    }
}

extension SourceCluster {
    /// Has the brokers keep a folder as a former copy, which certificates name until an operator has deleted it.
    func leave(_ head: LakeHead, as name: String) async throws { try await leave(name, ofTopic: head.topic) }

    func leave(_ name: String, ofTopic topic: String) async throws {
        // No topic has the id zero, so the copy is one of an earlier topic of this name.
        _ = try await brokers.announceCopies(
            .init(of: name, [.with { ($0.name, $0.sourceTopic) = (name, topic) }]))
    }

    /// Tells the orders that wait for a table, and then the brokers, that none of its files is left.
    func forget(_ name: String, uuid: String, tallies: [String: LakeCustody.Tally] = [:]) async throws {
        for id in try await brokers.erasureOrders(.init(of: name)).awaitingIDs {
            try await brokers.confirm(.init(id, byTable: name, uuid: uuid, tallies[id] ?? .init(), nil))
        }
        var request = Admin.LinkForgetRequest(table: name)
        request.areDeleted = true
        do throws(RPCError) {
            _ = try await brokers.forgetCopies(request)
        } catch {
            guard error.code == .notFound else { throw error }
        }
    }
}

extension WorkerTools {
    /// A failover or a restore of either cluster can leave other workers behind, which go on with other rows.
    fileprivate func owner(ofTopicsIn clusterID: String) -> String { "\(homeClusterID.withLock { $0 })/\(clusterID)" }
}
