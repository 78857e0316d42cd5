// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import StorageEngine

/// Fetches the partitions that one broker of a source serves, with one request in flight.
///
/// The next request leaves when the records of the last are staged, so the network and the disks work at the same time.
final class FetchLane {
    /// One answer for each round trip: at 80 ms, this allows 200 MiB/s from each broker to each shard.
    private static let fetchByteCountMax: Int32 = 16 << 20
    /// The lane rests while more than this waits for the mirrors' replicas.
    private static let uncommittedByteCountMax = 32 << 20
    /// The pause while no partition can take records.
    private static let idleMilliseconds: Int64 = 100
    /// The topics in one request for settings.
    private static let settingsTopicCountMax = 500
    /// Later versions name topics by id, which a mirror of a source without ids cannot do.
    private static let versionByName: Int16 = 12
    private static let versionByID = Link.keyCopyingFetchVersion
    /// The timestamp with which ListOffsets asks for the log start.
    private static let earliest: Int64 = -2

    typealias Asked = (leader: MirrorLeader, offset: Offset)

    private struct Key: Hashable {
        let topic: FetchTopic
        let index: Int32
    }

    private unowned let shard: BrokerShard
    /// Nil once the lane has stopped.
    private weak var fetcher: LinkFetcher?
    private let connection: any SourceConnection
    let address: String
    private var members: [PartitionID: MirrorLeader] = [:]
    /// The members in the order of the next request; nil after they have changed.
    private var order: [MirrorLeader]?
    /// The members that have joined since the last request. Its answer is not for them, even if they were in it.
    private var newcomers: Set<PartitionID> = []
    private var session = SourceSession()
    private var isBusy = false
    private var timer: TimerID?
    private var uncommittedByteCount = 0
    private let keyBudget = KeyCheck.Budget()
    private let keyWait: EncryptionKeyWait

    init(
        to address: String, of link: Link, through source: any MirrorSource, for fetcher: LinkFetcher,
        on shard: BrokerShard
    ) {
        (self.address, self.fetcher, self.shard) = (address, fetcher, shard)
        connection = source.connection(to: address, of: link)
        keyWait = EncryptionKeyWait(through: source, on: shard)
    }

    var isEmpty: Bool { members.isEmpty }

    func add(_ leader: MirrorLeader) {
        (members[leader.partition.id], order) = (leader, nil)
        newcomers.insert(leader.partition.id)
        keyWait.forget(leader)
        fetch(afterMilliseconds: 0)
    }

    func remove(_ leader: MirrorLeader) {
        (members[leader.partition.id], order) = (nil, nil)
        keyWait.forget(leader)
    }

    func stop() {
        members.values.forEach(keyWait.forget)
        (fetcher, members, order) = (nil, [:], nil)
        if let timer = timer.take() { shard.cancel(timer) }
        connection.close()
    }

    /// - Parameter routed: The leaders whose records come from this lane's broker.
    func checkInvariants(routed: [MirrorLeader]) {
        precondition(members.count == routed.count, "\(address) serves \(members.count) of \(routed.count) partitions")
        for leader in routed {
            precondition(
                members[leader.partition.id] === leader, "\(address) does not serve \(leader.partition.folder)")
        }
        let willFetch = isBusy || timer != nil || uncommittedByteCount >= Self.uncommittedByteCountMax
        precondition(willFetch || members.isEmpty, "nothing will fetch \(members.count) partitions from \(address)")
    }

    private func isMember(_ leader: MirrorLeader) -> Bool {
        members[leader.partition.id] === leader && !newcomers.contains(leader.partition.id)
    }

    private func fetch(afterMilliseconds milliseconds: Int64) {
        guard !isBusy, !members.isEmpty else { return }
        if let timer { shard.cancel(timer) }
        timer = shard.schedule(afterMilliseconds: milliseconds) { [self] in
            timer = nil
            fetch()
        }
    }

    private func fetch() {
        guard !isBusy, uncommittedByteCount < Self.uncommittedByteCountMax else { return }
        let all = order ?? members.values.sorted { $0.partition.id < $1.partition.id }
        self.order = all
        let order = all.filter { !keyWait.holds($0) }
        newcomers = []
        if case let unmatched = order.filter({ $0.replica != nil && !$0.matcher.isMatched }), !unmatched.isEmpty {
            for leader in unmatched { fetcher?.leaveReplica(of: leader) }
            return fetch(afterMilliseconds: 0)
        }
        let wake = { [self] in fetch(afterMilliseconds: 0) }
        let asked = order.compactMap { leader in
            leader.fetchOffset(within: keyBudget, wake: wake).map { (leader: leader, offset: $0) }
        }
        if case let waiting = order.filter(\.needsTerms), !waiting.isEmpty { return askForTerms(of: waiting) }
        if case let waiting = order.filter({ $0.matcher.epochInQuestion != nil }), !waiting.isEmpty {
            return askForEpochEnds(of: waiting)
        }
        guard !asked.isEmpty else { return timer == nil ? fetch(afterMilliseconds: Self.idleMilliseconds) : () }
        isBusy = true
        var request = Self.request(for: asked, byteCountMax: Self.fetchByteCountMax, on: shard)
        request.copiedKeyNeeds = keyWait.copiedKeyNeeds(for: asked[0].leader)
        // The rack holds for the whole request.
        if let rack = shard.node.rack, asked.allSatisfy({ $0.leader.mayReadReplica(at: $0.offset) }) {
            request.rackID = rack
        }
        session.shorten(&request)
        // The others must not wait long for their turn.
        if asked.count < all.count { request.maxWaitMs = Int32(Self.idleMilliseconds) }
        connection.fetch(request, versionMax: Self.versionMax(for: asked)) { [self] result in
            switch result {
            case .success(let response): take(response, asked)
            case .failure(let fault):
                session.restart()
                fail(asked, MirrorFault(fault))
            }
        }
    }

    static func versionMax(for asked: [Asked]) -> Int16 {
        asked.allSatisfy { $0.leader.mirror.sourceID != .zero } ? versionByID : versionByName
    }

    static func request(for asked: [Asked], byteCountMax: Int32, on shard: BrokerShard) -> FetchRequest {
        var request = FetchRequest()
        (request.maxWaitMs, request.minBytes, request.maxBytes) = (LinkFetcher.waitMilliseconds, 1, byteCountMax)
        // A Myelin source looks up what this cluster has announced of its mirrors. Kafka's brokers ignore the field.
        request.clusterID = shard.node.clusterID
        for (leader, offset) in asked {
            if request.topics.last?.topic != leader.mirror.sourceTopic {
                var topic = FetchRequest.FetchTopic()
                (topic.topic, topic.topicID) = (leader.mirror.sourceTopic, leader.mirror.sourceID)
                request.topics.append(topic)
            }
            var partition = FetchRequest.FetchPartition()
            (partition.partition, partition.fetchOffset) = (leader.partition.id.index.rawValue, offset.rawValue)
            partition.currentLeaderEpoch = leader.route?.leaderEpoch ?? -1
            partition.partitionMaxBytes = byteCountMax
            request.topics[request.topics.count - 1].partitions.append(partition)
        }
        return request
    }

    /// Takes the place of a fetch, so that no leader's view of the source changes before the answer.
    private func askForTerms(of waiting: [MirrorLeader]) {
        isBusy = true
        let topics = Array(Set(waiting.map(\.mirror.sourceTopic)).sorted().prefix(Self.settingsTopicCountMax))
        connection.settings(CleanupTerms.settingNames, of: topics) { [self] result in
            switch result {
            case .failure(let fault): fail(waiting, MirrorFault(fault))
            case .success(let settings):
                let asked = Set(topics)
                for leader in waiting where isMember(leader) && asked.contains(leader.mirror.sourceTopic) {
                    leader.take(CleanupTerms { settings[leader.mirror.sourceTopic]?[$0] })
                }
                isBusy = false
                fetch()
            }
        }
    }

    /// Takes the place of a fetch too.
    private func askForEpochEnds(of waiting: [MirrorLeader]) {
        isBusy = true
        var request = OffsetForLeaderEpochRequest()
        request.replicaID = -1
        for (name, group) in Dictionary(grouping: waiting, by: \.mirror.sourceTopic).sorted(by: { $0.key < $1.key }) {
            var topic = OffsetForLeaderEpochRequest.OffsetForLeaderTopic()
            topic.topic = name
            topic.partitions = group.map { leader in
                var partition = OffsetForLeaderEpochRequest.OffsetForLeaderPartition()
                partition.partition = leader.partition.id.index.rawValue
                partition.leaderEpoch = leader.matcher.epochInQuestion?.rawValue ?? -1
                partition.currentLeaderEpoch = leader.route?.leaderEpoch ?? -1
                return partition
            }
            request.topics.append(topic)
        }
        connection.epochEnds(request) { [self] result in
            switch result {
            case .success(let response): take(response, waiting)
            case .failure(.misconfigured): take(OffsetForLeaderEpochResponse(), waiting)
            case .failure(let fault): fail(waiting, MirrorFault(fault))
            }
        }
    }

    private func take(_ response: OffsetForLeaderEpochResponse, _ waiting: [MirrorLeader]) {
        let answers = Dictionary(
            response.topics.flatMap { topic in
                topic.partitions.map { (Key(topic: .name(topic.topic), index: $0.partition), $0) }
            }
        ) { $1 }
        for leader in waiting where isMember(leader) {
            let answer = answers[
                Key(topic: .name(leader.mirror.sourceTopic), index: leader.partition.id.index.rawValue)]
            if let code = answer?.errorCode, code != 0 {
                fetcher?.reroute(leader, because: MirrorFault(code: code, for: leader))
                continue
            }
            leader.matcher.take(
                epochEnd: answer.map { EpochEnd(epoch: LeaderEpoch($0.leaderEpoch), endOffset: Offset($0.endOffset)) })
        }
        isBusy = false
        fetch()
    }

    private func fail(_ asked: [Asked], _ fault: MirrorFault) { fail(asked.map(\.leader), fault) }

    private func fail(_ leaders: [MirrorLeader], _ fault: MirrorFault) {
        for leader in leaders where isMember(leader) { fetcher?.reroute(leader, because: fault) }
        isBusy = false
        fetch(afterMilliseconds: Self.idleMilliseconds)
    }

    private func take(_ response: FetchResponse, _ asked: [Asked]) {
        guard let answers = session.answers(in: response) else { return fail(asked, .answered(response.errorCode)) }
        precondition(answers.count == asked.count, "\(answers.count) answers belong to \(asked.count) partitions")
        var outOfRange: [Asked] = []
        var lastServed: MirrorLeader?
        var held: [EncryptionKeyWait.Answer] = []
        let isFull = answers.reduce(0) { $0 + ($1?.records.byteCount ?? 0) } > Self.fetchByteCountMax / 2
        for case ((let leader, let offset), let data?) in zip(asked, answers) where isMember(leader) {
            let isRedirect = data.errorCode == 0 && data.preferredReadReplica >= 0
            // The session would repeat the redirect for a partition that comes back.
            if isRedirect { session.restart() }
            // A follower that has records and room for them, but sends none, cannot read them.
            leader.replica?.offeredEnd = isFull || data.records.byteCount > 0 ? Offset(data.highWatermark) : offset
            // A leader names a follower before it checks the offset.
            let isBelowStart = isRedirect && offset < Offset(data.logStartOffset)
            if leader.replica != nil, data.errorCode != 0 || isRedirect {
                fetcher?.leaveReplica(of: leader)
            } else if data.errorCode == ErrorCode.offsetOutOfRange.rawValue || isBelowStart {
                outOfRange.append((leader, offset))
            } else if keyWait.isNeeded(for: data, of: leader) {
                held.append(.init(leader: leader, offset: offset, data: data))
                lastServed = leader
            } else if take(data, for: leader, at: offset) {
                lastServed = leader
            }
        }
        let isThrottled = response.throttleTimeMs > 0
        keyWait.hold(held.filter { isMember($0.leader) }) { [self] answers in
            for answer in answers where members[answer.leader.partition.id] === answer.leader {
                _ = take(answer.data, for: answer.leader, at: answer.offset)
            }
            if !isThrottled { fetch(afterMilliseconds: 0) }
        }
        // A full answer has left the later partitions out, so they come first in a fetch without a session.
        if let place = order?.firstIndex(where: { $0 === lastServed }), let old = order, place + 1 < old.count {
            order = Array(old[(place + 1)...] + old[...place])
        }
        guard outOfRange.isEmpty else { return askForStarts(of: outOfRange) }
        isBusy = false
        guard !isThrottled else { return fetch(afterMilliseconds: Int64(response.throttleTimeMs)) }
        fetch()
    }

    /// - Returns: Whether the answer had records.
    private func take(_ data: FetchResponse.PartitionData, for leader: MirrorLeader, at offset: Offset) -> Bool {
        guard data.errorCode == 0 else {
            fetcher?.reroute(leader, because: MirrorFault(code: data.errorCode, for: leader))
            return false
        }
        let bytes = if case .inline(let bytes) = data.records { bytes } else { SharedBytes.empty }
        uncommittedByteCount += bytes.count
        // Before version 5, a fetch does not tell the start. A follower has a start of its own.
        if data.logStartOffset >= 0, leader.replica == nil { leader.reportedSourceStart = Offset(data.logStartOffset) }
        let fault = leader.take(bytes, fetchedAt: offset, sourceEnd: Offset(data.highWatermark)) { [self] in
            let wasFull = uncommittedByteCount >= Self.uncommittedByteCountMax
            uncommittedByteCount -= bytes.count
            precondition(uncommittedByteCount >= 0, "\(uncommittedByteCount) bytes from \(address) wait for replicas")
            if wasFull { fetch(afterMilliseconds: 0) }
        }
        if let fault {
            fetcher?.reroute(leader, because: fault)
        } else if data.preferredReadReplica >= 0, leader.mayReadReplica(at: offset) {
            fetcher?.redirect(leader, to: NodeID(data.preferredReadReplica), sourceEnd: Offset(data.highWatermark))
        }
        return !bytes.isEmpty
    }

    /// Kafka's refusal does not say on which side of its log an offset lies.
    private func askForStarts(of asked: [Asked]) {
        var request = ListOffsetsRequest()
        request.replicaID = -1
        for (name, group) in Dictionary(grouping: asked, by: \.leader.mirror.sourceTopic).sorted(by: { $0.key < $1.key }
        ) {
            var topic = ListOffsetsRequest.ListOffsetsTopic()
            topic.name = name
            topic.partitions = group.map { leader, _ in
                var partition = ListOffsetsRequest.ListOffsetsPartition()
                (partition.partitionIndex, partition.timestamp) = (leader.partition.id.index.rawValue, Self.earliest)
                partition.currentLeaderEpoch = leader.route?.leaderEpoch ?? -1
                return partition
            }
            request.topics.append(topic)
        }
        connection.listOffsets(request) { [self] result in
            switch result {
            case .success(let response): take(response, asked)
            case .failure(let fault): fail(asked, MirrorFault(fault))
            }
        }
    }

    private func take(_ response: ListOffsetsResponse, _ asked: [Asked]) {
        let answers = Dictionary(
            response.topics.flatMap { topic in
                topic.partitions.map { (Key(topic: .name(topic.name), index: $0.partitionIndex), $0) }
            }
        ) { $1 }
        for (leader, offset) in asked where isMember(leader) {
            let key = Key(topic: .name(leader.mirror.sourceTopic), index: leader.partition.id.index.rawValue)
            guard let answer = answers[key], answer.errorCode == 0 else {
                fetcher?.reroute(leader, because: MirrorFault(code: answers[key]?.errorCode ?? -1, for: leader))
                continue
            }
            if let fault = leader.noteSourceStart(Offset(answer.offset), refused: offset) {
                fetcher?.reroute(leader, because: fault)
            }
        }
        isBusy = false
        fetch()
    }
}

extension MirrorFault {
    /// Nil for the codes that a look-up mends or explains.
    fileprivate init?(code: Int16, for leader: MirrorLeader) {
        switch ErrorCode(rawValue: code) {
        case .notLeaderOrFollower, .fencedLeaderEpoch, .unknownLeaderEpoch, .offsetNotAvailable, .unknownTopicID,
            .unknownTopicOrPartition, .inconsistentTopicID, .leaderNotAvailable:
            return nil
        case .topicAuthorizationFailed: self = .forbidden(leader)
        case .policyViolation:
            self.init(
                .forbidden, "the myelin.residency of '\(leader.mirror.sourceTopic)' excludes this cluster's region")
        case .invalidConfig:
            self.init(
                .unprotected,
                "the source sends no records of '\(leader.mirror.sourceTopic)' until the mirror has its protection")
        case .resourceNotFound:
            self.init(
                .schemaPending,
                "the source sends no records of '\(leader.mirror.sourceTopic)' until the link has copied the schemas "
                    + "that may encrypt them")
        case .corruptMessage: self.init(.unreadable, "the source's records are damaged")
        default: self = .answered(code)
        }
    }

    fileprivate static func answered(_ code: Int16) -> MirrorFault {
        MirrorFault(
            .unreachable, "the source answers a fetch with \(ErrorCode(rawValue: code)?.name ?? "error \(code)")")
    }
}
