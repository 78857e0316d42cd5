// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import WireProtocol

extension AdminClient {
    package func reportFailingJobs(_ jobs: [Admin.FailingJob]) async throws(RPCError) {
        try await call(Admin.portalAnnounce, .with { $0.failingJobs = jobs })
    }

    public func reportTables(_ report: Admin.TableReport) async throws(RPCError) {
        try await call(Admin.portalAnnounce, .with { $0.tables = report })
    }
}
