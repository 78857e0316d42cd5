// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Logging
internal import Primitives
internal import Synchronization
internal import Telemetry
internal import WireProtocol

/// Something that a person did or tried in the portal.
package struct PortalAction: Sendable {
    package enum Outcome: String, Sendable { case done, denied, failed }

    /// The email address of the caller's account; empty if the portal does not know the caller.
    package var person = ""
    /// Tells the account from earlier and later ones with its address; empty unless the person has proved to hold it.
    package var personID = ""
    package var host: String
    package var action: String
    /// Each as `type:name`.
    package var resources: [String] = []
    package var outcome: Outcome
    package var detail = ""

    package init(host: String, action: String, outcome: Outcome) {
        (self.host, self.action, self.outcome) = (host, action, outcome)
    }
}

/// The portal refuses an action, because it could not keep the action's audit entry.
package struct AuditUnavailable: Error, CustomStringConvertible {
    package let description: String
}

/// Writes to the audit log of the portal's first cluster.
///
/// An entry that the cluster does not take waits in the `AuditBacklog`, and is sent later. Its request is answered all
/// the same. While the backlog has no room, the portal refuses changes, and reads that it has to record.
package actor AuditLog {
    /// From this many waiting entries on, refusals are only counted. Anybody can cause them.
    private static let refusalCountMax = 1_000
    /// From this many on, the portal refuses actions. They are a few megabytes.
    private static let actionCountMax = 10_000
    /// The rest is for the requests that were under way, and for jobs. Beyond it, their entries are counted too.
    private static let waitingCountMax = 2 * actionCountMax
    private static let batchCount = 50

    private let admin: AdminClient
    private let monitor: HealthMonitor
    private let clock: PortalClock
    private let logger: Logger
    /// While it has entries, no request waits for the cluster.
    private var backlog: AuditBacklog { didSet { isBehind.store(backlog.count > 0, ordering: .relaxed) } }
    /// Whether the backlog has entries, for callers that must not wait for the actor.
    private let isBehind: Atomic<Bool>
    /// The entries for which the backlog has had no room.
    private var omittedCount = 0
    /// Whether the cluster kept an audit log when it got the last entry.
    private var wasKept = true
    /// Why the cluster has not taken the last entries that it was sent.
    private var cause = "the cluster takes no writes"

    init(in environment: ClusterEnvironment, logger: Logger) {
        (admin, monitor, clock, self.logger) = (environment.admin, environment.monitor, environment.clock, logger)
        let backlog = AuditBacklog(in: environment.dataDirectory)
        for path in backlog.unreadable { logger.error("\(path) cannot be used: it is not an audit entry") }
        self.backlog = backlog
        isBehind = Atomic(backlog.count > 0)
    }

    fileprivate nonisolated var hasBacklog: Bool { isBehind.load(ordering: .relaxed) }

    /// Nil while the portal can keep the entries of further actions.
    package var obstacle: AuditUnavailable? {
        guard let lack = backlog.fault ?? (backlog.count < Self.actionCountMax ? nil : "its spool is full") else {
            return nil
        }
        return AuditUnavailable(
            description: "the audit log cannot be written (\(cause)), and the portal cannot keep more of its entries "
                + "(\(lack)): an operator has to repair the cluster, with 'myelin doctor'")
    }

    /// If the entry may be lost, the request's trail gets the obstacle, so that no data is handed out.
    package func write(_ entry: PortalAction) async {
        var metadata = entry.metadata
        let action = message(for: entry)
        if backlog.count == 0, monitor.writeObstacle == nil {
            do {
                // A client that hangs up cancels its request, which must not keep the entry from being written.
                let isKept = try await Task { [admin, monitor] in
                    try await monitor.whileWritable { try await admin.appendAudit([action]) }
                }.value
                if wasKept, !isKept { logger.info("the cluster keeps no audit log, so its entries follow here") }
                wasKept = isKept
                if !isKept { logger.info("audit", metadata: metadata) }
                return
            } catch {
                cause = "\(error)"
                metadata["cause"] = "\(cause)"
            }
        }
        logger.warning("the audit log cannot be written now, so this is recorded here", metadata: metadata)
        let isRefusal = entry.outcome == .denied || entry.outcome == .failed && entry.personID.isEmpty
        if backlog.count < (isRefusal ? Self.refusalCountMax : Self.waitingCountMax) {
            backlog.append(action)
        } else {
            omittedCount += 1
        }
        if let obstacle { RequestTrail.note { $0.auditObstacle = obstacle } }
    }

    private func message(for entry: PortalAction) -> Admin.AuditedAction {
        .with {
            ($0.person, $0.personID, $0.host, $0.action) = (entry.person, entry.personID, entry.host, entry.action)
            ($0.resources, $0.outcome, $0.detail) = (entry.resources, entry.outcome.rawValue, entry.detail)
            $0.time = clock.now.rawValue
        }
    }

    /// Only the job calls it, so the oldest entries are still the same after a wait.
    fileprivate func sendWaiting() async throws {
        backlog.save()
        while case let batch = backlog.first(Self.batchCount), !batch.isEmpty {
            do {
                _ = try await admin.appendAudit(batch)
            } catch {
                cause = "\(error)"
                throw error
            }
            backlog.removeFirst(batch.count)
            guard omittedCount > 0, backlog.count < Self.refusalCountMax else { continue }
            var summary = PortalAction(host: "", action: "Omitted", outcome: .failed)
            summary.detail = "\(exchange(&omittedCount, with: 0)) further entries are only in the portal's log"
            backlog.append(message(for: summary))
        }
    }
}

extension PortalAction {
    fileprivate var metadata: Logger.Metadata {
        var metadata: Logger.Metadata = [
            "person": "\(person)", "client": "\(host)", "action": "\(action)", "outcome": "\(outcome)",
            "resources": "\(resources.joined(separator: " "))", "detail": "\(detail)",
        ]
        if outcome != .done { metadata[LogSink.limitKey] = "refused \(host)" }
        return metadata
    }
}

extension Job {
    /// Sends the entries that the audit log could not take at their time.
    package static let lateAudit = Job.repeating("audit", seconds: 1, needs: .nothing) {
        try await $0.service.auditLog.sendWaiting()
    }
    .woken(by: [.pending { $0.auditLog.hasBacklog }])
}
