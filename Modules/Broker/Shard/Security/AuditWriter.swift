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
/// A batch that is not acknowledged is sent again, so a record may be duplicated but is not lost. Meanwhile the records
/// wait in the `AuditSpool`, and the next run sends what is left there.
final class AuditWriter {
    /// A caller that waits for its record to be stored.
    private struct Waiter {
        let sequence: Int64
        let event: AuditEvent
        let done: () -> Void
    }

    private static let batchByteCountMax = 256 << 10
    /// From this many queued bytes on, logins and refusals are only counted. Any client can cause them.
    private static let routineByteCountMax = 8 << 20
    /// From this many on, the broker refuses changes.
    private static let changeByteCountMax = 16 << 20
    /// The rest is for the changes that are never refused, such as repairs. Beyond it, they are counted too.
    private static let queueByteCountMax = 32 << 20
    /// How long admin requests wait for a stalled audit before the spool is enough, as it must be in an outage. The
    /// time counts from the oldest queued record, so only the first requests are held up.
    private static let stallMillisecondsMax: Int64 = 2_000
    private static let retryMillisecondsMin: Int64 = 50
    private static let retryMillisecondsMax: Int64 = 500

    private unowned let shard: BrokerShard
    private var chain: AuditChain
    private var queue: Deque<AuditRecord> = [] {
        didSet { shard.metrics.waitingAuditRecordCount = queue.count }
    }
    private var queueByteCount = 0
    private var waiters: Deque<Waiter> = []
    /// The events for which the queue has had no room.
    private var held = AuditTally()
    private var spool = AuditSpool()
    /// The number of records at the end of the queue that the spool lacks.
    private var unspooledCount = 0
    /// Why the spool lacks records that have waited too long.
    private var spoolFault: DiskFault?
    /// What the shards were last told.
    private var toldObstacle: String?
    private var isSending = false
    private var retryMilliseconds = AuditWriter.retryMillisecondsMin
    private let waitTimer = DeadlineTimer()
    /// When waiting callers are released even though their records are not stored.
    private var deadline = Instant.distantFuture

    init(shard: BrokerShard) {
        self.shard = shard
        let head = AuditHead.read(from: shard.disk)
        var (spool, left) = (AuditSpool(), [AuditRecord]())
        do throws(DiskFault) {
            left = try spool.recover(from: shard.disk, after: head)
        } catch {
            shard.logger.error("\(AuditSpool.file) cannot be used: \(error)")
            try? shard.disk.rename(AuditSpool.file, to: "\(AuditSpool.file).\(shard.node.incarnation)")
        }
        chain = AuditChain(writer: "\(shard.node.id)-\(shard.node.incarnation)", continuing: left.last?.link ?? head)
        (self.spool, queue, queueByteCount) = (spool, Deque(left), left.reduce(0) { $0 + $1.bytes.count })
        deadline = shard.now.advanced(byMilliseconds: Self.stallMillisecondsMax)
        add(ownEvent(AuditEvent.start))
        watch()
        send()
    }

    /// Records that the broker is stopping.
    func end(then done: @escaping () -> Void) {
        for event in held.takeAll() { add(event) }
        store(ownEvent(AuditEvent.stop), then: done)
    }

    /// - Parameter done: Called when the record is in `__audit`, or durable in the spool. Nil if the caller does not
    ///   wait.
    func write(_ event: AuditEvent, then done: (() -> Void)? = nil) {
        guard queueByteCount >= (done == nil ? Self.routineByteCountMax : Self.queueByteCountMax) else {
            return store(event, then: done)
        }
        held.hold(event, at: shard.now)
        guard let done else { return }
        shard.logger.error("the audit is full; \(event.line)")
        done()
    }

    /// Why the broker must refuse changes, with the remedy; nil while it can keep their records.
    private var obstacle: String? {
        if let spoolFault {
            return "the audit log cannot be written, and neither can \(AuditSpool.file) of broker \(shard.node.id): "
                + "\(spoolFault). Free some space"
        }
        guard queueByteCount >= Self.changeByteCountMax else { return nil }
        return "the audit log cannot be written, and broker \(shard.node.id) has no room for more of its records. "
            + "Start the brokers that hold \(InternalTopic.audit.name)"
    }

    private func store(_ event: AuditEvent, then done: (() -> Void)?) {
        add(event)
        if let done {
            waiters.append(Waiter(sequence: chain.head.sequence, event: event, done: done))
            // The change has been made, so its record must outlast a crash of the process from now on.
            try? fillSpool(durably: false)
            tellObstacle()
        }
        watch()
        send()
    }

    private func add(_ event: AuditEvent) {
        if queue.isEmpty { deadline = shard.now.advanced(byMilliseconds: Self.stallMillisecondsMax) }
        let bytes = SharedBytes(chain.add(event, encodedBy: Self.encode))
        queue.append(AuditRecord(bytes: bytes, link: chain.head))
        queueByteCount += bytes.count
        unspooledCount += 1
    }

    private func ownEvent(_ action: String) -> AuditEvent {
        let client = ClientIdentity(.user("broker \(shard.node.id)"), host: "", listener: "", node: .broker)
        return AuditEvent(action, by: client, at: shard.wallClock, on: ["broker:\(shard.node.id)"])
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

    /// After the deadline the timer fires in the next round, so that the records of one round share a synchronize.
    private func watch() {
        let isDue = !waiters.isEmpty || unspooledCount > 0 || spoolFault != nil
        waitTimer.follow(isDue ? deadline : nil, on: shard) { [weak self] in self?.giveUpWaiting() }
    }

    private func giveUpWaiting() {
        let waiting = exchange(&waiters, with: [])
        do throws(DiskFault) {
            try fillSpool(durably: !waiting.isEmpty || spoolFault != nil)
            spoolFault = nil
        } catch {
            spoolFault = error
            shard.dataDirectory.noteIfFull(error)
            for waiter in waiting { shard.logger.error("the audit is behind; \(waiter.event.line)") }
        }
        tellObstacle()
        for waiter in waiting { waiter.done() }
    }

    private func fillSpool(durably: Bool) throws(DiskFault) {
        if spool.byteCount > 2 * Self.queueByteCountMax {
            try spool.replace(with: queue, on: shard.blockingDisk)
        } else {
            try spool.append(
                queue.suffix(unspooledCount), durably: durably, on: durably ? shard.blockingDisk : shard.disk)
        }
        unspooledCount = 0
    }

    private func tellObstacle() {
        let obstacle = obstacle
        guard obstacle != exchange(&toldObstacle, with: obstacle) else { return }
        if let obstacle { shard.logger.error("changes are refused, because \(obstacle)") }
        shard.askAll({ shard, reply in
            shard.auditing?.obstacle = obstacle
            reply(())
        }) { (_: [Void]) in }
    }

    // MARK: Sending

    private func send() {
        guard !isSending, let writer = queue.first?.link.writer else { return }
        isSending = true
        var (records, byteCount): ([SharedBytes], Int) = ([], 0)
        for record in queue.prefix(AuditVerification.repeatCountMax) {
            guard byteCount < Self.batchByteCountMax, record.link.writer == writer else { break }
            records.append(record.bytes)
            byteCount += record.bytes.count
        }
        append(records, of: writer) { [weak self] isKept in
            self?.answered(isKept, records.count)
        }
    }

    private func answered(_ isKept: Bool, _ count: Int) {
        guard isKept else {
            shard.schedule(afterMilliseconds: retryMilliseconds) { [weak self] in
                self?.isSending = false
                self?.watch()
                self?.send()
            }
            return retryMilliseconds = min(2 * retryMilliseconds, Self.retryMillisecondsMax)
        }
        (isSending, retryMilliseconds) = (false, Self.retryMillisecondsMin)
        guard let last = queue.prefix(count).last else { preconditionFailure("an answer to no records") }
        for record in queue.prefix(count) { queueByteCount -= record.bytes.count }
        queue.removeFirst(count)
        deadline = shard.now.advanced(byMilliseconds: Self.stallMillisecondsMax)
        // Otherwise a power loss would have the next run repeat more than one batch from the spool.
        AuditHead.write(last.link, durably: spool.isDurable, on: shard)
        if queue.count <= unspooledCount {
            unspooledCount = queue.count
            // If the file stays, a start skips its records.
            try? spool.remove(from: shard.disk)
        }
        spoolFault = nil
        if queueByteCount < Self.routineByteCountMax { for event in held.takeAll() { add(event) } }
        tellObstacle()
        while let waiter = waiters.first, last.link.writer == chain.head.writer, waiter.sequence <= last.link.sequence {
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

    static func write(_ link: AuditLink, durably: Bool, on shard: BrokerShard) {
        do {
            let disk = durably ? shard.blockingDisk : shard.disk
            let opened = try disk.open(temporary, .createOrOpen)
            defer { disk.close(opened) }
            try disk.truncate(opened, to: 0)
            try disk.write([SharedBytes([UInt8](try JSONEncoder().encode(link)))], to: opened, at: 0)
            if durably { try disk.synchronize(opened) }
            try disk.rename(temporary, to: file)
            if durably { try disk.synchronizeDirectory("") }
        } catch {
            shard.logger.error("\(file) cannot be written: \(error)", limitedBy: "audit head")
            shard.dataDirectory.noteIfFull(error)
        }
    }
}
