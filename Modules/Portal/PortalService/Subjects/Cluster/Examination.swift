// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Dispatch
internal import PortalAPI
internal import Primitives
internal import Transport
internal import WireProtocol

/// What `myelin doctor` would find with the portal's addresses.
struct Examination: Sendable {
    var findings: [FindingView] = []
    var passedChecks: [String] = []
    var unknownChecks: [String] = []

    init(of admin: AdminClient) async {
        do throws(RPCError) {
            let response = try await admin.doctor()
            findings = response.findings.map(FindingView.init)
            passedChecks = response.verdict.checks.filter { $0.result == .passed }.map(\.name)
            unknownChecks = response.verdict.checks.filter { $0.result == .unknown }.map(\.name)
        } catch {
            guard !Task.isCancelled else { return }
            let addresses = admin.namedAddresses
            findings = await withCheckedContinuation { continuation in
                DispatchQueue.global().async {
                    continuation.resume(
                        returning: addresses.map { FindingView(Diagnosis($0, error, triesKafkaPort: false).finding) })
                }
            }
        }
    }
}

extension FindingView {
    fileprivate init(_ finding: Admin.Finding) {
        let note =
            finding.acknowledgedUntil == nil ? "" : " An operator has acknowledged this: \(finding.acknowledgedReason)"
        self.init(
            check: finding.check, severity: "\(finding.severity)", subject: finding.subject,
            summary: finding.summary + note,
            remedy: finding.remedy, command: finding.command, isUnknown: finding.isUnknown,
            isAcknowledged: finding.acknowledgedUntil != nil,
            cause: finding.causeCheck.isEmpty ? nil : "\(finding.causeCheck) \(finding.causeSubject)")
    }
}
