// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Replication
package import WireProtocol

/// Puts the batches of a frame together from its attachment and the relay objects that it refers to.
package struct SplicedBatches {
    private var splices: ArraySlice<Replicas.Splice>
    /// A frame may stand for no more bytes than it could carry.
    private var room = RPCLimits().frameBytesMax

    package init(_ splices: [Replicas.Splice]) { self.splices = splices[...] }

    var isFinished: Bool { splices.isEmpty }

    /// The batches of the partition at `place`, or nil if an object is missing. Call it for each place in order.
    package mutating func batches(at place: Int, attached: SharedBytes, on shard: BrokerShard) throws(DecodeError)
        -> SharedBytes?
    {
        var parts: [SharedBytes] = []
        var position = 0
        var isWhole = true
        while let splice = splices.first, splice.place == place {
            splices = splices.dropFirst()
            let reference = RelayReference(
                object: splice.object, position: Int(splice.position), byteCount: Int(splice.byteCount))
            let count = Int(splice.attachedByteCount)
            guard (0...attached.count - position).contains(count), (0...room).contains(reference.byteCount) else {
                throw DecodeError(.invalidValue(Int64(splice.byteCount)), at: position)
            }
            parts.append(attached.slice(from: position, count: count))
            position += count
            room -= reference.byteCount
            if let bytes = shard.relay.bytes(of: reference) { parts.append(bytes) } else { isWhole = false }
        }
        guard !parts.isEmpty else { return attached }
        parts.append(attached.slice(from: position, count: attached.count - position))
        return isWhole ? SharedBytes(joining: parts) : nil
    }
}
