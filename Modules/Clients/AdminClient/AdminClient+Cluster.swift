// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
internal import Primitives
public import WireProtocol

extension AdminClient {
    /// The cluster's nodes and identity, as known to the node that answers.
    public func clusterInfo() async throws(RPCError) -> Admin.ClusterInfoResponse {
        try await call(Admin.clusterInfo, Admin.ClusterInfoRequest())
    }

    /// The cluster's overall health and the checks that it is based on.
    public func health() async throws(RPCError) -> Admin.HealthResponse {
        try await call(Admin.health, Admin.HealthRequest())
    }

    /// Diagnoses the cluster and returns its problems with remedies, worst first.
    ///
    /// - Parameters:
    ///   - checks: Names of checks to run; empty runs all.
    ///   - mayWrite: Whether "all" includes writing records to each broker's disk and reading them back.
    public func doctor(checks: [String] = [], mayWrite: Bool = false) async throws(RPCError) -> Admin.DoctorResponse {
        var response = try await examine(checks: checks, mayWrite: mayWrite)
        response.resolveCauses()
        response.applyAcknowledgements()
        return response
    }

    private func examine(checks: [String], mayWrite: Bool) async throws(RPCError) -> Admin.DoctorResponse {
        let ofNodes = Admin.NodeReport.checkNames.filter { checks.isEmpty || checks.contains($0) }
        let ofBroker = checks.filter { !ofNodes.contains($0) || $0 == Admin.NodeReport.diskCheck }
        let asksBroker = checks.isEmpty || !ofBroker.isEmpty
        var response = Admin.DoctorResponse()
        if asksBroker {
            response = try await call(Admin.doctor, .with { ($0.checks, $0.mayWrite) = (ofBroker, mayWrite) })
        }
        guard !ofNodes.isEmpty else { return response }
        do throws(RPCError) {
            let list = try await nodeList(includingHealth: true)
            if !asksBroker { response.acknowledgements = list.acknowledgements }
            NodeChecks(list.processes, expectsPortal: list.expectsPortal, failingJobs: list.failingJobs)
                .add(ofNodes, to: &response)
        } catch {
            guard asksBroker else { throw error }
            // What the broker has found still counts.
            let place = response.findings.firstIndex { $0.severity == .info } ?? response.findings.endIndex
            let gap = Admin.Finding.notChecked(ofNodes, of: "cluster", because: error.message, remedy: error.remedy)
            response.findings.insert(gap, at: place)
            for name in ofNodes { response.add(Admin.Check(name, unknownBecause: error.message)) }
        }
        return response
    }

}
