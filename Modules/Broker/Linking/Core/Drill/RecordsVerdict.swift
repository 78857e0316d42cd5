// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import Metadata
package import Primitives
internal import Settings

/// What a drill concludes about the records of a link's mirrors. A value adds up the batches that were compared.
package struct RecordsVerdict {
    static let copyingAgain = "Delete the mirror, and the link copies the topic again."
    /// The most batches that one drill reads from the source, besides those of unverified partitions.
    static let sampleCountMax = 300

    private var equalCount = 0
    private var reported: Set<TopicPartition> = []
    /// The partitions of which the drill or their leader has found a batch equal.
    private var shown: Set<TopicPartition>
    private var incomparable: Set<TopicPartition> = []

    package init(trusting progress: [Admin.MirrorPartition] = []) {
        shown = Set(progress.filter(\.isVerified).map { TopicPartition(topic: $0.topic, partition: $0.partition) })
    }

    /// - Returns: False if the batch could not be read.
    package mutating func add(
        _ result: Result<BatchSample.Verdict, any Error>, at place: TopicPartition, in round: inout LinkRound
    ) -> Bool {
        switch result {
        case .success(.equal):
            equalCount += 1
            shown.insert(place)
        case .success(.noRecords): break
        case .success(.incomparable): incomparable.insert(place)
        case .success(.different(let offset)):
            guard reported.insert(place).inserted else { break }
            round.lacks(
                "records:\(place.topic)", "\(place) has other records at offset \(offset) than the source",
                remedy: Self.copyingAgain)
        case .failure(let error):
            round.fails(
                "records:\(place.topic)", "\(place) cannot be compared: \(Admin.LinkFinding(error, of: "").problem)")
            return false
        }
        return true
    }

    package func conclude(sampleCount: Int, in round: inout LinkRound) {
        for place in incomparable.subtracting(shown).subtracting(reported).sorted() {
            round.fails("records:\(place.topic)", "\(place) has records, and none of them could be compared")
        }
        guard sampleCount > 0 else { return }
        round.notes("", "\(equalCount) of \(sampleCount) sampled batches could be compared and are equal")
    }

    static func checkLink(in round: inout LinkRound) {
        if round.link.state == .paused {
            round.lacks(
                "", "the link is paused, so the standby falls behind",
                remedy: "Run 'myelin link resume \(round.link.name)'.")
        }
        if round.mirrors.isEmpty { round.lacks("", "the link has no mirror") }
        for part in Link.Part.usual where !round.link.parts.contains(part) {
            round.notes("", "the link leaves out \(part.rawValue), so the drill does not vouch for them")
        }
    }

    static func checkReplicas(in image: MetadataImage, _ round: inout LinkRound) {
        for topic in round.mirrors.compactMap({ image.topic($0.topic.id) }) {
            let configured = image.inSyncReplicasMin(of: topic.name)
            let weak = topic.partitions.enumerated().filter {
                $1.leader == .none || $1.inSyncReplicas.count < $1.inSyncMin(configured: configured)
            }
            guard let (index, partition) = weak.first else { continue }
            let flaw = partition.leader == .none ? "has no leader" : "has too few in-sync replicas to take writes"
            let others = weak.count > 1 ? " (and \(weak.count - 1) more of its partitions)" : ""
            round.lacks(
                "topic:\(topic.name)", "\(topic.name)-\(index) \(flaw)\(others)", remedy: "'myelin doctor' tells why.")
        }
    }

    /// A mirror that has stopped while its topic was quiet is at the source's end all the same.
    static func check(_ progress: [Admin.MirrorPartition], in round: inout LinkRound) {
        var reported: Set<String> = []
        for row in progress {
            guard let trouble = row.trouble, reported.insert(row.topic).inserted else { continue }
            round.lacks(
                "records:\(row.topic)", "\(row.topic)-\(row.partition) does not copy: \(trouble.message)",
                remedy: trouble.remedy)
        }
        MirrorGaps.check(round.mirrors.map(\.topic), progress, in: &round)
    }

    /// A last stable offset only rises, so the mirror's lies between two that the source has had before and after it.
    static func checkTransactions(
        of pairs: [PartitionPair], between before: [TopicPartition: Offset], and after: [TopicPartition: Offset],
        in round: inout LinkRound
    ) {
        var reported: Set<String> = []
        for pair in pairs {
            let (own, resource) = (max(pair.own.lastStableOffset, pair.commonStart), "records:\(pair.mirror.topic)")
            guard let low = before[pair.source], let high = after[pair.source] else {
                round.fails(resource, "the source names no last stable offset of \(pair.source)")
                continue
            }
            // A mirror knows nothing of a transaction that was open before its start.
            guard own < low || own > high && high > pair.commonStart, reported.insert(resource).inserted else {
                continue
            }
            round.lacks(
                resource,
                "committed reads of \(pair.mirror) end at offset \(pair.own.lastStableOffset), and at the source at "
                    + "\(high), so the two disagree about a transaction", remedy: copyingAgain)
        }
    }

    /// The last batch of each partition, then one at random, then the first, as far as the bound allows. Among too many
    /// partitions each drill picks others, and all whose leaders have compared nothing themselves.
    func samples(
        of pairs: [PartitionPair], by link: Link, _ configs: EffectiveConfigs, countMax: Int,
        using numbers: inout some RandomNumberGenerator
    ) -> [BatchSample] {
        var partitions = pairs.filter { $0.commonStart < $0.end }.map { pair in
            func setting(_ name: String) -> String { configs.topicEntry(name, of: pair.mirror.topic)?.value ?? "" }
            // Without the source's settings, nothing says that it does not compact.
            let isThinned =
                setting("cleanup.policy").split(separator: ",").contains("compact")
                || !setting("myelin.erasure.subject").isEmpty || !link.parts.contains(.settings)
            let (start, last) = (pair.commonStart, pair.end - 1)
            let any = start + Int64(numbers.next(upperBound: UInt64(pair.end.distance(from: start))))
            return ([last] + Set([any, start]).subtracting([last]).sorted(by: >)).map {
                BatchSample(pair: pair, offset: $0, isThinned: isThinned)
            }
        }
        partitions.shuffle(using: &numbers)
        let ranked = (0..<3).flatMap { rank in partitions.compactMap { $0.dropFirst(rank).first } }
        return ranked.enumerated().filter { $0 < countMax || !shown.contains($1.pair.mirror) }.map(\.element)
    }
}
