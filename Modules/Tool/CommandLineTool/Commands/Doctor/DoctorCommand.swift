// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Transport
import WireProtocol

struct DoctorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Diagnoses problems and suggests fixes.",
        discussion: """
            Without a subcommand it runs all checks, or those that you name.

            EXAMPLES:
              myelin doctor
              myelin doctor disk-space zones --evidence
              myelin doctor acknowledge zones 'zone a' --until 2027-12-31 \\
                --reason 'A third zone is ordered'
            """,
        subcommands: [DoctorRun.self, DoctorAcknowledge.self, DoctorAcknowledgements.self, DoctorWithdraw.self],
        defaultSubcommand: DoctorRun.self)
}

struct DoctorRun: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "run", abstract: "Runs the checks.",
        discussion: """
            Asks a broker to examine the cluster, and compares the reports of all processes. If no broker answers, it \
            probes the address from here. Exits with 1 when something is wrong or was not checked, apart from infos \
            and acknowledged findings. Every broker writes a few records to a scratch log, reads them back and \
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
            checksRun: [Diagnosis.checkName] + answer.checksRun, verdict: answer.verdict, isWell: answer.isWell,
            showsEvidence: evidence)
        try context.show(report, as: common.output)
        if common.connection.reachesOnlyPortal(in: context) { throw Failure.needsRPCPort }
        if !report.isWell { throw UnhealthyResult() }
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
