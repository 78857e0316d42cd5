// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import WireProtocol

extension AdminClient {
    /// All places that have records of a topic, and those that its records come from.
    public func copyGraph(of topic: String) async throws(RPCError) -> Admin.CopyGraphResponse {
        try await call(Admin.copyGraph, .with { $0.topic = topic })
    }

    /// Replaces what the cluster knows of the copies that one link or table has of its topics.
    public func announceCopies(
        _ request: Admin.CopyAnnounceRequest
    ) async throws(RPCError) -> Admin.CopyAnnounceResponse {
        try await call(Admin.copyAnnounce, request)
    }

    /// The orders that wait for an announced copy, and those that its topics have had.
    public func erasureOrders(
        _ request: Admin.ErasureOrdersRequest
    ) async throws(RPCError) -> Admin.ErasureOrdersResponse {
        try await call(Admin.erasureOrders, request)
    }

    public func confirmErasure(_ request: Admin.ErasureConfirmRequest) async throws(RPCError) {
        _ = try await call(Admin.erasureConfirm, request)
    }

    package func reportFailingJobs(_ jobs: [Admin.FailingJob]) async throws(RPCError) {
        _ = try await callApart(Admin.portalAnnounce, .with { $0.failingJobs = jobs })
    }

    public func reportTables(_ report: Admin.TableReport) async throws(RPCError) {
        _ = try await callApart(Admin.portalAnnounce, .with { $0.tables = report })
    }
}
