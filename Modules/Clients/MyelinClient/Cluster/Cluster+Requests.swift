// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import KafkaRouting
internal import Primitives

extension MyelinClient {
    /// Sends a request once, for a caller that has its own rules for retries.
    package func send<Request: ProtocolRequest>(
        _ request: Request, version: Int16, to target: RequestTarget, withinMilliseconds milliseconds: Int64
    ) async throws(ClientError) -> Request.Response {
        try await cluster.session(with: target, .scan).call(request, newest: version, withinMilliseconds: milliseconds)
    }

    /// Has the next request look its broker up again. Coordinators are looked up for each request anyway.
    package func forget(_ target: RequestTarget) async {
        if case .leader(let partition) = target { await cluster.forget(partition.topic) }
    }
}
