// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import ControllerNode
internal import NodeRuntime
internal import Primitives
internal import Settings

/// A shard's connection to the audit. It exists only if auditing is on.
///
/// - SeeAlso: docs/guides/audit.md
package final class Auditing {
    private unowned let shard: BrokerShard
    private var tally = AuditTally()
    private var isWatching = false
    /// Present on the controller's shard only.
    fileprivate let writer: AuditWriter?
    /// Why the broker refuses changes that it could not record, with the remedy. Repairs are never refused.
    package internal(set) var obstacle: String?

    /// Returns nil if auditing is off.
    init?(shard: BrokerShard) {
        guard shard.node.settings.isAudited else { return nil }
        self.shard = shard
        writer = shard.index == BrokerShard.controllerShard ? AuditWriter(shard: shard) : nil
    }

    /// Audits a login or a refusal, either at once or later in a tally with similar events.
    fileprivate func tell(_ event: AuditEvent) {
        if let event = tally.record(event, at: shard.now) { shard.write(event) }
        watch()
    }

    /// Writes all tallied events now, even those that are not due yet.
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
    package var isAudited: Bool { self[.auditEnabled] ?? (accessPolicy != nil) }
}

extension BrokerShard {
    /// Audits a login or a refusal without waiting for the record to be stored. The list of clients shows a refusal.
    ///
    /// - Parameter missing: The operation that no ACL allows on the event's first resource.
    package func audit(_ event: AuditEvent, of label: ClientLabel = ClientLabel(), missing: AccessOperation? = nil) {
        clients.note(event, label, missing: missing)
        auditUnlisted(event)
    }

    /// Audits a refusal that the client's team must not see, because it names what is hidden from the client.
    package func auditUnlisted(_ event: AuditEvent) {
        if let auditing { return auditing.tell(event) }
        guard event.outcome != .done else { return }
        logger.notice(event.line, limitedBy: "refused \(event.client.host)")
    }

    /// Audits several changes, and calls `done` as for the last of them.
    package func audit(_ events: [AuditEvent], then done: @escaping () -> Void) {
        guard let last = events.last else { return done() }
        for event in events.dropLast() { audit(event) {} }
        // Records are stored in order, so waiting for the last one is enough.
        audit(last, then: done)
    }

    /// Audits a change to the cluster.
    ///
    /// - Parameter done: Called when the record is stored or spooled. The client may then be answered.
    package func audit(_ event: AuditEvent, then done: @escaping () -> Void) {
        guard auditing != nil else { return done() }
        write(event, then: done)
    }

    /// Writes the tallied events and a stop record before the broker stops. Runs on the controller's shard.
    package func endAudit(then done: @escaping () -> Void) {
        guard let writer = auditing?.writer else { return done() }
        askAll({ shard, reply in
            shard.auditing?.tellCounted()
            reply(())
        }) { (_: [Void]) in writer.end(then: done) }
    }

    /// - Parameter done: Nil if the caller does not wait for the record.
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
    /// The event for the broker's log, escaped so that text from the client cannot break the line.
    var line: String {
        let what = ([action] + resources).joined(separator: " ")
        let times = count > 1 ? ", \(count) times" : ""
        return AuditText.escaped(
            detail: "\(outcome): \(what) by \(client.principal) from \(client.host)\(times)"
                + (detail.isEmpty ? "" : " (\(detail))"))
    }
}
