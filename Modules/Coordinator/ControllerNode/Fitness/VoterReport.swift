// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives

/// What a voter tells the other voters about itself.
///
/// - SeeAlso: docs/contributing/formats/rpc.md
package struct VoterReport: Equatable {
    private static let version: UInt8 = 1

    package var reason: Unfitness.Reason?
    /// Whether the fault that `reason` names has ended.
    package var isRecovering = false
    /// How long a small durable write takes.
    package var diskMilliseconds: UInt32 = 0
    /// The voters whose reports arrive.
    package var heardVoters: [NodeID] = []
    /// The brokers that reach this voter, and get no answer from the active controller.
    package var strandedBrokers: [NodeID] = []

    package init() {}

    var isUnfit: Bool { reason != nil && !isRecovering }

    /// A vote counts only when it is on disk, in a new file.
    var canVote: Bool {
        guard let reason, !isRecovering else { return true }
        return ![.diskFull, .diskFailed, .diskFrozen, .outOfDescriptors].contains(reason)
    }

    package func encoded() -> SharedBytes {
        var writer = ByteWriter(capacity: 64)
        let name = SharedBytes(Array((reason?.rawValue ?? "").utf8))
        writer.writeUInt8(Self.version)
        writer.writeUInt8(UInt8(name.count))
        writer.writeBytes(name)
        writer.writeBool(isRecovering)
        writer.writeInteger(diskMilliseconds)
        for nodes in [heardVoters, strandedBrokers] {
            writer.writeUnsignedVarint64(UInt64(nodes.count))
            for node in nodes { writer.writeInt32(node.rawValue) }
        }
        return writer.shared
    }

    package init(decoding bytes: SharedBytes) throws(DecodeError) {
        var reader = ByteReader(bytes)
        let version = try reader.readUInt8()
        guard version == Self.version else { throw DecodeError(.invalidValue(Int64(version)), at: 0) }
        let count = Int(try reader.readUInt8())
        reason = Unfitness.Reason(rawValue: String(decoding: try reader.readBytes(count: count).array, as: UTF8.self))
        guard reason != nil || count == 0 else { throw DecodeError(.invalidValue(Int64(count)), at: 1) }
        isRecovering = try reader.readBool()
        diskMilliseconds = try reader.readInteger()
        heardVoters = try Self.readNodes(&reader)
        strandedBrokers = try Self.readNodes(&reader)
        try reader.finish()
    }

    private static func readNodes(_ reader: inout ByteReader) throws(DecodeError) -> [NodeID] {
        let count = try reader.readUnsignedVarint32()
        var nodes: [NodeID] = []
        for _ in 0..<count { nodes.append(NodeID(try reader.readInt32())) }
        return nodes
    }
}
