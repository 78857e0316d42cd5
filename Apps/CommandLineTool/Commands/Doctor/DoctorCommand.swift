// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import Transport
import WireProtocol

struct DoctorCommand: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Diagnoses problems and suggests fixes.",
        discussion: """
            Asks a broker to examine the cluster, and compares the builds and certificates of all nodes. Where no node answers, looks at the address from here: is \
            the name known, the port open, and who speaks there? Exits with 1 when something is wrong or was not \
            checked; infos alone are not. Every broker writes a few records to a scratch log, reads them back and \
            removes it.

            EXAMPLES:
              myelin doctor
              myelin doctor --cluster 127.0.0.1:9092
              myelin doctor --output json | jq -r '.findings[].summary'
            """)

    @Argument(help: "Names of checks to run. Default: all.")
    var checks: [String] = []

    @Flag(help: "Also shows what each check has compared.")
    var evidence = false

    @OptionGroup var common: CommonOptions

    func run(in context: CommandEnvironment) async throws {
        let address = try common.connection.address(in: context)
        let answer = try await examine(address)
        try Task.checkCancellation()
        let report = DoctorReport(
            address: address.text, findings: answer.findings.map { $0.repeating(common.connection) },
            checksRun: [Diagnosis.checkName] + answer.checksRun, verdict: answer.verdict, showsEvidence: evidence)
        try context.show(report, as: common.output)
        if report.isWrong { throw UnhealthyResult() }
    }

    /// The findings of the first node that answers. If none answers, the findings say why.
    private func examine(_ address: NodeAddress) async throws -> Admin.DoctorResponse {
        var silences: [Admin.Finding] = []
        for node in address.nodes {
            let client = try address.client(of: node, deadlineMilliseconds: 10_000)
            let result = await answer(of: client)
            await client.close()
            switch result {
            case .success(let answer): return answer
            case .failure(let error):
                silences.append(Diagnosis(client.rpc.address, error, triesKafkaPort: true).finding)
            }
        }
        return .with { $0.findings = silences }
    }

    private func answer(of client: AdminClient) async -> Result<Admin.DoctorResponse, RPCError> {
        do throws(RPCError) {
            return .success(try await client.doctor(checks: checks, mayWrite: true))
        } catch {
            return .failure(error)
        }
    }
}

struct DoctorReport: Report {
    let address: String
    let findings: [Admin.Finding]
    let checksRun: [String]
    var verdict = Admin.Verdict()
    var showsEvidence = false

    /// Whether any finding is more severe than info, or a check has not passed. The exit status is then 1.
    var isWrong: Bool {
        findings.contains { $0.severity.rawValue > Admin.Severity.info.rawValue }
            || verdict.checks.contains { $0.result != .passed }
    }

    var document: JSONValue {
        [
            "cluster": .string(address), "isWell": .boolean(!isWrong),
            "findings": .fields(of: findings), "checksRun": .strings(checksRun), "verdict": verdict.document,
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        let severities = Admin.Severity.allCases.sorted { $0.rawValue > $1.rawValue }
        let groups = severities.flatMap { severity in
            let found = findings.filter { $0.severity == severity }
            return found.isEmpty ? [] : lines(found, severity, terminal)
        }
        let well = TextStyle.good.applied(to: "all is well", on: terminal) + " with \(address)"
        let checks = "\(Units.count(Int64(checksRun.count), "check")) ran: \(checksRun.joined(separator: ", "))"
        return groups + (isWrong ? [] : [well])
            + (showsEvidence ? verdict.table(on: terminal) : TextWidth.wrap(checks, to: terminal.width))
    }

    private func lines(_ findings: [Admin.Finding], _ severity: Admin.Severity, _ terminal: Terminal) -> [String] {
        let details: [String] = findings.flatMap { finding in
            ["  \(finding.subject): \(finding.summary)", "    \(finding.remedy)", "    $ \(finding.command)"]
        }
        let shown: [String] = details.filter { $0.contains { $0 != " " && $0 != "$" } }.map(\.printable)
        return [severity.style.applied(to: "\(severity)", on: terminal)] + shown + [""]
    }
}

extension Admin.Finding {
    /// The finding with the connection options added to the commands that it suggests.
    fileprivate func repeating(_ connection: ConnectionOptions) -> Self {
        var finding = self
        finding.remedy = connection.repeated(in: remedy)
        finding.command = connection.repeated(in: command)
        return finding
    }
}

extension Admin.Severity {
    var style: TextStyle {
        switch self {
        case .unspecified, .info: .bold
        case .warning: .warning
        case .error, .critical: .bad
        }
    }
}
