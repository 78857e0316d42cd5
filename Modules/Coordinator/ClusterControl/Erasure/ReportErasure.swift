// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// What a broker has done for an order since its last report.
public struct ErasureWork: Hashable, Sendable, Codable {
    /// A replica, the tier of a partition, or the strays of a topic.
    public struct Visit: Hashable, Sendable, Codable {
        public var kind: ErasedPlace.Kind
        /// The index means nothing for strays.
        public var partition: PartitionID
        public var erasedCount: Int64
        public var scannedCount: Int64
        /// The records that could not be decoded; nil if there are none.
        public var unreadCount: Int64?

        public init(_ kind: ErasedPlace.Kind, _ partition: PartitionID, erasedCount: Int64, scannedCount: Int64) {
            (self.kind, self.partition) = (kind, partition)
            (self.erasedCount, self.scannedCount) = (erasedCount, scannedCount)
        }
    }

    public var broker: NodeID
    public var round: Int32
    public var visits: [Visit] = []
    /// Whether the broker has visited its strays and renewed its journals after all else.
    public var isSwept = false
    /// Why the broker cannot go on; nil if it can.
    public var obstacle: String?
    /// What the sweep has found and cannot erase.
    public var gaps: [ErasureGap]?

    public init(by broker: NodeID, round: Int32) { (self.broker, self.round) = (broker, round) }
}

/// Notes a fact about an order, and moves the order on as far as the facts allow. A fact that is sent twice counts
/// once, and one that comes too late is ignored.
public struct ReportErasure: ControllerCommand {
    public static var name: String { "ReportErasure" }

    /// The metadata keeps this many certified orders. `__erasures` has all.
    public static let certifiedCountMax = 250

    public enum Fact: Hashable, Sendable, Codable {
        case worked(ErasureWork)
        /// The places and limits are those of the other cluster, and of the clusters behind it.
        case confirmed(
            ErasureProgress.Confirmation, places: [ErasedPlace], limits: [String], evidence: ErasureEvidence? = nil)
        /// A broker is about to remove records of these subjects. `isDecoded` is whether raw bytes would not have
        /// matched.
        case found(SubjectSet, in: TopicID, isDecoded: Bool)
        /// A broker is about to remove records of these keys from one partition of a compacted topic.
        case foundKeys([ErasedKey], in: TopicID)
        /// After the last round, a broker has searched the object store for old versions and unknown folders.
        case searchedStore(deletedVersionCount: Int64, gaps: [ErasureGap])
        /// Something that the order waited for is gone: a broker, a replica, a mirror or a retired tier.
        case clusterChanged
        /// `__erasures` and the audit log have the certificate.
        case recorded(certificate: String)
    }

    public var id: String
    public var fact: Fact

    public init(_ id: String, _ fact: Fact) { (self.id, self.fact) = (id, fact) }

    public typealias Outcome = Done

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        guard let before = state.image.erasure(id) else { return Decision(Done()) }
        var erasure = before
        switch fact {
        case .worked(let work): erasure.note(work)
        case .confirmed(let confirmation, let places, let limits, let evidence):
            erasure.note(confirmation, places, limits, evidence)
        case .found(let subjects, let topic, let isDecoded): erasure.note(subjects, in: topic, isDecoded: isDecoded)
        case .foundKeys(let keys, let topic): erasure.note(keys, in: topic)
        case .searchedStore(let count, let gaps):
            guard erasure.awaitsStoreSearch(in: state.image) else { break }
            erasure.progress.deletedVersionCount = count
            erasure.progress.gaps += gaps
        case .clusterChanged: break
        case .recorded(let certificate):
            guard erasure.progress.stage == .recording else { break }
            (erasure.progress.stage, erasure.progress.certificate) = (.certified, certificate)
            erasure.progress.hasDecoded = erasure.decodes
            erasure.order.forgetSubjects()
        }
        erasure.advance(in: state.image, at: state.time)
        guard erasure.progress != before.progress || erasure.order != before.order else { return Decision(Done()) }
        var records: [ErasureRecord] = [.progressSet(id: id, erasure.progress)]
        if erasure.order != before.order { records.append(.orderSet(erasure.order)) }
        if erasure.progress.stage == .certified {
            let certified = state.image.erasures().filter { $0.progress.stage == .certified }
            records += certified.dropLast(Self.certifiedCountMax - 1).map { .orderRemoved(id: $0.order.id) }
        }
        return Decision(Done(), records: records.map(MetadataRecord.erasure))
    }
}

extension Erasure {
    fileprivate mutating func note(_ work: ErasureWork) {
        guard progress.stage == .running, work.round == progress.round else { return }
        var account = progress.account(of: work.broker)
        var hasVisited = false
        for visit in work.visits {
            let isNew =
                switch visit.kind {
                case .replicas: account.replicas.insert(visit.partition).inserted
                case .tier: account.tiers.insert(visit.partition).inserted
                case .strays, .journal: !account.isSwept
                }
            guard isNew, let scope = order.scopes.first(where: { $0.id == visit.partition.topic }) else { continue }
            var place = ErasedPlace(visit.kind, of: scope.name, on: visit.kind == .tier ? .none : work.broker)
            (place.erasedCount, place.scannedCount) = (visit.erasedCount, visit.scannedCount)
            place.unreadCount = visit.unreadCount
            progress.add(place)
            progress.hasFound = progress.hasFound || visit.erasedCount > 0
            hasVisited = true
        }
        // Every broker reports the same gaps in every round.
        let known = Set(progress.gaps.map(\.name))
        progress.gaps += (work.gaps ?? []).filter { !known.contains($0.name) }
        if work.isSwept { progress.add(ErasedPlace(.journal, of: "", on: work.broker)) }
        // The journal may have taken records of a replica that the broker got after its sweep.
        account.isSwept = work.isSwept || account.isSwept && !hasVisited
        account.obstacle = work.obstacle
        progress.accounts = (progress.accounts.filter { $0.broker != work.broker } + [account])
            .sorted { $0.broker < $1.broker }
    }

    fileprivate mutating func note(_ subjects: SubjectSet, in topic: TopicID, isDecoded: Bool) {
        guard progress.stage == .running, decodes, let scope = order.scopes.first(where: { $0.id == topic }) else {
            return
        }
        progress.add(ErasureFinding(subjects, in: scope.name), among: order.subjectCount)
        progress.hasDecodedMatch = progress.hasDecodedMatch || isDecoded
    }

    fileprivate mutating func note(_ keys: [ErasedKey], in topic: TopicID) {
        guard progress.stage == .running, let place = order.scopes.firstIndex(where: { $0.id == topic }) else { return }
        let known = order.scopes[place].erasedKeys
        order.scopes[place].add(keys, room: ErasedKey.countMax - order.erasedKeyCount)
        // The places that this round has visited may have earlier records of the keys.
        if order.scopes[place].erasedKeys != known { progress.hasFound = true }
    }

    fileprivate mutating func note(
        _ confirmation: ErasureProgress.Confirmation, _ places: [ErasedPlace], _ limits: [String],
        _ evidence: ErasureEvidence?
    ) {
        guard progress.stage == .running || progress.stage == .awaitingMirrors,
            !progress.confirmations.contains(where: {
                ($0.cluster, $0.link) == (confirmation.cluster, confirmation.link)
            })
        else { return }
        progress.confirmations.append(confirmation)
        for place in places { progress.add(place) }
        for finding in evidence?.findings ?? [] where decodes { progress.add(finding, among: order.subjectCount) }
        progress.gaps += evidence?.gaps ?? []
        progress.limits += limits.filter { !Self.usualLimits.contains($0) }
            .map { confirmation.isLakeSearch ? $0 : "In cluster \(confirmation.cluster): \($0)" }
    }

    /// Whether `ReportErasure` would move the order on without a new fact.
    package func canAdvance(in image: MetadataImage) -> Bool {
        var next = self
        next.advance(in: image, at: .none)
        return (next.progress.stage, next.progress.round) != (progress.stage, progress.round)
    }

    fileprivate mutating func advance(in image: MetadataImage, at time: Timestamp) {
        if progress.stage == .running, debts(in: image).isEmpty {
            guard progress.round > 1, !progress.hasFound else { return progress.beginRound() }
            guard !awaitsRemovals(in: image), !awaitsStoreSearch(in: image) else { return }
            (progress.stage, progress.accounts) = (.awaitingMirrors, [])
        }
        if progress.stage == .awaitingMirrors, awaitedCopies(in: image).isEmpty, !awaitsLakeSearch(in: image) {
            progress.limits = limits(in: image)
            (progress.gaps, progress.isJudged) = (gaps(in: image), true)
            (progress.stage, progress.finishedAt) = (.recording, max(time, order.orderedAt))
        }
    }
}

extension ErasureProgress {
    fileprivate mutating func add(_ place: ErasedPlace) {
        guard let known = places.firstIndex(where: place.isSamePlace) else {
            return places.insert(place, at: places.firstIndex { place < $0 } ?? places.count)
        }
        // Other clusters report their counts, and can confirm an order any number of times.
        places[known].erasedCount.addClamping(place.erasedCount)
        places[known].scannedCount.addClamping(place.scannedCount)
        guard var unreadCount = place.unreadCount else { return }
        unreadCount.addClamping(places[known].unreadCount ?? 0)
        places[known].unreadCount = unreadCount
    }

    fileprivate mutating func add(_ finding: ErasureFinding, among subjectCount: Int) {
        var subjects = SubjectSet(finding.subjects.indexes.filter { $0 < subjectCount })
        guard !subjects.isEmpty else { return }
        subjects.formUnion(found(in: finding.topic, of: finding.cluster))
        findings.removeAll { ($0.cluster, $0.topic) == (finding.cluster, finding.topic) }
        findings.append(ErasureFinding(subjects, in: finding.topic, of: finding.cluster))
        findings.sort { ($0.cluster, $0.topic) < ($1.cluster, $1.topic) }
    }

    fileprivate mutating func beginRound() {
        (round, hasFound, accounts) = (round + 1, false, [])
        for number in places.indices where places[number].cluster.isEmpty {
            (places[number].scannedCount, places[number].unreadCount) = (0, nil)
        }
    }
}
