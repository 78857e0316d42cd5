// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Metadata
internal import Metering
internal import Primitives
internal import Settings
internal import StorageEngine
internal import WireProtocol

/// Collects the counts of all shards once in each interval, and writes them to `__usage`, one report at a time.
///
/// Nothing more is collected until those reports are stored. During an outage the shards simply count on, so there is
/// no queue that could overflow.
final class UsageReporter {
    /// How long an early report waits, so that a burst of changes leads to one report.
    private static let soonMilliseconds: Int64 = 3_000
    private static let retryMilliseconds: Int64 = 250
    /// How long a stopping broker tries to store its last reports.
    private static let endMilliseconds: Int64 = 1_000

    private unowned let shard: BrokerShard
    private let timer = DeadlineTimer()
    private var due = Instant.distantFuture
    private var sequence: Int64 = 0
    /// Differs for each process, and again if `__usage` is created anew while the process runs.
    private let run: UInt64
    private var unsent: Deque<SharedBytes>
    /// Whether reports are being collected or sent.
    private var isBusy = false
    private var isEnding = false
    private var hasLastReports = false
    /// Called when the last reports are stored or saved.
    private var ended: (() -> Void)?

    init(shard: BrokerShard) {
        self.shard = shard
        run = shard.node.incarnation.low &+ UInt64(shard.imageOffset.rawValue)
        unsent = Deque(SavedReports.take(from: shard))
        // The timer is set only once the saved reports are stored, or it would start a second sender.
        due = shard.now.advanced(byMilliseconds: intervalMilliseconds)
        sendNext()
    }

    private var intervalMilliseconds: Int64 { Int64(shard.node.settings[.usageIntervalMilliseconds]) }

    func reportSoon() { report(within: Self.soonMilliseconds) }

    /// Reports what is left. What is not stored within a second is saved in the data folder, for the next run.
    func end(then done: @escaping () -> Void) {
        (isEnding, ended) = (true, done)
        collect(isLast: true) { [self] in
            shard.schedule(afterMilliseconds: Self.endMilliseconds) { [self] in finish() }
            if !isBusy { sendNext() }
        }
    }

    private func finish() {
        guard let done = ended.take() else { return }
        if !unsent.isEmpty { SavedReports.save(Array(unsent), on: shard) }
        done()
    }

    private func report(within milliseconds: Int64) {
        due = min(due, shard.now.advanced(byMilliseconds: milliseconds))
        timer.follow(isBusy || isEnding ? nil : due, on: shard) { [weak self] in
            guard let self, !isEnding else { return }
            (isBusy, due) = (true, shard.now.advanced(byMilliseconds: intervalMilliseconds))
            collect(isLast: false) { [self] in sendNext() }
        }
    }

    private func collect(isLast: Bool, then next: @escaping () -> Void) {
        shard.askAll({ shard, reply in shard.usage?.takeFacts(isLast: isLast, reply: reply) ?? reply(FactSheet()) }) {
            [self] (sheets: [FactSheet]) in
            let sheet = sheets.reduce(into: FactSheet()) { $0.add($1) }
            for topics in sheet.parts { enqueue(topics: topics) }
            for transfers in sheet.transferParts { enqueue(transfers: transfers) }
            hasLastReports = isLast
            next()
        }
    }

    private func enqueue(topics: [TopicFacts] = [], transfers: [TransferFact] = []) {
        sequence += 1
        var report = UsageReport(
            broker: shard.node.id, run: run, sequence: sequence, time: shard.wallClock, topics: topics)
        report.transfers = transfers
        unsent.append(report.encoded())
    }

    private func sendNext() {
        isBusy = !unsent.isEmpty
        guard let report = unsent.first else { return hasLastReports ? finish() : self.report(within: .max) }
        append(report) { [weak self] isStored in
            guard let self else { return }
            guard isStored else {
                shard.schedule(afterMilliseconds: Self.retryMilliseconds) { [weak self] in self?.sendNext() }
                return
            }
            unsent.removeFirst()
            sendNext()
        }
    }

    /// Sends a report to the leader of `__usage`.
    ///
    /// - Parameter reply: Told whether every in-sync replica has the report.
    private func append(_ report: SharedBytes, reply: @escaping (Bool) -> Void) {
        let request = Replicas.AppendUsageRequest.with { ($0.broker, $0.report) = (shard.node.id, report) }
        shard.appendAtLeader(
            [report], keyed: "\(shard.node.id)", to: .usage, by: Replicas.appendUsage, request, isStored: \.isStored,
            reply: reply)
    }
}
