// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import KafkaRouting
package import MyelinClient
package import Primitives

/// The brokers as the application of one derived topic sees them, with its ACLs, masks and quotas. Each call has a
/// deadline, and calls may overlap.
package protocol ApplicationBrokers: Sendable {
    /// Sends a request once. After an error it may still take effect, at any later time.
    func send<Request: ProtocolRequest>(_ request: Request, version: Int16, to target: RequestTarget)
        async throws(ClientError) -> Request.Response

    /// Has the next request look its broker up again.
    func forget(_ target: RequestTarget) async

    func close() async

    /// One fetch of committed batches.
    func continuations(of positions: [(TopicPartition, ReadPosition)], in topic: TopicID, byteCountMax: Int) async
        -> [TopicPartition: Continuation]
}
