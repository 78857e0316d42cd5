// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import WireProtocol

extension AdminClient {
    /// All places that have records of a topic, and those that its records come from.
    public func copyGraph(of topic: String) async throws(RPCError) -> Admin.CopyGraphResponse {
        try await call(Admin.copyGraph, .with { $0.topic = topic })
    }
}
