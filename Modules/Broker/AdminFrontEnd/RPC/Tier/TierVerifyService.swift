// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Shard
internal import Tiering
internal import WireProtocol

/// Checks the objects of a partition against its manifest.
struct TierVerifyService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.tierVerify, .cluster(.alter)) { request, _ in try await tierVerify(request) }
    }

    func tierVerify(_ request: Admin.TierVerifyRequest) async throws -> Admin.TierVerifyResponse {
        let objects = try await node.tierObjects()
        let owner = try await owner(awaitingLease: request.fromOffset == nil)
        let ownership = request.fromOffset == nil ? [Self.check(of: owner)] : []
        var attemptCount = 0
        while true {
            let verification = try Verification(request, in: await node.image(), objects, node, owner.standing)
            var response = try await verification.run()
            response.verdict.checks = ownership + response.verdict.checks
            attemptCount += 1
            // Retention or compaction may have removed an object since its manifest was read.
            let mayBeOutdated = response.flaws.contains { $0.kind == .missing } && attemptCount < 3
            guard mayBeOutdated, await node.image().tierPointer(of: verification.id) != verification.pointer else {
                response.flaws = response.flaws.filter(verification.canJudge)
                return response
            }
        }
    }

    /// - Parameter awaitingLease: Whether to wait until a cluster that has just started is the owner or a reader.
    private func owner(awaitingLease: Bool) async throws(RPCError) -> Admin.StoreOwner {
        var failure: RPCError?
        if awaitingLease { do { try await StoreOwnerService(node: node).pursue(.use) } catch { failure = error } }
        let owner = await node.ask { $1(ShardTier(shard: $0).storeState.owner) }
        if let failure, owner.standing != .reader { throw failure }
        return owner
    }

    private static func check(of owner: Admin.StoreOwner) -> Admin.Check {
        let flaws = owner.refusal.map { [Admin.Flaw("store:owner", $0.message, remedy: $0.remedy)] } ?? []
        var check = Admin.Check("ownership", compared: 1, of: 1, "", flaws: flaws)
        check.evidence = flaws.isEmpty ? "this cluster owns the store" : "this cluster may only read the store"
        return check
    }
}

/// One call's share of the verification of a partition.
private struct Verification {
    private static let duration = Duration.seconds(3)
    private static let flawCountMax = 1_000

    let id: PartitionID
    let pointer: TierPointer?
    private let request: Admin.TierVerifyRequest
    private let objects: TierObjects
    private let node: NodeHandle
    private let label: String
    private let folder: PartitionFolder
    private let leaderEpoch: LeaderEpoch
    private let isReader: Bool

    init(
        _ request: Admin.TierVerifyRequest, in image: MetadataImage, _ objects: TierObjects, _ node: NodeHandle,
        _ standing: Admin.StoreOwner.Standing
    ) throws(RPCError) {
        let topic = try TierStatusService.tieredTopic(named: request.topic, in: image)
        let id = PartitionID(topic: topic.id, index: request.partition)
        guard let partition = image.partition(id), let tier = image.tier(of: topic.id) else {
            throw .unknownPartition(request.partition, of: topic)
        }
        (self.id, self.request, self.objects, self.node) = (id, request, objects, node)
        isReader = standing == .reader
        label = "partition:\(request.topic)-\(request.partition)"
        (pointer, folder, leaderEpoch) = (
            tier.pointer(of: id.index), tier.folder.partition(id.index), partition.leaderEpoch
        )
    }

    func run() async throws -> Admin.TierVerifyResponse {
        do {
            if let offset = request.fromOffset { return try await read(from: offset) }
            return try await compare()
        } catch let flaw as Admin.TierFlaw {
            // The manifest itself cannot be read.
            let unknown = (request.skipsRecords ? ["objects"] : ["objects", "pieces"]).map {
                Admin.Check($0, unknownBecause: "a manifest cannot be read")
            }
            return .with { ($0.flaws, $0.verdict) = ([flaw], Admin.Verdict([check("manifests", 1, [flaw])] + unknown)) }
        }
    }

    /// A reader's metadata does not know what the owner has added or removed, so it can tell neither garbage nor loss.
    func canJudge(_ flaw: Admin.TierFlaw) -> Bool { !isReader || flaw.kind != .missing && flaw.kind != .garbage }

    private func check(_ name: String, _ count: Int, _ flaws: [Admin.TierFlaw]) -> Admin.Check {
        let remedy = "Put it back from a copy of the store; see docs/guides/tiered-storage.md."
        let certain = flaws.filter(canJudge)
            .map { Admin.Flaw("object:\($0.object)", "it \($0.detail)", remedy: remedy) }
        guard certain.count == flaws.count else { return outdatedCheck(name, flaws: certain) }
        return Admin.Check(name, compared: count, of: count, name, flaws: certain)
    }

    private func outdatedCheck(_ name: String, flaws: [Admin.Flaw]) -> Admin.Check {
        Admin.Check(
            name,
            unknownBecause: "\(request.topic)-\(request.partition): the store's owner has moved on from what this "
                + "cluster knows",
            remedy: "Run 'myelin tier verify' on the cluster that owns the store.", flaws: flaws)
    }

    /// Whether the store's manifest is the one that was committed, and the last.
    private func checkManifest(_ stored: TierPointer?, among paths: some Sequence<String>) async throws -> Admin.Check {
        let flaw = { (text: String) in Admin.Flaw(label, text, remedy: "See docs/guides/tiered-storage.md.") }
        var flaws: [Admin.Flaw] = []
        if let pointer, let stored, !pointer.describes(stored) {
            flaws.append(flaw("its manifest is not the one that was committed"))
        }
        let names = paths.sorted().compactMap { PartitionFolder.parse($0)?.object }
        var newer = await newerObject(among: names)
        if newer != nil {
            // This broker's metadata may lag behind the leader's.
            try await node.decided { $0.catchUpWithController(then: $1) }
            newer = await newerObject(among: names)
        }
        // An owner takes one later manifest for a failed attempt of its own. A reader has made none.
        let hasLater = names.contains { name in
            name.kind == .manifest && pointer.map { (name.epoch, name.sequence) > ($0.epoch, $0.sequence) } ?? true
        }
        if isReader, newer != nil || hasLater { return outdatedCheck("manifests", flaws: flaws) }
        if let newer { flaws.append(flaw("\(TierFault.overtaken(folder.path(of: newer)))")) }
        let count = pointer == nil ? 0 : 1
        return Admin.Check("manifests", compared: count, of: count, "manifests", flaws: flaws)
    }

    private func newerObject(among names: [ObjectName]) async -> ObjectName? {
        let image = await node.image()
        return image.tier(inFolder: folder.id).flatMap {
            names.first(where: image.horizon(of: id.index, in: $0).isExceeded)
        }
    }

    /// Finds the objects that are missing or have the wrong size, and the garbage.
    private func compare() async throws -> Admin.TierVerifyResponse {
        var response = Admin.TierVerifyResponse()
        var unnamed = try await objects.listing(of: folder.prefix)
        var inventory: TierObjects.Inventory?
        if let pointer { inventory = try await objects.inventory(of: pointer.manifestName, in: folder, unnamed) }
        response.verdict.checks = [
            try await checkManifest(inventory?.pointer, among: unnamed.keys),
            check("objects", inventory?.paths.count ?? 0, inventory?.flaws ?? []),
        ]
        if let pointer, let inventory {
            response.flaws = Array(inventory.flaws.prefix(Self.flawCountMax))
            if request.skipsRecords {
                (response.pieceCount, response.byteCount) = (Int64(inventory.manifest.pieceCount), pointer.byteCount)
            } else {
                response.nextOffset = pointer.start
            }
            // The pieces of a page that cannot be read would look like garbage.
            guard !inventory.flaws.contains(where: { PartitionFolder.parse($0.object)?.object.kind == .page }) else {
                return response
            }
            for path in inventory.paths { unnamed[path] = nil }
            if let receipt = pointer.receipt { unnamed[folder.path(of: receipt.name)] = nil }
        }
        // Objects that are newer than the metadata may have the only copy of their records.
        guard await newerObject(among: unnamed.keys.compactMap { PartitionFolder.parse($0)?.object }) == nil else {
            return response
        }
        let garbage = unnamed.filter { !isBeingUploaded($0.key) }.sorted { $0.key < $1.key }.prefix(Self.flawCountMax)
        response.flaws += garbage.map {
            Admin.TierFlaw(.garbage, $0.key, "has \($0.value) bytes that no manifest names")
        }
        return response
    }

    private func isBeingUploaded(_ path: String) -> Bool {
        guard let object = PartitionFolder.parse(path)?.object else { return false }
        return object.epoch == leaderEpoch && object.sequence > pointer?.sequence ?? 0
    }

    /// Reads and checks pieces until the time is up.
    private func read(from offset: Offset) async throws -> Admin.TierVerifyResponse {
        var response = Admin.TierVerifyResponse()
        guard let pointer else {
            return .with {
                $0.verdict.checks = [Admin.Check("pieces", unknownBecause: "a tier was replaced meanwhile")]
            }
        }
        let manifest = try await objects.manifest(pointer.manifestName, in: folder).0
        var pieces = manifest.pieces
        if let page = manifest.pages.first(where: { $0.offsets.upperBound > offset }) {
            response.nextOffset = page.offsets.upperBound
            // The comparison has reported a page that cannot be read.
            do { pieces = try await objects.pieces(of: page, in: folder) } catch is Admin.TierFlaw {
                response.verdict.checks = [Admin.Check("pieces", unknownBecause: "a page cannot be read")]
                return response
            }
        }
        let deadline = ContinuousClock.now + Self.duration
        for piece in pieces where piece.offsets.upperBound > offset {
            guard ContinuousClock.now < deadline else {
                response.nextOffset = piece.offsets.lowerBound
                break
            }
            response.pieceCount += 1
            response.byteCount += Int64(piece.byteCount)
            do {
                try await objects.verify(piece, in: folder)
            } catch let flaw as Admin.TierFlaw {
                response.flaws.append(Admin.TierFlaw(flaw.kind, flaw.object, flaw.detail, piece.offsets))
            }
        }
        response.verdict.checks = [check("pieces", Int(response.pieceCount), response.flaws)]
        return response
    }
}

extension TierPointer {
    /// Whether `stored`, read from the store, is this pointer. A failback ends a pointer before its manifest.
    fileprivate func describes(_ stored: TierPointer) -> Bool {
        let isSameObject = manifestByteCount == stored.manifestByteCount && manifestChecksum == stored.manifestChecksum
        let summed = lastEpoch == .none && end < stored.end ? stored.cut(at: end) : stored
        return isSameObject
            && (start, end, lastEpoch, byteCount) == (summed.start, summed.end, summed.lastEpoch, summed.byteCount)
    }
}
