// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import ClusterSecurity
internal import Metadata
internal import NodeRuntime
package import Primitives
internal import RecordPrivacy
internal import SchemaRegistry

/// Masks the records that this shard's connections and share partitions hand to readers with a masked grant.
///
/// The shard only decides whose turn it is. The steps run on `worker`, one at a time.
/// - SeeAlso: docs/contributing/decisions/0046-masked-grants.md
package final class Masking {
    /// A job has the registry read to its end at most once.
    private enum LookUp { case notTried, underWay, done, failed }

    private final class Job {
        let pass: MaskingPass
        let entries: [TopicMasks.Entry]
        let reader: Principal
        let rate: SharedRate?
        /// What it counts against the bounds of the queue.
        let byteCount: Int
        /// Nil once it has been answered.
        var reply: (([MaskedRun]) -> Void)?
        var timer: TimerID?
        var isOverdue = false
        var lookUp = LookUp.notTried

        init(_ pass: MaskingPass, _ entries: [TopicMasks.Entry], for reader: Principal, rate: SharedRate?) {
            (self.pass, self.entries, self.reader, self.rate) = (pass, entries, reader, rate)
            byteCount = pass.items.reduce(Masking.jobByteCountMin) { sum, item in
                if case .bytes(let bytes) = item.run.records { sum + bytes.count } else { sum }
            }
        }
    }

    /// No step begins later than this. It is well below the clients' request timeout and the locks of share groups.
    private static let deadlineMilliseconds: Int64 = 5_000
    /// The pause before a response that has only errors, because some clients repeat a fetch at once.
    private static let backoffMilliseconds: Int64 = 100
    /// No job is admitted while this much waits, in all or for its reader. Ranges of files take no memory.
    private static let waitingByteCountMax = 128 << 20
    private static let readerByteCountMax = 32 << 20
    /// This also bounds the number of jobs.
    private static let jobByteCountMin = 64 << 10

    private unowned let shard: BrokerShard
    /// Nil in a node without threads, where a timer of the shard takes each step.
    var worker: MaskingThread?
    private lazy var ownMasker = RecordMasker()
    private var masks = TopicMasks()
    private var turns = FairTurns<Principal, Job>()
    private var running: Job?
    private var waitingByteCounts: [Principal: Int] = [:]
    private var schemaWaits: [TopicID: [PartitionIndex: SchemaWait]] = [:]
    /// By link, for those that this shard has waited for.
    private var questions: [String: SchemaQuestion] = [:]
    private var recentStops = MaskedStops()
    package private(set) var numbers = MaskingNumbers()

    init(shard: BrokerShard) { self.shard = shard }

    func follow(_ delta: MetadataDelta) {
        masks.forget()
        for link in questions.keys {
            let ids = LinkedSchemaIDs(of: link, in: shard.image)
            if ids.areCopied {
                questions[link]?.see(isAsked: ids.isAsked, at: shard.now)
            } else {
                questions[link] = nil
            }
        }
        for topic in delta.removedTopics { (schemaWaits[topic.id], numbers.topics[topic.name]) = (nil, nil) }
    }

    func abandon() {
        // The worker may still hold its pass.
        if let timer = running?.timer { shard.cancel(timer) }
        (turns, running, worker) = (FairTurns(), nil, nil)
    }

    /// Where readers have stopped lately, in no order.
    package var stops: [MaskedStop] {
        recentStops.current(at: shard.now) { masks.entry(of: $0, in: shard.image, shard.configs) }
    }

    /// Whether masked readers get the topic's records as they are.
    func isOpen(_ topic: TopicID) -> Bool { masks.entry(of: topic, in: shard.image, shard.configs) == .open }

    /// Whether masked readers get every key of the topic that is a single string or number.
    package func showsKeys(of topic: TopicID) -> Bool {
        switch masks.entry(of: topic, in: shard.image, shard.configs) {
        case .masked(let mask): mask.showsKeys
        case .open: true
        case .gone, .unreviewed: false
        }
    }

    /// Masks `runs` in their order, as far as the response has room.
    ///
    /// - Parameters:
    ///   - rate: The client's quota of processing time.
    ///   - reply: Gets a result for each run, which fits the topic's masks at the time of that call. The call comes at
    ///     once if all topics are open.
    package func mask(
        _ runs: [MaskingRun], byteCountMax: Int, for client: ClientIdentity, charging rate: SharedRate?,
        reply: @escaping ([MaskedRun]) -> Void
    ) {
        let entries = runs.map { masks.entry(of: $0.partition.topic, in: shard.image, shard.configs) }
        let items = zip(runs, entries).map { run, entry in
            guard case .masked(var mask) = entry else { return MaskingPass.Item(run: run, mask: nil) }
            if run.isForShareGroup {
                mask.hasStandIns = false
                mask.keepsDeletions = false
                mask.keepsRowDeletions = false
            }
            return MaskingPass.Item(run: run, mask: mask)
        }
        for (run, entry) in zip(runs, entries) where entry == .unreviewed {
            let topic = shard.image.topic(run.partition.topic)?.name ?? ""
            shard.logger.warning(
                "masked readers of \(topic) wait until a portal has followed a new mask through the query that fills it",
                limitedBy: "unreviewed mask")
        }
        guard items.contains(where: { $0.mask != nil }) else {
            guard entries.contains(.unreviewed) else { return reply(results(of: items, entries)) }
            shard.schedule(afterMilliseconds: Self.backoffMilliseconds) { [self] in reply(results(of: items, entries)) }
            return
        }
        let registry = shard.node.registry.port?.image ?? RegistryImage()
        let pass = MaskingPass(items, byteCountMax: byteCountMax, registry: registry)
        let job = Job(pass, entries, for: client.principal, rate: rate)
        job.reply = reply
        let hasRoom =
            numbers.waitingByteCount < Self.waitingByteCountMax
            && waitingByteCounts[job.reader, default: 0] < Self.readerByteCountMax
        numbers.waitingByteCount += job.byteCount
        waitingByteCounts[job.reader, default: 0] += job.byteCount
        guard hasRoom else { return giveUp(job) }
        job.timer = shard.schedule(afterMilliseconds: Self.deadlineMilliseconds) { [self] in
            (job.timer, job.isOverdue) = (nil, true)
            // A step that has begun is awaited, so that a reader gets past the costliest batch too.
            if running !== job { giveUp(job) }
        }
        turns.add(job, of: job.reader)
        takeTurn()
    }

    // MARK: Steps

    private func takeTurn() {
        guard running == nil, let job = turns.next() else { return }
        running = job
        guard let worker else {
            shard.schedule(afterMilliseconds: 1) { [self] in
                took(job.pass.step(with: ownMasker), of: job, nanoseconds: 1_000_000)
            }
            return
        }
        worker.step(job.pass) { [weak self] in self?.took($0, of: job, nanoseconds: $1) }
    }

    private func took(_ step: MaskingPass.Step, of job: Job, nanoseconds: Int64) {
        guard running === job else { return }
        job.rate?.use(Double(nanoseconds), at: shard.now)
        turns.charge(job.reader, nanoseconds)
        // `running` stays set meanwhile, since a reply can let its connection go on to another fetch.
        switch step {
        case .finished: finish(job)
        case _ where job.isOverdue: giveUp(job)
        case .working: turns.add(job, of: job.reader, isBegun: true)
        case .needsSchema: findSchema(for: job)
        }
        running = nil
        takeTurn()
    }

    private func giveUp(_ job: Job) {
        turns.remove(of: job.reader) { $0 === job }
        if !job.pass.hasResults {
            if job.lookUp == .underWay { numbers.registryCount += 1 } else { numbers.busyCount += 1 }
        }
        job.pass.end()
        finish(job)
    }

    // MARK: Schemas

    /// Another broker may have registered the schema a moment ago. Other jobs take their turns during the look-up.
    private func findSchema(for job: Job) {
        guard job.lookUp == .notTried else { return goOnWithoutSchema(job) }
        let registry = shard.node.registry.port
        guard let worker, let registry else { return resume(job, with: registry?.image) }
        job.lookUp = .underWay
        worker.latestImage(of: registry) { [weak self] image in
            guard let self, job.reply != nil else { return }
            resume(job, with: image)
            takeTurn()
        }
    }

    private func resume(_ job: Job, with latest: RegistryImage?) {
        job.lookUp = latest == nil ? .failed : .done
        guard let latest else { return goOnWithoutSchema(job) }
        job.pass.registry = latest
        turns.add(job, of: job.reader, isBegun: true)
    }

    private func goOnWithoutSchema(_ job: Job) {
        if job.lookUp == .done, let end = withholdingEnd(of: job.pass) {
            job.pass.withholdingEnd = end
        } else {
            numbers.registryCount += 1
            job.pass.endItem(isDeferred: true)
        }
        turns.add(job, of: job.reader, isBegun: true)
    }

    /// The offset below which the current item's records are withheld for an unknown schema; nil if it has to wait,
    /// because a mirror's records can arrive before their schemas.
    private func withholdingEnd(of pass: MaskingPass) -> Offset? {
        let (run, now) = (pass.items[pass.place].run, shard.now)
        guard let scope = pass.items[pass.place].mask?.scope, case let links = scope.awaitedLinks, !links.isEmpty
        else { return Offset(.max) }
        let answers = links.compactMap { questions[$0]?.copiedUntil }
        var wait = schemaWaits[run.partition.topic]?[run.partition.index] ?? SchemaWait()
        let end = wait.end(
            missingAt: pass.missingOffset, logEnd: run.logEnd, at: now,
            copiedUntil: answers.count == links.count ? answers.min() : nil)
        schemaWaits[run.partition.topic, default: [:]][run.partition.index] = wait
        guard end == nil, wait.isDue(at: now) else { return end }
        for link in links { ask(link) }
        if wait.isOverdue(at: now) {
            shard.logger.warning(
                "masked readers of \(scope.topic) wait for a schema that link '\(links[0])' has yet to copy",
                limitedBy: "overdue schema")
        }
        return nil
    }

    private func ask(_ link: String) {
        var question = questions[link] ?? SchemaQuestion()
        question.see(isAsked: LinkedSchemaIDs(of: link, in: shard.image).isAsked, at: shard.now)
        let sends = question.maybeSend(at: shard.now)
        questions[link] = question
        guard sends else { return }
        // If this fails, the reader's next fetch asks again.
        shard.command(NoteCopiedItems(CopiedItemsChange(link: link, .schemas, added: [LinkedSchemaIDs.question]))) {
            _ in
        }
    }

    // MARK: Answering

    private func finish(_ job: Job) {
        guard let reply = job.reply.take() else { return }
        if let timer = job.timer.take() { shard.cancel(timer) }
        numbers.waitingByteCount -= job.byteCount
        let left = waitingByteCounts[job.reader, default: 0] - job.byteCount
        waitingByteCounts[job.reader] = left > 0 ? left : nil
        for (item, entry) in zip(job.pass.items, job.entries) { count(item, under: entry, for: job.reader) }
        guard !job.pass.hasResults else { return reply(results(of: job.pass.items, job.entries)) }
        shard.schedule(afterMilliseconds: Self.backoffMilliseconds) { [self] in
            reply(results(of: job.pass.items, job.entries))
        }
    }

    private func results(of items: [MaskingPass.Item], _ entries: [TopicMasks.Entry]) -> [MaskedRun] {
        zip(items, entries).map { item, entry in
            guard entry == masks.entry(of: item.run.partition.topic, in: shard.image, shard.configs) else {
                return MaskedRun()
            }
            switch entry {
            case .masked: return item.result
            case .open: return MaskedRun(records: item.run.records, nextOffset: item.run.nextOffset)
            case .gone: return MaskedRun()
            case .unreviewed: return MaskedRun(isDeferred: true)
            }
        }
    }

    private func count(_ item: MaskingPass.Item, under entry: TopicMasks.Entry, for reader: Principal) {
        guard let mask = item.mask, let topic = shard.image.topic(item.run.partition.topic)?.name else { return }
        numbers.topics[topic, default: .init()].byteCount += Int64(item.result.records.byteCount)
        numbers.topics[topic, default: .init()].withheldCount += Int64(item.withheldCount)
        if item.isUnreadable {
            shard.logger.warning(
                "\(reader) has to repeat a masked read of \(topic)-\(item.run.partition.index), which met a damaged or truncated batch",
                limitedBy: "unreadable masked batch")
        }
        func noteStop(at offset: Offset, _ cause: MaskedStop.Cause) {
            let stop = MaskedStop(reader: reader, partition: item.run.partition, offset: offset, cause: cause)
            recentStops.note(stop, under: entry, at: shard.now)
        }
        if let offset = item.lostDeletion, item.result.isDeferred {
            noteStop(at: offset, .deletion)
            // Some clients retry in silence, so the alert for withheld records has to tell of the stop.
            numbers.topics[topic, default: .init()].withheldCount += 1
            shard.logger.warning(
                "\(reader) stops at the deletion at offset \(offset) of \(topic)-\(item.run.partition.index), whose key may be a masked value",
                limitedBy: "masked deletion")
        }
        if let offset = item.unknownColumn, item.result.isDeferred {
            noteStop(at: offset, .unknownColumn)
            shard.logger.warning(
                "\(reader) waits at offset \(offset) of \(topic)-\(item.run.partition.index), where a masked column may have a name that myelin.masked.columns lacks",
                limitedBy: "unknown column")
        }
        guard let first = item.result.withheld.first?.lowerBound else { return }
        shard.logger.warning(
            "\(reader) gets no content of \(item.withheldCount) records of \(topic)-\(item.run.partition.index) that cannot be masked, the first at offset \(first)",
            limitedBy: "withheld records")
        guard mask.scope.distrustsIDs else { return }
        shard.logger.warning(
            "masked readers get no records of \(topic) that have a schema id, because the ids may be another registry's",
            limitedBy: "foreign schema ids")
    }
}

/// The metrics of masked reads on one shard.
package struct MaskingNumbers: Sendable {
    package struct Topic: Sendable {
        package var byteCount: Int64 = 0
        package var withheldCount: Int64 = 0
    }

    package var topics: [String: Topic] = [:]
    package var waitingByteCount = 0
    /// The reads that were put off because a schema was not at hand, and because the worker had too much to do.
    package var registryCount: Int64 = 0
    package var busyCount: Int64 = 0
}
