// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import Testing
import WireProtocol

@Suite("the doctor's checks of every process, causes and acknowledgements")
struct ProcessChecksTests {
    private func report(_ role: NodeRole, _ change: (inout Admin.NodeHealth) -> Void = { _ in }) -> Admin.NodeReport {
        var health = Admin.NodeHealth()
        health.disk = .with { $0.freeByteCount = 1 << 40 }
        health.isVoter = role == .controller
        change(&health)
        var report = Admin.NodeReport()
        report.role = role
        report.host = "p"
        report.health = health
        return report
    }

    private func doctor(
        _ reports: [Admin.NodeReport], expectsPortal: Bool = false, acknowledged: [String] = []
    ) -> Admin.DoctorResponse {
        var response = Admin.DoctorResponse()
        response.acknowledgements = acknowledged.map { "v1|\($0)|1|known" }
        NodeChecks(reports, expectsPortal: expectsPortal).add(Admin.NodeReport.checkNames, to: &response)
        response.resolveCauses()
        response.applyAcknowledgements()
        return response
    }

    private func found(_ reports: [Admin.NodeReport]) -> [String] {
        doctor(reports).findings.map { "\($0.check) \($0.severity)" }
    }

    @Test("a job of a portal that keeps failing is an error, with its reason", arguments: ["", "."])
    func failingJob(ending: String) {
        var response = Admin.DoctorResponse()
        let job = Admin.FailingJob.with { ($0.name, $0.reason) = ("reconciliation", "too many ACLs" + ending) }
        NodeChecks([report(.broker)], failingJobs: [job]).add(Admin.NodeReport.checkNames, to: &response)
        #expect(response.findings.map { "\($0.subject) \($0.severity)" } == ["portal job reconciliation error"])
        #expect(response.findings.allSatisfy { $0.summary.hasSuffix(": too many ACLs.") })
    }

    @Test("a large disk is judged by its share")
    func share() {
        let percents: [Int64] = [18, 9, 1]
        let results = percents.map { percent in
            var disk = Admin.DiskSpace()
            disk.usableByteCount = 100 << 34
            disk.freeByteCount = percent << 34
            return found([report(.controller) { $0.disk = disk }])
        }
        #expect(results == [[], ["disk-space warning"], ["disk-space error"]])
    }

    @Test("a zone must not have half of the voters")
    func voters() {
        let results = ["abc", "aab", "aabbc", "aabc", "aaa", "a"].map { zones in
            found(zones.map { zone in report(.controller) { $0.zone = "\(zone)" } })
        }
        #expect(results == [[], ["zones warning"], [], ["zones warning"], ["zones info"], []])
    }

    @Test("readers without a rack are named where the brokers are in several zones", arguments: ["a", "b"])
    func racklessReaders(otherZone: String) {
        var broker = report(.broker) { $0.zone = "a" }
        broker.health?.racklessReaders = ["shop.app at 10.0.0.7"]
        let findings = doctor([broker, report(.broker) { $0.zone = otherZone }]).findings
        #expect(findings.map { $0.summary.contains("shop.app at 10.0.0.7") } == (otherZone == "a" ? [] : [true]))
    }

    @Test("an incomplete sandbox and different lakes are named")
    func portals() {
        var portal = report(.portal) { $0.missingSandboxLayers = ["Landlock"] }
        #expect(found([portal]) == ["sql-sandbox warning"])
        portal.health?.requiresSandbox = true
        #expect(found([portal]) == ["sql-sandbox error"])
        #expect(found([report(.portal), report(.portal) { $0.store = "s3://lake" }]) == ["lake-store error"])
    }

    @Test("an acknowledgement covers a cause with its effects, and no other subject or worse severity")
    func acknowledged() {
        var portal = report(.portal) { $0.disk = Admin.DiskSpace() }
        portal.obstacle = "the disk is full"
        #expect(doctor([portal]).findings.map(\.causeCheck) == ["", "disk-space"])
        let entries = [
            "disk-space|portal p|critical", "disk-space|portal p|error", "disk-space|portal q|critical",
            "processes|portal p|critical",
        ]
        #expect(entries.map { doctor([portal], acknowledged: [$0]).isWell } == [true, false, false, false])
    }

    @Test("the only portal is down: its acknowledgement changes the exit status, and not the verdict")
    func onlyPortal() {
        var silent = report(.portal)
        silent.error = RPCError(.unavailable, "it has not reported")
        #expect(doctor([report(.broker)], expectsPortal: true).findings.map(\.subject) == ["portals"])
        let response = doctor(
            [report(.broker), silent], expectsPortal: true, acknowledged: ["processes|portals|error"])
        #expect(response.findings.map(\.causeSubject) == ["", "portals"])
        #expect(response.isWell)
        #expect(response.verdict.result == .failed)
    }

    @Test("an effect names its root cause, and none that is missing or leads back to it")
    func chains() {
        var response = Admin.DoctorResponse()
        response.findings = [("a", "b"), ("b", "c"), ("c", "gone"), ("x", "x")].map { check, cause in
            Admin.Finding(check: check, .error, "broker 1", "", "").caused(byCheck: cause, of: "broker 1")
        }
        response.resolveCauses()
        #expect(response.findings.map(\.causeCheck) == ["c", "c", "", ""])
    }
}
