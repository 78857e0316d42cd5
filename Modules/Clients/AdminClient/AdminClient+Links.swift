// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import WireProtocol

extension AdminClient {
    /// The deadline of calls in which a broker talks to the source, and may create thousands of topics.
    private static let linkMilliseconds: Int64 = 120_000

    /// This cluster's links with their mirrors, and the copies that other clusters have of its topics.
    public func linkStatus(
        _ request: Admin.LinkStatusRequest = .init()
    ) async throws(RPCError) -> Admin.LinkStatusResponse {
        try await allPages(of: Admin.linkStatus, request)
    }

    /// Tells the keeper of a link whether the standby's portal could go on with the mirrored rows.
    public func reportPortal(_ report: Admin.PortalReportRequest) async throws(RPCError) {
        _ = try await call(Admin.portalReport, report)
    }

    /// Reaches the source, stores the link, and returns when the mirrors exist.
    public func createLink(_ request: Admin.LinkCreateRequest) async throws(RPCError) -> Admin.LinkChangeResponse {
        try await call(Admin.linkCreate, request, withinMilliseconds: Self.linkMilliseconds)
    }

    /// Changes a link, and returns when the topics that it newly selects have their mirrors.
    public func alterLink(_ request: Admin.LinkAlterRequest) async throws(RPCError) -> Admin.LinkChangeResponse {
        try await call(Admin.linkAlter, request, withinMilliseconds: Self.linkMilliseconds)
    }

    /// Compares the standby with its source, and keeps the result.
    public func drillLink(_ request: Admin.LinkDrillRequest) async throws(RPCError) -> Admin.LinkDrillResponse {
        let wait = max(request.timeoutMilliseconds, Admin.LinkDrillRequest.timeoutMillisecondsDefault)
        return try await call(Admin.linkDrill, request, withinMilliseconds: wait + Self.linkMilliseconds)
    }

    /// Promotes or fails over, and returns when the mirrors take writes.
    public func takeOver(_ request: Admin.LinkTakeOverRequest) async throws(RPCError) -> Admin.LinkSwitchResponse {
        try await call(
            Admin.linkTakeOver, request, withinMilliseconds: request.timeoutMilliseconds + Self.linkMilliseconds)
    }

    /// Returns when the former source has saved and cut what only it had, and mirrors its successor.
    public func failBack(_ request: Admin.LinkFailbackRequest) async throws(RPCError) -> Admin.LinkSwitchResponse {
        try await call(
            Admin.linkFailback, request, withinMilliseconds: request.timeoutMilliseconds + Self.linkMilliseconds)
    }

    /// Removes a link. Its mirrors become ordinary topics.
    public func deleteLink(
        _ name: String, validateOnly: Bool = false
    ) async throws(RPCError) -> Admin.LinkDeleteResponse {
        try await call(
            Admin.linkDelete, .with { ($0.name, $0.validateOnly) = (name, validateOnly) },
            withinMilliseconds: Self.linkMilliseconds)
    }

    /// Has this cluster forget the copies of a target that is gone for good, and returns them.
    public func forgetCopies(_ request: Admin.LinkForgetRequest) async throws(RPCError) -> Admin.LinkForgetResponse {
        try await call(Admin.linkForget, request)
    }
}
