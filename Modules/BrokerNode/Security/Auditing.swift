// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import ControllerNode
internal import Primitives
internal import Settings

/// What a shard tells the audit. Present where the audit is on.
///
/// - SeeAlso: docs/operations/audit.md
final class Auditing {
    private unowned let shard: BrokerShard
    private var tally = AuditTally()
    private var isWatching = false
    /// On the controller's shard.
    fileprivate let writer: AuditWriter?

    /// nil where nothing is audited.
    init?(shard: BrokerShard) {
        guard shard.node.settings.isAudited else { return nil }
        self.shard = shard
        writer = shard.index == BrokerShard.controllerShard ? AuditWriter(shard: shard) : nil
    }

    /// Tells of a login or a refusal, now or counted together with others.
    fileprivate func tell(_ event: AuditEvent) {
        if let event = tally.take(event, at: shard.now) { shard.write(event) }
        watch()
    }

    /// Tells what was counted, though its time has not come.
    fileprivate func tellCounted() {
        for event in tally.takeAll() { shard.write(event) }
    }

    private func watch() {
        guard !isWatching, !tally.isEmpty else { return }
        isWatching = true
        shard.schedule(afterMilliseconds: AuditTally.pauseMillisecondsMin) { [weak self] in
            guard let self else { return }
            isWatching = false
            for event in tally.takeDue(at: shard.now) { shard.write(event) }
            watch()
        }
    }
}

extension BrokerSettings {
    var isAudited: Bool { self[.auditEnabled] ?? (accessPolicy != nil) }
}

extension BrokerShard {
    /// Writes down a login or a refusal. Nobody waits for it.
    func audit(_ event: AuditEvent) {
        if let auditing { return auditing.tell(event) }
        guard event.outcome != .done else { return }
        logger.notice(event.line, limitedBy: "refused \(event.client.host)")
    }

    /// Writes down what was done to the cluster.
    ///
    /// - Parameter done: The record is kept, or nobody waits for it any more; the client may be answered.
    func audit(_ event: AuditEvent, then done: @escaping () -> Void) {
        guard auditing != nil else { return done() }
        write(event, then: done)
    }

    /// The broker is about to stop: writes down what was counted, and that. Runs on the controller's shard.
    func endAudit(then done: @escaping () -> Void) {
        guard let writer = auditing?.writer else { return done() }
        askAll({ shard, reply in
            shard.auditing?.tellCounted()
            reply(())
        }) { (_: [Void]) in writer.end(then: done) }
    }

    /// - Parameter done: nil: nobody waits.
    fileprivate func write(_ event: AuditEvent, then done: (() -> Void)? = nil) {
        let isAwaited = done != nil
        ask(
            Self.controllerShard,
            { shard, reply in
                guard isAwaited, let writer = shard.auditing?.writer else {
                    shard.auditing?.writer?.write(event)
                    return reply(())
                }
                writer.write(event) { reply(()) }
            }, then: { (_: Void) in done?() })
    }
}

extension AuditEvent {
    /// For the log of the broker: one line, whatever the client called itself.
    var line: String {
        let what = ([action] + resources).joined(separator: " ")
        let times = count > 1 ? ", \(count) times" : ""
        return AuditText.escaped(
            detail: "\(outcome): \(what) by \(client.principal) from \(client.host)\(times)"
                + (detail.isEmpty ? "" : " (\(detail))"))
    }
}
