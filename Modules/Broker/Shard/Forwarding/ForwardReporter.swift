// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import WireProtocol

/// Brings the outcomes of forwarded batches back to one lane. The lane times out the batches whose outcome is lost.
final class ForwardReporter {
    /// Outcomes that come within this time share a call, which saves bytes between racks.
    private static let lingerMilliseconds: Int64 = 2
    private static let callMilliseconds: Int64 = 1_000
    private static let pauseMilliseconds: Int64 = 200
    /// After so many failed calls in a row, all outcomes are dropped. That bounds the queue.
    private static let attemptCountMax = 5
    /// A call takes no further outcome once it has about this size.
    private static let byteCountMax = 256 << 10

    private unowned let shard: BrokerShard
    private let caller: ForwardReceiver.Caller
    /// While it has outcomes, a call is scheduled or open.
    private var queue = Deque<Replicas.ForwardOutcome>()

    init(to caller: ForwardReceiver.Caller, on shard: BrokerShard) {
        self.caller = caller
        self.shard = shard
    }

    func add(_ outcome: Replicas.ForwardOutcome) {
        queue.append(outcome)
        if queue.count == 1 { send(afterMilliseconds: Self.lingerMilliseconds, attempt: 1) }
    }

    private func send(afterMilliseconds milliseconds: Int64, attempt: Int) {
        shard.schedule(afterMilliseconds: milliseconds) { [self] in send(attempt: attempt) }
    }

    private func send(attempt: Int) {
        guard let calls = shard.peerCalls, let endpoint = shard.image.broker(caller.broker)?.rpc else {
            return failed(attempt, "its address is not known")
        }
        let report = nextReport()
        calls.call(
            caller.broker, at: endpoint, Replicas.reportAppends, report, withinMilliseconds: Self.callMilliseconds
        ) { [weak self] result in
            guard let self else { return }
            if case .failure(let error) = result { return failed(attempt, error.message) }
            queue.removeFirst(report.outcomes.count)
            if !queue.isEmpty { send(afterMilliseconds: Self.lingerMilliseconds, attempt: 1) }
        }
    }

    private func nextReport() -> Replicas.ReportAppendsRequest {
        var report = Replicas.ReportAppendsRequest()
        report.leader = shard.node.id
        report.shard = caller.shard
        var byteCount = 0
        for outcome in queue {
            guard byteCount < Self.byteCountMax else { break }
            report.outcomes.append(outcome)
            byteCount += outcome.errorCode == 0 ? 64 : Payload(outcome).byteCount
        }
        return report
    }

    private func failed(_ attempt: Int, _ reason: String) {
        guard attempt == Self.attemptCountMax else {
            return send(afterMilliseconds: Self.pauseMilliseconds, attempt: attempt + 1)
        }
        shard.logger.warning(
            "broker \(caller.broker) cannot be told the outcome of \(queue.count) forwarded batches: \(reason)",
            limitedBy: "forward unreported")
        queue = []
    }
}
