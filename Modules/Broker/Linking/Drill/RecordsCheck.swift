// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import RecordBatch

/// The part of a drill about records: each mirror could take writes, reaches the source's end, and has its batches.
enum RecordsCheck {
    static let name = "records"
    /// The batches that are read at a time.
    private static let concurrentCount = 8
    /// The most topics whose missing records one drill looks at.
    private static let lateTopicCountMax = 100

    /// - Parameter milliseconds: How long the mirrors may take to reach the source's ends.
    static func run(_ round: inout LinkRound, on host: LinkHost, milliseconds: Int64) async throws {
        let source = try host.source(of: round.link)
        let topics = round.followed(among: try await host.sourceTopics(of: round))
        round.checkedCount = topics.reduce(0) { $0 + Int($1.source.partitionCount) }
        var ends = try await MirrorEnds(of: topics, at: source)
        let goal = ends.open
        RecordsVerdict.checkLink(in: &round)
        _ = try await ends.wait(
            for: .highWatermark, milliseconds: round.link.state == .active ? milliseconds : 0, on: host)
        for (topic, problem) in ends.obstacles { round.lags("topic:\(topic)", problem) }
        let metadata = await host.cluster.metadata()
        RecordsVerdict.checkReplicas(in: metadata.image, metadata.configs, &round)
        RecordsVerdict.check(await host.mirrors.progress(of: topics.map(\.mirror.name)), in: &round)
        let starts = try await source.offsets(of: topics.flatMap(\.source.partitions), .earliest)
        try await checkStarts(of: topics, against: starts, at: source, in: &round, on: host)
        var numbers = host.runtime.randomNumbers()
        let samples = RecordsVerdict.samples(
            of: topics, from: starts, below: goal.filter { ends.open[$0.key] == nil }, by: round.link,
            await host.cluster.metadata().configs, using: &numbers)
        await take(samples, from: source, in: &round, on: host)
    }

    private static func take(
        _ samples: [BatchSample], from source: any SourceCluster, in round: inout LinkRound, on host: LinkHost
    ) async {
        var verdict = RecordsVerdict()
        for batch in samples.batches(of: concurrentCount) {
            let results = await withTaskGroup(of: (TopicPartition, Result<BatchSample.Verdict, any Error>).self) {
                group in
                for sample in batch {
                    group.addTask {
                        do {
                            return (sample.mirror, .success(try await compare(sample, at: source, on: host)))
                        } catch {
                            return (sample.mirror, .failure(error))
                        }
                    }
                }
                return await group.reduce(into: []) { $0.append($1) }
            }
            // Each further batch could wait as long for a source that has gone away.
            for (place, result) in results where !verdict.add(result, at: place, in: &round) { return }
        }
        verdict.conclude(sampleCount: samples.count, in: &round)
    }

    /// Reads a batch in both clusters.
    private static func compare(
        _ sample: BatchSample, at source: any SourceCluster, on host: LinkHost
    ) async throws -> BatchSample.Verdict {
        guard
            let theirs = try await source.batchHeader(of: sample.source, at: sample.offset, from: sample.sourceLeader),
            theirs.baseOffset < sample.end
        else { return .incomparable }
        let own = try await host.mirrors.batchHeader(of: sample.mirror, at: theirs.baseOffset)
        guard !own.isEmpty else { return .incomparable }
        return BatchSample.compare(try BatchHeader(parsing: own), with: theirs, isThinned: sample.isThinned)
    }

    /// Finds mirrors that begin later than their topics.
    ///
    /// Each cluster applies retention in its own time, so that is a lack only if retention does not explain it.
    private static func checkStarts(
        of topics: [FollowedTopic], against starts: [TopicPartition: Offset], at source: any SourceCluster,
        in round: inout LinkRound, on host: LinkHost
    ) async throws {
        let places = topics.flatMap { topic in topic.source.partitions.map { (topic: topic, place: $0) } }
        let answers = await host.cluster.ends(
            of: places.map { TopicPartition(topic: $0.topic.mirror.name, partition: $0.place.partition) })
        let (configs, now) = (await host.cluster.metadata().configs, host.runtime.wallClock)
        var numbers = host.runtime.randomNumbers()
        var examined: Set<String> = []
        for case ((let topic, let place), .success(let own)) in zip(places, answers).shuffled(using: &numbers) {
            let mirror = TopicPartition(topic: topic.mirror.name, partition: place.partition)
            guard let start = starts[place], start < own.logStartOffset,
                let leader = topic.source.leaders[place.partition],
                examined.count < lateTopicCountMax, examined.insert(mirror.topic).inserted
            else { continue }
            let newestMissing = Offset(own.logStartOffset.rawValue - 1)
            guard let header = try await source.batchHeader(of: place, at: newestMissing, from: leader),
                header.baseOffset < own.logStartOffset
            else { continue }
            RecordsVerdict.judge(
                mirror, beginning: own.logStartOffset, after: start, lacking: header, configs, at: now, in: &round)
        }
    }
}
