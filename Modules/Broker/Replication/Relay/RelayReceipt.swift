// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A range of a relay object.
public struct RelayReference: Hashable, Sendable {
    /// The `key` of the object's name.
    public let object: UInt64
    public let position: Int
    public let byteCount: Int

    public init(object: UInt64, position: Int, byteCount: Int) {
        self.object = object
        self.position = position
        self.byteCount = byteCount
    }

    func dropFirst(_ count: Int) -> RelayReference {
        RelayReference(object: object, position: position + count, byteCount: byteCount - count)
    }
}

/// Says where a batch is, and which brokers can be sent that reference in place of the batch.
public struct RelayReceipt: Hashable, Sendable {
    public let reference: RelayReference
    /// The brokers that have confirmed that the object is in their memory.
    public let holders: [NodeID]

    public init(reference: RelayReference, holders: [NodeID]) {
        self.reference = reference
        self.holders = holders
    }
}
