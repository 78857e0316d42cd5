// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import WireProtocol

/// The doctor's checks of each process's readiness, disk, lake and SQL sandbox.
struct ProcessChecks {
    typealias Process = (report: Admin.NodeReport, health: Admin.NodeHealth)

    /// Only brokers store segments, so the other roles need far less room.
    private static let freeByteCountMin: Int64 = 50 << 20
    /// The brokers' checks that explain why their subject is not ready.
    private static let explainingChecks: Set = ["log-directory", "fenced-brokers", "broker-fitness", "quorum"]

    private let reports: [Admin.NodeReport]
    /// Those that have given a current report.
    private let running: [Process]
    private let expectsPortal: Bool
    private let failingJobs: [Admin.FailingJob]
    private let explanations: [Admin.Finding]

    init(
        _ reports: [Admin.NodeReport], expectsPortal: Bool, failingJobs: [Admin.FailingJob],
        foundByBrokers: [Admin.Finding]
    ) {
        self.reports = reports
        self.expectsPortal = expectsPortal
        self.failingJobs = failingJobs
        running = reports.filter { $0.error == nil }.compactMap { report in report.health.map { (report, $0) } }
        explanations = foundByBrokers.filter { $0.isProblem && Self.explainingChecks.contains($0.check) }
    }

    /// - Parameter name: One of `NodeReport.healthCheckNames`.
    /// - Returns: The findings, and what the check has looked at.
    func run(_ name: String) -> (findings: [Admin.Finding], count: Int, items: String) {
        switch name {
        case Admin.NodeReport.processesCheck:
            let findings = missingPortal + silent + running.compactMap(unready) + failingJobs.map(failing)
            return (findings, running.count, "processes")
        case Admin.NodeReport.diskCheck:
            let others = running.filter { $0.report.role != .broker }
            return (others.compactMap(diskSpace), others.count, "other processes")
        case Admin.NodeReport.zonesCheck:
            return (ZoneCheck(reports).findings, running.count { !$0.health.zone.isEmpty }, "processes with a zone")
        case Admin.NodeReport.lakeCheck:
            let users = running.filter { $0.report.role == .portal }
            return (lakes(of: users), users.count, "portals and lake workers")
        case Admin.NodeReport.sandboxCheck: return (running.compactMap(sandbox), running.count, "processes")
        default: preconditionFailure("\(name) is not a check of processes")
        }
    }

    private var portals: [Admin.NodeReport] { reports.filter { $0.role == .portal && !$0.isLakeWorker } }

    private var missingPortal: [Admin.Finding] {
        guard expectsPortal, !portals.contains(where: { $0.error == nil }) else { return [] }
        return [
            Admin.Finding(
                check: Admin.NodeReport.processesCheck, .error, "portals",
                "The cluster has a portal's data, but no portal runs: its pages, API and background jobs are down.",
                "Start myelin-portal. If it runs, its log says why it does not reach the brokers.")
        ]
    }

    /// The brokers' own checks report silent brokers and controllers.
    private var silent: [Admin.Finding] {
        reports.filter { $0.role == .portal }.compactMap { report in
            guard let error = report.error else { return nil }
            let finding = Admin.Finding(
                check: Admin.NodeReport.processesCheck, .warning, report.name,
                "The process is down or cut off: \(error.message).", error.remedy)
            return report.isLakeWorker
                ? finding.caused(byCheck: "tables", of: "lake") : finding.caused(byCheck: finding.check, of: "portals")
        }
    }

    private func unready(_ process: Process) -> Admin.Finding? {
        let report = process.report
        guard !report.obstacle.isEmpty else { return nil }
        let isOutage =
            report.role == .portal && !report.isLakeWorker
            && !portals.contains { $0.error == nil && $0.obstacle.isEmpty }
        let finding = Admin.Finding(
            check: Admin.NodeReport.processesCheck, isOutage ? .error : .warning, report.name,
            "The process is not ready: \(report.obstacle).", "Unless it is just starting or stopping, read its log.")
        if process.health.disk?.severity(byteCountMin: Self.freeByteCountMin) == .critical {
            return finding.caused(byCheck: Admin.NodeReport.diskCheck, of: report.name)
        }
        let cause = explanations.first {
            $0.subject == report.name || $0.subject == "controllers" && $0.severity == .critical
        }
        return cause.map { finding.caused(byCheck: $0.check, of: $0.subject) } ?? finding
    }

    private func failing(_ job: Admin.FailingJob) -> Admin.Finding {
        let reason = job.reason.hasSuffix(".") ? job.reason : job.reason + "."
        return Admin.Finding(
            check: Admin.NodeReport.processesCheck, .error, "portal job \(job.name)",
            "This background job keeps failing in environment '\(job.environment)': \(reason)",
            "Remove the cause. The portal retries the job by itself, and logs each new error.")
    }

    private func diskSpace(_ process: Process) -> Admin.Finding? {
        let folder = process.health.dataDirectory
        guard let disk = process.health.disk else {
            return .notChecked(
                [Admin.NodeReport.diskCheck], of: process.report.name,
                because: "the file system of \(folder) reports no size", remedy: "Check that its volume is mounted.")
        }
        return disk.severity(byteCountMin: Self.freeByteCountMin).map {
            Admin.Finding(
                check: Admin.NodeReport.diskCheck, $0, process.report.name,
                "\(disk.freeText) are free for \(folder). On a full disk, the process can store no change.",
                "Enlarge that disk, or remove other files from it.")
        }
    }

    private func lakes(of users: [Process]) -> [Admin.Finding] {
        let lakes = Dictionary(grouping: users, by: \.health.store).sorted { $0.key < $1.key }
        guard lakes.count > 1 else { return [] }
        let list = lakes.map { lake, users in
            "\(lake.isEmpty ? "none" : lake) on \(users.map(\.report.name).joined(separator: ", "))"
        }
        return [
            Admin.Finding(
                check: Admin.NodeReport.lakeCheck, .error, "lake",
                "The portals and lake workers have different lakes: \(list.joined(separator: "; ")).",
                "Set the same myelin.lake.url on all of them, and restart those that change.")
        ]
    }

    private func sandbox(_ process: Process) -> Admin.Finding? {
        let missing = process.health.missingSandboxLayers
        guard !missing.isEmpty else { return nil }
        let (severity, effect): (Admin.Severity, String) =
            if process.report.isLakeWorker, process.health.requiresSandbox {
                (.warning, "The lake worker keeps its tables, and stops derived topics.")
            } else if process.health.requiresSandbox {
                (.error, "The portal refuses SQL.")
            } else {
                (.warning, "Tenants' SQL runs with less isolation; myelin.sql.sandbox=required would refuse it.")
            }
        return Admin.Finding(
            check: Admin.NodeReport.sandboxCheck, severity, process.report.name,
            "The SQL sandbox is incomplete: it lacks \(missing.joined(separator: " and ")). \(effect)",
            "Run it on Linux 5.13 or later with Landlock enabled, and allow the landlock and seccomp system calls in "
                + "its container. See docs/guides/sql.md.")
    }
}
