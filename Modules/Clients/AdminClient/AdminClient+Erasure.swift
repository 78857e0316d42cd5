// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import WireProtocol

extension AdminClient {
    /// Places an order and returns at once. From then on consumers no longer get the subjects' records.
    public func startErasure(_ request: Admin.ErasureStartRequest) async throws(RPCError) -> Admin.ErasureDescription {
        var request = request
        request.knowsVerdicts = true
        return try await call(Admin.erasureStart, request).erasure
    }

    /// The open orders and the latest certified ones, the oldest first.
    ///
    /// - Parameters:
    ///   - ids: Empty means all. An unknown id is left out.
    ///   - topics: Empty means all.
    public func erasures(
        _ ids: [String] = [], of topics: [String] = []
    ) async throws(RPCError) -> [Admin.ErasureDescription] {
        try await call(Admin.erasureList, .with { ($0.ids, $0.topics, $0.knowsVerdicts) = (ids, topics, true) })
            .erasures
    }

    /// For each of `origins`, the latest order that has not erased its dead letters in `topic`.
    public func erasures(
        sparingLettersOf origins: [String], in topic: String, areUnmarked: Bool
    ) async throws(RPCError) -> [Admin.ErasureDescription] {
        let request = Admin.ErasureListRequest.with {
            ($0.topics, $0.lettersTopic, $0.areLettersUnmarked, $0.knowsVerdicts) = (origins, topic, areUnmarked, true)
        }
        return try await call(Admin.erasureList, request).erasures
    }

    /// A certified order with the text of its certificate.
    public func erasureCertificate(_ id: String) async throws(RPCError) -> Admin.ErasureDescription {
        try await call(Admin.erasureCertificate, .with { ($0.id, $0.knowsVerdicts) = (id, true) }).erasure
    }
}
