// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Settings
internal import Tiering

/// Turns a read of the owner record into a `Sighting`.
final class OwnerReader {
    typealias Reply = (Result<Sighting, StoreRefusal>) -> Void

    private unowned let shard: BrokerShard
    /// The checksum of the latest bytes, if they could not be decoded.
    private var unreadable: UInt32?
    private var survey: (sighting: Sighting, span: ClosedRange<Instant>)?
    private var isSurveying = false
    private var isCatchingUp = false
    /// Whether the record has had a token that the metadata lacks, and the controller has not answered since.
    private(set) var isInDoubt = false

    init(shard: BrokerShard) { self.shard = shard }

    /// Fails with `noLease` if this read shows nothing yet, and a later one will.
    ///
    /// - Parameter isRecent: Whether the last survey, which ran during this time, still counts.
    func read(_ store: ShardStore, isRecent: @escaping (ClosedRange<Instant>) -> Bool, reply: @escaping Reply) {
        if isInDoubt { catchUp { _ in } }
        store.get(StoredObject.ownerName) { [self] answer in
            let before = unreadable.take()
            switch answer {
            case .failure(let fault) where fault.kind != .missing: reply(.failure(.store(fault)))
            case .failure: findNoRecord(in: store, isRecent: isRecent, reply)
            case .success(let bytes):
                survey = nil
                if let record = try? OwnerRecord(decoding: bytes) { return find(record, in: store, reply) }
                // A bit may flip on its way, so the same bytes must come twice. Their own checksum would cancel out.
                let digest = Manifest.checksum(of: bytes)
                unreadable = digest
                reply(before == digest ? .success(.unrecorded(digest: digest, isOwn: false)) : .failure(.noLease))
            }
        }
    }

    /// An unknown token of this cluster's id is a copy's, unless this broker's metadata merely lags.
    private func find(_ record: OwnerRecord, in store: ShardStore, _ reply: @escaping Reply) {
        let isKnown = shard.image.storeOwnership?.tokens.contains { $0.value == record.token } ?? false
        guard !isKnown, record.clusterID == shard.node.clusterID, store.standing != .reader else {
            return reply(.success(.record(record)))
        }
        catchUp { reply($0 ? .success(.record(record)) : .failure(.noLease)) }
    }

    private func catchUp(_ reply: @escaping (_ isCurrent: Bool) -> Void) {
        guard !isCatchingUp else { return reply(false) }
        (isCatchingUp, isInDoubt) = (true, true)
        shard.catchUpWithController { [self] result in
            isCatchingUp = false
            if case .success = result { isInDoubt = false }
            reply(!isInDoubt)
        }
    }

    private func findNoRecord(in store: ShardStore, isRecent: (ClosedRange<Instant>) -> Bool, _ reply: @escaping Reply)
    {
        guard !store.node.isPrivate else { return reply(.success(.vacant)) }
        if let survey, isRecent(survey.span) { return reply(.success(survey.sighting)) }
        guard !isSurveying else { return reply(.failure(.noLease)) }
        isSurveying = true
        let begunAt = shard.now
        list(store, Survey()) { [self] result in
            isSurveying = false
            if case .success(let sighting) = result { survey = (sighting, begunAt...shard.now) }
            reply(result)
        }
    }

    private func list(_ store: ShardStore, _ survey: Survey, _ reply: @escaping Reply) {
        store.list(PartitionFolder.root, after: survey.position) { [self] page in
            switch page {
            case .failure(let fault): reply(.failure(.store(fault)))
            case .success(let objects) where objects.isEmpty: reply(.success(survey.sighting))
            case .success(let objects):
                var survey = survey
                survey.add(objects.map(\.name)) { folder in
                    guard let tier = shard.image.tier(inFolder: folder.id) else { return .unknownFolder }
                    return tier.topic == nil ? .retired : .live(shard.image.horizon(of: folder.index, in: tier))
                }
                list(store, survey, reply)
            }
        }
    }
}
