// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Transport

/// The byte stream under a Kafka connection: a socket, or a call of the framed RPC.
package protocol ClientStream: AnyObject {
    var peerHost: String { get }
    var peerPort: Int { get }
    /// The address and port that the client connected to.
    var localHost: String { get }
    var localPort: Int { get }
    /// Whether the client came over the framed RPC and therefore needs RPC endpoints in metadata.
    var isRPC: Bool { get }
    var pendingOutputByteCount: Int { get }
    func write(_ bytes: [UInt8])
    func write(_ bytes: SharedBytes)
    func writeFile(_ lease: DescriptorLease, position: Int64, count: Int)
    /// Keeps `object` alive until all that was written so far is sent, or the stream has ended.
    func keepUntilSent(_ object: AnyObject)
    func pauseReading()
    /// Accounts for the bytes of unanswered requests. A negative count releases them.
    func hold(_ byteCount: Int)
    func resumeReading()
    /// Sends what was written, then closes.
    func close()
}

/// A stream that can go on with a new `KafkaConnection` on another shard.
package protocol MovableStream: ClientStream {
    /// See `FrameConnection.move`.
    func move(toShard index: Int, handover: () -> ClientHandover) -> Bool
}

extension FrameConnection: MovableStream {
    package var peerHost: String { peer.host }
    package var peerPort: Int { peer.port }
    package var localHost: String { local.host }
    package var localPort: Int { local.port }
    package var isRPC: Bool { false }

    package func move(toShard index: Int, handover: () -> ClientHandover) -> Bool {
        move(toLoop: index) { handover() }
    }
}
