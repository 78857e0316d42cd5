// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The state that a cluster link has written last for a share partition. It stays when the group moves on here, and so
/// tells later which of the two clusters has moved.
public struct ShareCopy: Equatable, Sendable {
    public var state: ShareState
    /// The leader epoch of the failback that has made the partition a mirror; `.none` if it began as one.
    public var cutEpoch: LeaderEpoch

    public init(_ state: ShareState, cutEpoch: LeaderEpoch) { (self.state, self.cutEpoch) = (state, cutEpoch) }
}

/// All that a store knows of one share partition.
public struct ShareStanding: Equatable, Sendable {
    /// Nil if the state is being removed.
    public var stored: StoredShare?
    public var copy: ShareCopy?
    /// False while the log has not confirmed a replacement or removal.
    public var isConfirmed: Bool

    public init(_ stored: StoredShare?, copy: ShareCopy? = nil, isConfirmed: Bool = true) {
        (self.stored, self.copy, self.isConfirmed) = (stored, copy, isConfirmed)
    }
}

/// A `ShareCopy` in `__consumer_offsets`. It has a key of its own.
///
/// - SeeAlso: docs/contributing/formats/share-state.md
public struct ShareCopyRecord: Equatable, Sendable {
    private static let keyType: Int16 = 1001
    private static let version: Int16 = 0

    public let key: ShareKey
    /// Nil removes it.
    public let copy: ShareCopy?

    public init(_ key: ShareKey, _ copy: ShareCopy?) { (self.key, self.copy) = (key, copy) }

    /// Nil for a record of another type.
    public init?(key: SharedBytes, value: SharedBytes?) throws(DecodeError) {
        guard let key = try ShareKey(decoding: key, type: Self.keyType) else { return nil }
        self.key = key
        guard let value else {
            copy = nil
            return
        }
        var reader = ByteReader(value)
        _ = try reader.readVersion(upTo: Self.version)
        let cutEpoch = LeaderEpoch(try reader.readInt32())
        copy = ShareCopy(try ShareState(decoding: reader.readBytes(count: reader.remaining)), cutEpoch: cutEpoch)
    }

    public func encoded() -> (key: SharedBytes, value: SharedBytes?) {
        guard let copy else { return (key.encoded(type: Self.keyType), nil) }
        var value = ByteWriter(capacity: 32)
        value.writeInt16(Self.version)
        value.writeInt32(copy.cutEpoch.rawValue)
        value.writeBytes(copy.state.encoded())
        return (key.encoded(type: Self.keyType), value.shared)
    }
}
