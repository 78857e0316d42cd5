// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import Primitives
internal import Text
internal import WireProtocol

/// The checks that read the reports of all processes, whatever their role.
package struct NodeChecks {
    /// As in the alert `MyelinCertificateEnds`.
    private static let noticeMilliseconds = 7 * Milliseconds.day

    private let known: [Admin.NodeReport]
    private let unknown: [Admin.NodeReport]
    private let expectsPortal: Bool
    private let failingJobs: [Admin.FailingJob]

    /// - Parameter expectsPortal: Whether the cluster has a portal's data.
    package init(_ reports: [Admin.NodeReport], expectsPortal: Bool = false, failingJobs: [Admin.FailingJob] = []) {
        self.failingJobs = failingJobs
        self.expectsPortal = expectsPortal
        known = reports.filter { $0.error == nil }
        unknown = reports.filter { $0.error != nil }
    }

    /// Passed if every process has reported the same build.
    package var builds: Admin.Check {
        var check = result(of: Admin.NodeReport.buildsCheck, mixedBuilds, count: known.count, "nodes")
        if check.result == .passed, let first = known.first {
            let limit = first.commit == "unknown" ? ", compared by version alone: the build names no commit" : ""
            check.evidence += "; all run \(first.version)\(limit)"
        }
        return check
    }

    /// Adds the checks with these names to what the doctor of a broker has found.
    package func add(_ names: [String], to response: inout Admin.DoctorResponse) {
        let results = addHealth(names.filter(Admin.NodeReport.healthCheckNames.contains), to: &response.findings)
        // The doctor names a cause once, so a node that it has found to be down needs no second finding.
        let absences = response.findings.filter {
            $0.isUnknown || Admin.DoctorResponse.absenceChecks.contains($0.check)
        }
        let named = Set(absences.filter(\.isProblem).map(\.subject))
        for report in unknown where !named.contains(report.name) {
            response.findings.append(
                .notChecked(
                    names, of: report.name, because: report.error?.message ?? "", remedy: report.error?.remedy ?? ""))
        }
        if names.contains(Admin.NodeReport.buildsCheck) {
            response.findings += mixedBuilds
            response.verdict.checks.append(builds)
        }
        if names.contains(Admin.NodeReport.certificatesCheck) {
            let findings = known.flatMap(Self.findings(about:))
            response.findings += findings
            response.verdict.checks.append(
                result(
                    of: Admin.NodeReport.certificatesCheck, findings, count: known.reduce(0) { $0 + $1.material.count },
                    "certificates and revocation lists"))
        }
        for result in results { response.add(result) }
        let ofBrokers = response.checksRun
        response.checksRun += names.filter { !ofBrokers.contains($0) }
        response.findings = response.findings.enumerated().sorted {
            ($1.element.severity.rawValue, $0.offset) < ($0.element.severity.rawValue, $1.offset)
        }.map(\.element)
    }

    /// Runs the checks that need the processes' `health`.
    private func addHealth(_ names: [String], to findings: inout [Admin.Finding]) -> [Admin.Check] {
        guard !names.isEmpty else { return [] }
        let checks = ProcessChecks(
            known + unknown, expectsPortal: expectsPortal, failingJobs: failingJobs, foundByBrokers: findings)
        return names.map { name in
            let outcome = checks.run(name)
            findings += outcome.findings
            let check = result(of: name, outcome.findings.filter { !$0.isUnknown }, count: outcome.count, outcome.items)
            guard let gap = outcome.findings.first(where: \.isUnknown) else { return check }
            return Admin.Check(
                name, unknownBecause: "\(gap.subject): \(gap.summary)", remedy: gap.remedy, flaws: check.flaws)
        }
    }

    private func result(of name: String, _ findings: [Admin.Finding], count: Int, _ items: String) -> Admin.Check {
        let flaws = findings.filter { $0.severity != .info }.map {
            Admin.Flaw($0.subject.replacing(" ", with: ":", maxReplacements: 1), $0.summary, remedy: $0.remedy)
        }
        guard unknown.isEmpty, !known.isEmpty else {
            let reasons = Dictionary(grouping: unknown) { $0.error?.message ?? "" }
                .map { "\($0.value.map(\.name).joined(separator: ", ")): \($0.key)" }.sorted()
            return Admin.Check(
                name, unknownBecause: reasons.isEmpty ? "no node has reported" : reasons.joined(separator: "; "),
                remedy: unknown.first?.error?.remedy ?? "", flaws: flaws)
        }
        return Admin.Check(name, compared: count, of: count, items, flaws: flaws)
    }

    private var mixedBuilds: [Admin.Finding] {
        let builds = Dictionary(grouping: known, by: \.version).sorted { $0.key < $1.key }
        guard builds.count > 1 else { return [] }
        let list = builds.map { "\($0.key) on \($0.value.map(\.name).joined(separator: ", "))" }
        return [
            .with {
                ($0.check, $0.severity, $0.subject) = (Admin.NodeReport.buildsCheck, .warning, "cluster")
                $0.summary = "The nodes run different builds: \(list.joined(separator: "; "))."
                $0.remedy = "Install one build on every machine, and restart the nodes that run another."
                $0.command = "myelin version"
            }
        ]
    }

    private static func findings(about node: Admin.NodeReport) -> [Admin.Finding] {
        var findings: [Admin.Finding] = []
        func add(_ severity: Admin.Severity, _ summary: String, _ remedy: String) {
            // Several listeners may refuse one file.
            guard !findings.contains(where: { $0.summary == summary }) else { return }
            findings.append(
                .with {
                    ($0.check, $0.severity, $0.subject) = (Admin.NodeReport.certificatesCheck, severity, node.name)
                    ($0.summary, $0.remedy) = (summary, remedy)
                })
        }
        for exposure in node.exposures {
            add(.error, "The cluster has TLS, but \(exposure).", "Change the setting, and restart the portal.")
        }
        for item in node.material { examine(item, of: node, add) }
        return findings
    }

    private static func examine(
        _ item: Admin.NodeMaterial, of node: Admin.NodeReport, _ add: (Admin.Severity, String, String) -> Void
    ) {
        let left = item.endsAt.rawValue.clampedMinus(node.wallClock.rawValue)
        let span = Wording.duration(milliseconds: Int64(clamping: left.magnitude))
        let what = "'\(item.subject)' in \(item.file)"
        if item.kind == "revocations" {
            // Authorities issue lists every few days, so only a late one is worth telling.
            if left < 0 {
                add(
                    .warning, "The revocation list of \(what) was due for an update \(span) ago.",
                    "Put the authority's current list in its place: this one may lack revocations.")
            }
        } else if left < noticeMilliseconds {
            add(
                left < 0 ? .critical : .warning,
                "The \(item.kind) \(what) " + (left < 0 ? "expired \(span) ago." : "expires in \(span)."),
                item.kind == "authority"
                    ? "Add a new authority to the file, issue new certificates, then remove this one."
                    : "Renew it and replace the file: the node loads it without a restart.")
        }
        if !item.refusal.isEmpty {
            add(
                .error, "The node refuses its changed TLS files, and keeps the previous ones: \(item.refusal).",
                "Correct the files. Until then, no change to its authorities or revocation lists applies either.")
        }
        // Kafka clients may skip the check of the name, or go through a proxy.
        if !item.missingHosts.isEmpty {
            add(
                .info, "The certificate \(what) does not name \(item.missingHosts.joined(separator: ", ")).",
                "Issue one for each host that the node advertises, or clients that check the name cannot connect.")
        }
    }
}
