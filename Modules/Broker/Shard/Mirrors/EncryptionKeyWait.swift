// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
internal import Primitives

/// Holds fetched records back until this cluster has their encryption keys, while the lane fetches other partitions.
///
/// - SeeAlso: docs/contributing/decisions/0079-key-registry.md
final class EncryptionKeyWait {
    struct Answer {
        let leader: MirrorLeader
        let offset: Offset
        var data: FetchResponse.PartitionData
    }

    /// Beyond this, partitions wait without their records, and fetch them again.
    private static let byteCountMax = 32 << 20
    /// The pause doubles up to its maximum. Only then is a failure reported, because every broker has to read the
    /// schemas after its start.
    private static let pauseMilliseconds: ClosedRange<Int64> = 50...1_000

    private unowned let shard: BrokerShard
    private let source: any MirrorSource
    /// The number of the wait that each partition is in.
    private var waits: [PartitionID: Int] = [:]
    private var waitCount = 0
    private var byteCount = 0

    init(through source: any MirrorSource, on shard: BrokerShard) { (self.source, self.shard) = (source, shard) }

    /// What a fetch tells the source, which withholds the topics that have other encryption rules.
    func copiedKeyNeeds(for leader: MirrorLeader) -> [Int32]? {
        shard.image.link(named: leader.mirror.link).flatMap(source.copiedKeyNeeds)
    }

    func isNeeded(for data: FetchResponse.PartitionData, of leader: MirrorLeader) -> Bool {
        data.errorCode == 0 && data.records.byteCount > 0 && source.needsKeys(for: leader.mirror, in: shard.image)
    }

    func holds(_ leader: MirrorLeader) -> Bool { waits[leader.partition.id] != nil }

    /// Drops the leader's answer.
    func forget(_ leader: MirrorLeader) { waits[leader.partition.id] = nil }

    /// - Parameter release: Called when some partitions wait no more, with the answers that have been kept for them.
    func hold(_ answers: [Answer], then release: @escaping ([Answer]) -> Void) {
        for topic in Set(answers.map(\.leader.mirror.topic)).sorted() {
            let own = answers.filter { $0.leader.mirror.topic == topic }
            waitCount += 1
            for answer in own {
                waits[answer.leader.partition.id] = waitCount
                answer.leader.see(sourceEnd: Offset(answer.data.highWatermark))
            }
            let kept = byteCount < Self.byteCountMax ? own.map(Self.detached) : []
            copyKeys(for: own.map(\.leader), keeping: kept, wait: waitCount, then: release)
        }
    }

    /// The records are a slice of the whole response, which they would keep in memory.
    private static func detached(_ answer: Answer) -> Answer {
        var copy = answer
        if case .inline(let bytes) = answer.data.records { copy.data.records = .inline(SharedBytes(bytes.array)) }
        return copy
    }

    private func copyKeys(
        for leaders: [MirrorLeader], keeping answers: [Answer], wait: Int,
        pause: Int64 = pauseMilliseconds.lowerBound, then release: @escaping ([Answer]) -> Void
    ) {
        let isWaiting = { [self] (leader: MirrorLeader) in waits[leader.partition.id] == wait }
        guard let mirror = leaders.first(where: isWaiting)?.mirror else { return }
        let keptByteCount = answers.reduce(0) { $0 + $1.data.records.byteCount }
        byteCount += keptByteCount
        source.copyKeys(for: mirror, in: shard.image) { [self] problem in
            byteCount -= keptByteCount
            // A lane that has stopped may have outlived its shard.
            guard case let waiting = leaders.filter(isWaiting), !waiting.isEmpty else { return }
            guard let problem else {
                let kept = answers.filter { isWaiting($0.leader) }
                waiting.forEach(forget)
                return release(kept)
            }
            let pauseMax = Self.pauseMilliseconds.upperBound
            for leader in waiting where pause == pauseMax { leader.note(MirrorFault(.keysMissing, problem)) }
            shard.schedule(afterMilliseconds: pause) { [self] in
                copyKeys(for: waiting, keeping: [], wait: wait, pause: min(2 * pause, pauseMax), then: release)
            }
        }
    }
}

/// Tells a short wait for an encrypting schema, which a promotion sits out, from one that needs an operator.
struct SchemaPatience {
    private static let millisecondsMax: Int64 = 30_000

    private var since: Instant?

    mutating func escalating(_ fault: MirrorFault?, at now: Instant) -> MirrorFault? {
        since = fault?.cause == .schemaPending ? since ?? now : nil
        guard let fault, let since, now.milliseconds(since: since) > Self.millisecondsMax else { return fault }
        return MirrorFault(.keysMissing, fault.detail)
    }
}
