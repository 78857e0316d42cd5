// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import Primitives

/// The broker that a request is for.
package enum RequestTarget: Hashable, Sendable {
    case leader(TopicPartition)
    case groupCoordinator(String)
    case transactionCoordinator(String)
}

extension MyelinClient {
    /// Sends a request once, for a caller that has its own rules for retries.
    package func send<Request: ProtocolRequest>(
        _ request: Request, version: Int16, to target: RequestTarget, withinMilliseconds milliseconds: Int64
    ) async throws(ClientError) -> Request.Response {
        let session =
            switch target {
            case .leader(let partition): try await cluster.leader(of: partition, .scan)
            case .groupCoordinator(let id): try await cluster.coordinator(of: .group(id), .scan)
            case .transactionCoordinator(let id): try await cluster.coordinator(of: .transactions(of: id), .scan)
            }
        return try await session.call(request, newest: version, withinMilliseconds: milliseconds)
    }

    /// Has the next request look its broker up again. Coordinators are looked up for each request anyway.
    package func forget(_ target: RequestTarget) async {
        if case .leader(let partition) = target { await cluster.forget(partition.topic) }
    }
}
