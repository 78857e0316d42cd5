// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import RecordBatch

/// The part of a drill about records: each mirror could take writes, begins and ends where its source does, has the
/// same transactions open, and has its batches.
struct RecordsCheck: Sendable {
    static let name = "records"
    /// The batches that are read at a time.
    static let concurrentCount = 16
    /// How many batches without records a search passes.
    private static let emptyBatchCountMax = 8
    /// How long a trim, or a group's commit, that the source has just had may take to arrive.
    static let followingMilliseconds: Int64 = 3_000
    private static let pollMilliseconds: Int64 = 100

    private let host: LinkHost
    private let source: any SourceCluster
    private let topics: [FollowedTopic]
    /// How long to wait for what follows the link by itself.
    private let patienceMilliseconds: Int64
    private let isRepeat: Bool

    /// - Parameters:
    ///   - milliseconds: How long the mirrors may take to reach the source's ends.
    ///   - isRepeat: Whether a run has just covered every partition. This one then reads no batch at the source.
    static func run(
        _ round: inout LinkRound, on host: LinkHost, milliseconds: Int64, sampleCountMax: Int, isRepeat: Bool = false
    ) async throws {
        let milliseconds = round.link.state == .active ? milliseconds : 0
        let topics = round.followed(among: try await host.sourceTopics(of: round))
        try await RecordsCheck(
            host: host, source: try host.source(of: round.link), topics: topics,
            patienceMilliseconds: min(milliseconds, followingMilliseconds), isRepeat: isRepeat
        ).run(&round, milliseconds: milliseconds, sampleCountMax: sampleCountMax)
    }

    private func run(_ round: inout LinkRound, milliseconds: Int64, sampleCountMax: Int) async throws {
        let places = topics.flatMap(\.source.partitions)
        round.checkedCount = places.count
        let stableBefore = try await source.stableOffsets(of: places)
        var ends = try await MirrorEnds(of: topics, at: source)
        let goal = ends.open
        RecordsVerdict.checkLink(in: &round)
        _ = try await ends.wait(for: .highWatermark, milliseconds: milliseconds, on: host)
        for (topic, problem) in ends.obstacles { round.lags("records:\(topic)", problem) }
        let starts = try await source.offsets(of: places, .earliest)
        let pairs = try await pairs(from: starts, reaching: goal.filter { ends.open[$0.key] == nil }, in: &round)
        async let stableAfter = source.stableOffsets(of: places)

        let metadata = await host.cluster.metadata()
        let progress = await host.mirrors.progress(of: topics.map(\.mirror.name))
        round.image = metadata.image
        RecordsVerdict.checkReplicas(in: metadata.image, &round)
        RecordsVerdict.check(progress, in: &round)
        try await checkGroups(in: &round)
        try await checkStarts(of: pairs, metadata.configs, in: &round)
        if sampleCountMax > 0 {
            await checkSamples(of: pairs, progress, metadata.configs, countMax: sampleCountMax, in: &round)
        }
        RecordsVerdict.checkTransactions(of: pairs, between: stableBefore, and: try await stableAfter, in: &round)
    }

    private func checkSamples(
        of pairs: [PartitionPair], _ progress: [Admin.MirrorPartition], _ configs: EffectiveConfigs, countMax: Int,
        in round: inout LinkRound
    ) async {
        var numbers = host.runtime.randomNumbers()
        var verdict = RecordsVerdict(trusting: progress)
        let samples = verdict.samples(of: pairs, by: round.link, configs, countMax: countMax, using: &numbers)
        for batch in samples.batches(of: Self.concurrentCount) {
            // Each further batch could wait as long for a source that has gone away.
            for (sample, result) in zip(batch, await Self.each(batch, compare))
            where !verdict.add(result, at: sample.pair.mirror, in: &round) { return }
        }
        verdict.conclude(sampleCount: samples.count, in: &round)
    }

    /// The partitions whose mirrors have reached these ends, once they have had time to follow the starts.
    private func pairs(
        from starts: [TopicPartition: Offset], reaching ends: [TopicPartition: Offset], in round: inout LinkRound
    ) async throws -> [PartitionPair] {
        let reached = topics.flatMap { topic in
            topic.source.partitions.map {
                (topic: topic, place: $0, mirror: TopicPartition(topic: topic.mirror.name, partition: $0.partition))
            }
        }.filter { ends[$0.mirror] ?? .zero > .zero }
        let began = host.runtime.now
        while true {
            let (answers, image) = (await host.cluster.ends(of: reached.map(\.mirror)), await host.cluster.image())
            var (pairs, unanswered, isFollowing) = ([PartitionPair](), [TopicPartition](), false)
            for ((topic, place, mirror), answer) in zip(reached, answers) {
                guard case .success(let own) = answer, let start = starts[place], let end = ends[mirror],
                    let leader = topic.source.leaders[place.partition]
                else {
                    unanswered.append(mirror)
                    continue
                }
                pairs.append(
                    PartitionPair(source: place, sourceLeader: leader, start: start, end: end, mirror: mirror, own: own)
                )
                let kept = image.continuity(of: PartitionID(topic: topic.mirror.id, index: place.partition)).historyEnd
                if own.logStartOffset < start, own.logStartOffset >= kept ?? .zero { isFollowing = true }
            }
            if isFollowing || !unanswered.isEmpty, try await mayWait(since: began) { continue }
            for mirror in unanswered { round.fails("records:\(mirror.topic)", "\(mirror) has no leader on one side") }
            return pairs
        }
    }

    /// Pauses, unless the time is up.
    private func mayWait(since start: Instant) async throws -> Bool {
        guard host.runtime.now.milliseconds(since: start) < patienceMilliseconds else { return false }
        try await host.runtime.sleep(milliseconds: Self.pollMilliseconds)
        return true
    }

    private func checkGroups(in round: inout LinkRound) async throws {
        let (trimmed, began) = (MirrorGaps.trimmedTopics(in: round), host.runtime.now)
        while !trimmed.isEmpty {
            let needs = MirrorGaps.needs(of: try await host.groups.positions(in: trimmed), in: round.image)
            if !needs.isEmpty, try await mayWait(since: began) { continue }
            for (topic, problem) in needs {
                round.lacks("history:\(topic)", problem, remedy: "Move it on with 'myelin group reset-offsets'.")
            }
            return
        }
    }

    private func checkStarts(of pairs: [PartitionPair], _ configs: EffectiveConfigs, in round: inout LinkRound)
        async throws
    {
        // Only its own retention takes a mirror's start past its source's, so a repeat would find nothing new there.
        let differing = pairs.filter { isRepeat ? $0.own.logStartOffset < $0.start : !$0.starts.offsets.isEmpty }
        let ahead = Set(differing.filter { $0.own.logStartOffset < $0.start }.map(\.source.topic)).sorted()
        let settings = ahead.isEmpty ? [:] : try await source.settings(CleanupTerms.settingNames, of: ahead)
        for batch in differing.batches(of: Self.concurrentCount) {
            for (pair, result) in zip(batch, await Self.each(batch, newestTimestamp)) {
                guard let newest = try result.get() else { continue }
                let values = try? settings[pair.source.topic]?.get()
                let terms =
                    pair.own.logStartOffset > pair.start
                    ? configs.cleanupTerms(of: pair.mirror.topic) : CleanupTerms { values?[$0]?.text }
                pair.starts.judge(newest: newest, by: terms, at: host.runtime.wallClock, in: &round)
            }
        }
    }

    /// Of the records that only one side has, because the other begins later; nil if there are none.
    private func newestTimestamp(of pair: PartitionPair) async throws -> Timestamp? {
        let (offsets, isHere) = (pair.starts.offsets, pair.own.logStartOffset < pair.start)
        for start in [offsets.upperBound - 1, offsets.lowerBound] {
            let found = try await firstRecords(of: pair, from: start, below: offsets.upperBound, isHere: isHere)
            if let found { return found.isEmpty ? Timestamp.none : found.maxTimestamp }
        }
        return nil
    }

    /// Reads a batch in both clusters.
    private func compare(_ sample: BatchSample) async throws -> BatchSample.Verdict {
        let pair = sample.pair
        guard let theirs = try await firstRecords(of: pair, from: sample.offset, below: pair.end, isHere: false) else {
            return .noRecords
        }
        guard let own = try await header(of: pair, at: max(theirs.baseOffset, pair.commonStart), isHere: true) else {
            return .incomparable
        }
        // A mirror leaves out the records of a batch that lie before its start.
        return BatchSample.compare(
            own, with: theirs, isThinned: sample.isThinned || theirs.baseOffset < pair.commonStart)
    }

    /// The header of the first batch with records among some offsets; nil if there is none. If too many empty batches
    /// come first, it is one of those.
    private func firstRecords(of pair: PartitionPair, from start: Offset, below end: Offset, isHere: Bool)
        async throws -> BatchHeader?
    {
        var (offset, passedCount) = (start, 0)
        while offset < end, let header = try await header(of: pair, at: offset, isHere: isHere), header.baseOffset < end
        {
            guard header.isEmpty, passedCount < Self.emptyBatchCountMax else { return header }
            (offset, passedCount) = (header.nextOffset, passedCount + 1)
        }
        return nil
    }

    private func header(of pair: PartitionPair, at offset: Offset, isHere: Bool) async throws -> BatchHeader? {
        guard isHere else { return try await source.batchHeader(of: pair.source, at: offset, from: pair.sourceLeader) }
        let bytes = try await host.mirrors.batchHeader(of: pair.mirror, at: offset)
        return bytes.isEmpty ? nil : try BatchHeader(parsing: bytes)
    }

    /// Runs `work` on all items at once, and returns the results in their order.
    static func each<Item: Sendable, Value: Sendable>(
        _ items: [Item], _ work: @escaping @Sendable (Item) async throws -> Value
    ) async -> [Result<Value, any Error>] {
        await withTaskGroup(of: (place: Int, result: Result<Value, any Error>).self) { group in
            for (place, item) in items.enumerated() {
                group.addTask {
                    do { return (place, .success(try await work(item))) } catch { return (place, .failure(error)) }
                }
            }
            return await group.reduce(into: []) { $0.append($1) }.sorted { $0.place < $1.place }.map(\.result)
        }
    }
}
