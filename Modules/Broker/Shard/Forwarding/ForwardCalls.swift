// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Settings
package import WireProtocol

/// How one shard calls `Replicas.forward`. Unlike `PeerCalls` it takes attachments, because a batch can be larger than
/// a message.
package protocol ForwardCalls: AnyObject {
    /// `reply` comes once, on the shard, within the deadline.
    func forward(
        _ request: Replicas.ForwardRequest, carrying batches: [SharedBytes], to leader: NodeID,
        at endpoint: RPCEndpoint, withinMilliseconds milliseconds: Int64,
        reply: @escaping (Result<Replicas.ForwardResponse, RPCError>) -> Void)
}
