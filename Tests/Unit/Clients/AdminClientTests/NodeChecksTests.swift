// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import Testing
import WireProtocol

@Suite("the checks of all nodes' reports")
struct NodeChecksTests {
    private func report(_ role: NodeRole, version: String = "1+a", _ material: [Admin.NodeMaterial] = [])
        -> Admin.NodeReport
    {
        .with {
            ($0.role, $0.nodeID, $0.host, $0.port) = (role, NodeID(1), "p", 80)
            ($0.version, $0.material, $0.wallClock) = (version, material, Timestamp(0))
        }
    }

    private func item(_ kind: String, days: Int64) -> Admin.NodeMaterial {
        .with { ($0.kind, $0.file, $0.subject, $0.endsAt) = (kind, "f", "CN=x", Timestamp(days * 86_400_000)) }
    }

    private func doctor(_ reports: [Admin.NodeReport]) -> Admin.DoctorResponse {
        var response = Admin.DoctorResponse()
        NodeChecks(reports).add(["builds", "certificates"], to: &response)
        return response
    }

    @Test("another build on a node of any role fails", arguments: [NodeRole.broker, .controller, .portal])
    func mixed(role: NodeRole) {
        let roles = [NodeRole.broker, .controller, .portal]
        #expect(doctor(roles.map { report($0) }).verdict.result == .passed)
        let response = doctor(roles.map { report($0, version: $0 == role ? "1+b" : "1+a") })
        #expect(response.verdict.checks.map(\.result) == [.failed, .passed])
        #expect(response.findings.first?.summary.contains("1+b on \(role) ") == true)
    }

    @Test("a node without a report makes both checks unknown")
    func missing() {
        let silent = Admin.NodeReport(missing: .controller, NodeID(2), because: RPCError(.unreachable, "no route"))
        let response = doctor([report(.broker), silent])
        #expect(response.verdict.checks.map(\.result) == [.unknown, .unknown])
        #expect(response.findings.map(\.subject) == ["controller 2"] && response.findings[0].isUnknown)
        #expect(response.findings[0].summary.contains("no route"))
    }

    @Test("certificates and authorities are told a week ahead, a revocation list only when it is late")
    func expiry() {
        func severities(_ item: Admin.NodeMaterial) -> [Admin.Severity] {
            doctor([report(.portal, [item])]).findings.map(\.severity)
        }
        for kind in ["certificate", "authority"] {
            #expect([8, 6, -1].map { severities(item(kind, days: $0)) } == [[], [.warning], [.critical]])
        }
        #expect([1, -1].map { severities(item("revocations", days: $0)) } == [[], [.warning]])
        var refused = item("certificate", days: 90)
        refused.refusal = "f has no key"
        #expect(severities(refused) == [.error])
    }
}
