// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Primitives
internal import RowStore
internal import Tenancy
internal import WireProtocol

extension Job {
    /// Tells each cluster how the tables of its topics are, for `myelin doctor`.
    package static let tableReports = Job("table reports", seconds: 1, in: .eachEnvironment) { worker, environment in
        var (sent, nextRepeat) = (Admin.TableReport(), Duration.zero)
        var known: KnownReport?
        return { _ in
            let (name, region) = (environment.name, worker.service.lake.access?.region)
            let latest = try await worker.store.read { [known, now = worker.clock.uptime] in
                try KnownReport(of: $0, in: name, region: region, reusing: known, at: now)
            }
            known = latest
            let report = latest.report
            // A cluster without tables hears nothing. A broker trusts a report for a minute.
            let isDue = report != sent || !report.names.isEmpty && nextRepeat <= worker.clock.uptime
            if isDue, environment.health.answers {
                try await environment.admin.reportTables(report)
                (sent, nextRepeat) = (report, worker.clock.uptime + .seconds(10))
            }
            if report != sent || !report.names.isEmpty { worker.alarm?.pollAgain() }
            return min(Job.rest(afterHandling: report.names.count), .seconds(20))
        }
    }
    .woken(by: [.rows])
}

/// A report takes several rows of every table, so it is kept while those stay the same.
private struct KnownReport: Sendable {
    let report: Admin.TableReport
    private let position: Int64
    private let hasWorker: Bool
    /// Time alone can make a table late.
    private let expiresAt: Duration

    init(of rows: StoredRows, in environment: String, region: String?, reusing known: Self?, at now: Duration) throws {
        position = try rows.rows.position(of: [LakeHead.kind, LakeTable.kind, OwnedTopic.kind, Erasure.kind])
        hasWorker = try rows.hasLiveLakeWorker()
        if let known, known.position == position, known.hasWorker == hasWorker, now < known.expiresAt {
            report = known.report
            expiresAt = known.expiresAt
        } else {
            report = try Admin.TableReport(of: rows, in: environment, region: region)
            expiresAt = now + min(Job.rest(afterHandling: report.names.count) * 60, .seconds(300))
        }
    }
}

extension StoredRows {
    /// For jobs that rest while the rows stay the same. Lake workers renew their lease and the lake's all the time.
    func positionBesidesHeartbeats() throws -> Int64 {
        try rows.position(ignoring: [
            LakeLease.kind, DerivedWorkers.kind, "lake-owner", "lake-claim", "subscription-lease",
        ])
    }

    package func hasLiveLakeWorker() throws -> Bool {
        try all(LakeLease.self, where: "seenAt", upTo: .max, atMost: .max).contains { $0.isLive(at: now) }
    }
}

extension Admin.TableReport {
    private static let findingCountMax = 200

    fileprivate init(of rows: StoredRows, in environment: String, region: String?) throws {
        self.init()
        let heads = try rows.lake.heads(in: environment)
        names = heads.map(\.copyName)
        if !heads.isEmpty, try !rows.hasLiveLakeWorker() {
            findings = [Admin.Finding(.unattended, "no lake worker is live, so no table moves on", of: "lake")]
        }
        for head in heads where findings.count < Self.findingCountMax {
            findings += try rows.lake.concerns(about: head, inRegion: region, at: rows.now).map {
                Admin.Finding($0.kind, $0.problem, of: "table \(head.copyName)")
            }
        }
    }
}

extension Admin.Finding {
    fileprivate init(_ kind: LakeConcern.Kind, _ problem: String, of subject: String) {
        self.init()
        (check, self.subject, summary) = ("tables", subject, problem.asSentence)
        severity = kind == .unattended || kind == .stopped ? .error : .warning
        remedy =
            switch kind {
            case .unattended: "Start myelin-lake, or read its log. Erasures wait for it."
            case .stopped, .troubled: "Fix the cause, and its worker continues."
            case .behind: "That is normal while it reads its topic's history. Otherwise add lake workers."
            case .withheld: "Its worker ends that by itself, unless it is stopped."
            case .undecided: "'myelin table describe TOPIC' shows the columns, and the commands that decide."
            case .unclaimed: "Run 'myelin tier claim --only lake', unless this cluster is a copy of another."
            case .gap: "'myelin table describe TOPIC' shows how its team can repair that, or accept it."
            case .remains: "Let the lake's credentials list and delete old versions, and lift any lock on them."
            }
    }
}
