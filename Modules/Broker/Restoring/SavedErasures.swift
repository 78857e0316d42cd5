// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
package import Erasing
internal import Metadata
internal import ObjectStorage
package import Primitives
internal import Settings
internal import Tiering
internal import WireProtocol

extension RestoreHost {
    /// See `LocalCluster.forEachArchivedErasure`.
    package func forEachArchivedErasure(_ body: (String, Timestamp) -> Void) async throws {
        try await StateTopic(.erasures, in: await cluster.image(), on: self)?.forEachLive {
            body(String(decoding: $0.value.array, as: UTF8.self), $0.timestamp)
        }
    }

    /// A `BackupCheck.Witness`: reads the newest snapshot, which needs no lease. A store that the cluster has never
    /// used gets no request.
    package func placeForgottenErasures() async throws -> [BackupCheck.Doubt] {
        let metadata = await cluster.metadata()
        let image = metadata.image
        guard image.hasTiers || image.storeOwnership != nil, !image.isRestoring, await store.storeRole() != .unshared
        else { return [] }
        let left = try await keeper.placeForgottenErasures(in: metadata, on: self)
        let repeated = Set(await cluster.image().erasures().map(\.order.rootID))
        let missing = left.orders + left.locked.filter { !repeated.contains($0.rootID) }
        guard !missing.isEmpty else { return [] }
        let topics = StartHold.topics(missing.flatMap(\.scopes).map(\.name), withCopiesIn: await cluster.image())
        let ids = missing.prefix(20).map(\.id).joined(separator: ", ")
        return [BackupCheck.Doubt(about: topics, ids, isCertain: true)]
    }

    /// Returns when a snapshot that has begun after this call is in the store. A cluster that has never used its store,
    /// or may only read it, takes none.
    ///
    /// - Returns: Why that has failed.
    package func saveErasures() async -> String? {
        let image = await cluster.image()
        guard image.hasTiers || image.storeOwnership != nil, await store.storeRole() != .reader else { return nil }
        do { _ = try await keeper.snapshot(Admin.ClusterSnapshotRequest(), on: self) } catch {
            return (error as? RPCError)?.message ?? "\(error)"
        }
        return nil
    }
}

extension SnapshotFolder {
    /// All orders that a cluster had at its snapshot, as `ErasureArchive` has them for a running one.
    func erasures(of lost: LostCluster) async throws -> [Erasure] {
        var dropped: [Erasure] = []
        guard ReportErasure.mayHaveDroppedOrders(from: lost.image) else { return lost.image.erasures() }
        try await forEachArchivedErasure(of: lost) { document, time in
            guard var erasure = Erasure(archived: document, at: time), lost.image.erasure(erasure.order.id) == nil
            else { return }
            erasure.order.forgetSubjects()
            dropped.append(erasure)
        }
        return dropped + lost.image.erasures()
    }

    /// Without the snapshot's key, the orders stay without subjects.
    func restoringSubjects(of orders: [ErasureOrder], in lost: LostCluster) async throws -> [ErasureOrder] {
        var wanted = WantedSubjects(of: orders)
        if !wanted.isEmpty { try await forEachArchivedErasure(of: lost) { document, _ in wanted.take(from: document) } }
        return wanted.orders
    }

    private func forEachArchivedErasure(of lost: LostCluster, _ body: (String, Timestamp) -> Void) async throws {
        guard let index = lost.index, lost.has(.erasures) else { return }
        try await forEachEntry(of: .erasures, in: index) { entry in
            let record = try SavedRecord(decoding: entry)
            body(String(decoding: record.value.array, as: UTF8.self), record.timestamp)
        }
    }
}

/// The orders that a cluster's newest snapshot has and its metadata lacks, because its folders come from a backup.
struct ForgottenErasures: Sendable {
    private(set) var orders: [ErasureOrder] = []
    /// Those whose subjects the broker cannot read. An operator has to repeat them.
    private(set) var locked: [ErasureOrder] = []
    /// When the snapshot was taken.
    private var time = Timestamp(0)
    /// The topics whose folders belong to another topic in the snapshot, which only a restore brings about.
    private var restored: Set<TopicID> = []

    /// Call this before the process takes a snapshot, which would replace the one that knows them.
    ///
    /// - Throws: If the store is not as expected. The keeper then takes no snapshot, so the newest one stays.
    init(on host: RestoreHost, expecting expected: StoreExpectation?) async throws {
        let folder = try await SnapshotFolder(of: host.lifeName(), on: host)
        let cause: String
        do {
            let saved = try await folder.lostCluster([.metadata, .credentials])
            if saved.index == nil, saved.damage == nil { try await expected?.checkWithoutSnapshot(folder.store) }
            try await find(in: saved, of: folder, on: host)
            guard let damage = saved.damage else { return }
            cause = damage
        } catch let damage as SnapshotDamage {
            cause = damage.description
        } catch let error as RPCError where error.code == .refused {
            cause = error.message
        }
        let problem = "the newest snapshot cannot be searched for forgotten erasures: \(cause)"
        guard expected == nil else { throw RPCError(.unavailable, problem, remedy: StoreExpectation.waiver) }
        await host.state.warn(problem)
    }

    private mutating func find(in saved: LostCluster, of folder: SnapshotFolder, on host: RestoreHost) async throws {
        let theirs = try await folder.erasures(of: saved)
        guard !theirs.isEmpty || !(saved.image.copies() + saved.image.formerCopies()).isEmpty else { return }
        // This broker's metadata may lag behind that of the last keeper.
        _ = try await host.cluster.currentImage()
        try await host.recallCopies(from: saved.image)
        guard !theirs.isEmpty else { return }
        for tier in await host.cluster.image().tiers() {
            guard let topic = tier.topic, let later = saved.image.tier(inFolder: tier.folder.id),
                let owner = later.topic ?? later.retirement?.remains?.id, owner != topic
            else { continue }
            restored.insert(topic)
        }
        let known = Dictionary(grouping: try await ErasureArchive(of: host.cluster).all().map(\.order), by: \.rootID)
        let forgotten = theirs.map(\.order).filter { order in
            // An earlier process may have placed it, and taken no snapshot since.
            !known[order.rootID, default: []].contains {
                $0.id == order.id || $0.orderedBy.hasSuffix(ErasureOrder.repetition(of: order.id))
            }
        }.withoutRepetitions
        orders = try await folder.restoringSubjects(of: forgotten, in: saved)
        (locked, time) = (orders.filter { $0.subjects == nil }, saved.index?.time ?? time)
        orders.removeAll { $0.subjects == nil }
        guard !locked.isEmpty else { return }
        await host.state.warn(
            "the cluster has forgotten erasures that its snapshot names, and cannot run them again without "
                + "myelin.snapshot.key.file: \(locked.prefix(20).map(\.id).joined(separator: ", "))")
    }

    /// Places as many as there is room for. What fails stays for the next call.
    mutating func place(on host: RestoreHost) async {
        let service = ErasureService(in: host.cluster, host.runtime)
        while let order = orders.first, await host.cluster.image().openErasures().count < OrderErasure.openCountMax / 2
        {
            // Every broker that starts comes to the same id, so the order runs once.
            let number = CRC32C.checksum(of: SharedBytes("\(order.id) \(time.rawValue)"))
            do {
                try await service.placeAgain(
                    order, by: "the cluster's snapshot", isForgotten: true,
                    as: "\(order.rootID).\(String(number, radix: 16))", restored: restored)
            } catch {
                let cause = (error as? RPCError)?.message ?? "\(error)"
                return await host.state.warn(
                    "the cluster has forgotten erasures that its snapshot names: \(order.id): \(cause)")
            }
            orders.removeFirst()
        }
    }
}
