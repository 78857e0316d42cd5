// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import ControllerNode
internal import DequeModule
internal import FoundationEssentials
internal import KafkaProtocol
internal import NodeRuntime
internal import Primitives
internal import RecordBatch
internal import StorageEngine
internal import WireProtocol

/// Writes the audit records of this run of the broker to the leader of `__audit`, one batch at a time.
///
/// A batch that is not acknowledged is sent again, so a record may be duplicated but is not lost.
final class AuditWriter {
    private struct Record {
        let bytes: SharedBytes
        let link: AuditLink
    }

    /// A caller that waits for its record to be stored.
    private struct Waiter {
        let sequence: Int64
        let event: AuditEvent
        let done: () -> Void
    }

    private static let batchByteCountMax = 256 << 10
    /// The most bytes of queued records. Further events go to the broker's log instead.
    private static let queueByteCountMax = 16 << 20
    /// How long admin requests wait for a stalled audit before they proceed without it, as they must in an outage. The
    /// time counts from the oldest queued record, so only the first requests are held up.
    private static let stallMillisecondsMax: Int64 = 2_000
    private static let retryMillisecondsMin: Int64 = 50
    private static let retryMillisecondsMax: Int64 = 500

    private unowned let shard: BrokerShard
    private var chain: AuditChain
    private var queue: Deque<Record> = [] {
        didSet { shard.metrics.waitingAuditRecordCount = queue.count }
    }
    private var queueByteCount = 0
    private var waiters: Deque<Waiter> = []
    /// The number of events that went to the broker's log since the queue became full.
    private var lostCount = 0
    private var isSending = false
    private var retryMilliseconds = AuditWriter.retryMillisecondsMin
    private let waitTimer = DeadlineTimer()
    /// When waiting callers are released even though their records are not stored.
    private var deadline = Instant.distantFuture

    init(shard: BrokerShard) {
        self.shard = shard
        chain = AuditChain(
            writer: "\(shard.node.id)-\(shard.node.incarnation)", continuing: AuditHead.read(from: shard.disk))
        write(ownEvent(AuditEvent.start))
    }

    /// Records that the broker is stopping.
    func end(then done: @escaping () -> Void) { write(ownEvent(AuditEvent.stop), then: done) }

    /// - Parameter done: Called when the record is stored or the wait has timed out. Nil if the caller does not wait.
    func write(_ event: AuditEvent, then done: (() -> Void)? = nil) {
        guard queueByteCount < Self.queueByteCountMax else {
            lostCount += 1
            shard.logger.error("the audit is full; \(event.line)")
            done?()
            return
        }
        if queue.isEmpty { deadline = shard.now.advanced(byMilliseconds: Self.stallMillisecondsMax) }
        if lostCount > 0 {
            add(ownEvent("Lost", count: lostCount, detail: "only in the log of the broker"))
            lostCount = 0
        }
        add(event)
        if let done { waiters.append(Waiter(sequence: chain.head.sequence, event: event, done: done)) }
        if shard.now >= deadline { giveUpWaiting() } else { watch() }
        send()
    }

    private func add(_ event: AuditEvent) {
        let bytes = SharedBytes(chain.add(event, encodedBy: Self.encode))
        queue.append(Record(bytes: bytes, link: chain.head))
        queueByteCount += bytes.count
    }

    private func ownEvent(_ action: String, count: Int = 1, detail: String = "") -> AuditEvent {
        let client = ClientIdentity(.user("broker \(shard.node.id)"), host: "", listener: "", node: .broker)
        var event = AuditEvent(
            action, by: client, at: shard.wallClock, on: ["broker:\(shard.node.id)"], detail: detail)
        event.count = count
        return event
    }

    private static func encode(_ entry: AuditEntry) -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        do {
            return [UInt8](try encoder.encode(entry))
        } catch {
            preconditionFailure("an entry of the audit does not encode: \(error)")
        }
    }

    // MARK: Waiting

    private func watch() {
        waitTimer.follow(waiters.isEmpty ? nil : deadline, on: shard) { [weak self] in self?.giveUpWaiting() }
    }

    private func giveUpWaiting() {
        let waiting = waiters
        waiters = []
        for waiter in waiting {
            shard.logger.error("the audit is behind; \(waiter.event.line)")
            waiter.done()
        }
    }

    // MARK: Sending

    private func send() {
        guard !isSending, !queue.isEmpty else { return }
        isSending = true
        var (records, byteCount): ([SharedBytes], Int) = ([], 0)
        for record in queue.prefix(AuditVerification.repeatCountMax) where byteCount < Self.batchByteCountMax {
            records.append(record.bytes)
            byteCount += record.bytes.count
        }
        append(records, of: chain.head.writer) { [weak self] isKept in
            self?.answered(isKept, records.count)
        }
    }

    private func answered(_ isKept: Bool, _ count: Int) {
        guard isKept else {
            shard.schedule(afterMilliseconds: retryMilliseconds) { [weak self] in
                self?.isSending = false
                self?.send()
            }
            return retryMilliseconds = min(2 * retryMilliseconds, Self.retryMillisecondsMax)
        }
        (isSending, retryMilliseconds) = (false, Self.retryMillisecondsMin)
        guard let last = queue.prefix(count).last else { preconditionFailure("an answer to no records") }
        for record in queue.prefix(count) { queueByteCount -= record.bytes.count }
        queue.removeFirst(count)
        deadline = shard.now.advanced(byMilliseconds: Self.stallMillisecondsMax)
        AuditHead.write(last.link, on: shard)
        while let waiter = waiters.first, waiter.sequence <= last.link.sequence {
            waiters.removeFirst()
            waiter.done()
        }
        watch()
        send()
    }

    /// Sends records to the leader of `__audit`, and creates the topic if it does not exist.
    ///
    /// - Parameter reply: Told whether every in-sync replica has the records.
    private func append(_ records: [SharedBytes], of writer: String, reply: @escaping (Bool) -> Void) {
        guard shard.isRegistered else { return reply(false) }
        guard shard.resolve(InternalTopic.audit.name, 0).id != nil else {
            // The caller's retry will find the new topic.
            return shard.command(EnsureInternalTopic(.audit)) { _ in reply(false) }
        }
        let request = Replicas.KeepAuditRequest.with { ($0.writer, $0.records) = (writer, records) }
        shard.appendAtLeader(
            records, keyed: writer, to: .audit, by: Replicas.keepAudit, request, isStored: \.isKept, reply: reply)
    }
}

/// The file that holds the last audit link that this broker stored. The next run continues the chain from it, which
/// reveals records missing at the end of this run. After a power loss the file may be behind the topic, never ahead.
private enum AuditHead {
    private static let file = "audit.head"
    private static let temporary = file + ".tmp"
    private static let byteCountMax = 4_096

    /// The stored link, or nil if the file is missing or unreadable.
    static func read(from disk: any Disk) -> AuditLink? {
        guard disk.exists(file), let opened = try? disk.open(file, .read) else { return nil }
        defer { disk.close(opened) }
        guard let bytes = try? disk.read(opened, at: 0, count: byteCountMax) else { return nil }
        return try? JSONDecoder().decode(AuditLink.self, from: Data(bytes.array))
    }

    static func write(_ link: AuditLink, on shard: BrokerShard) {
        do {
            let disk = shard.disk
            let opened = try disk.open(temporary, .createOrOpen)
            defer { disk.close(opened) }
            try disk.truncate(opened, to: 0)
            try disk.write([SharedBytes([UInt8](try JSONEncoder().encode(link)))], to: opened, at: 0)
            try disk.rename(temporary, to: file)
        } catch {
            shard.logger.error("\(file) cannot be written: \(error)", limitedBy: "audit head")
            shard.dataDirectory.noteIfFull(error)
        }
    }
}
