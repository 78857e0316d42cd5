// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension Replicas {
    public struct LoadRelayObjectRequest: Message {
        /// The object's name in the store.
        public var path = ""  // field 1
        public var byteCount: Int32 = 0  // field 2
        /// The key that decrypts and authenticates the object. It must not be stored or logged.
        public var secret = SharedBytes.empty  // field 3
        public init() {}
    }

    public struct LoadRelayObjectResponse: Message {
        /// Why the broker does not have the object. Absent if it does.
        public var failure: String?  // field 1
        public init() {}
    }

    /// Bytes of an `AppendFrame` that are not in its attachment, but in an object that the follower has loaded.
    public struct Splice: Message {
        /// The index in the frame's list of partitions.
        public var place: Int32 = 0  // field 1
        /// How many of the partition's attached bytes lie between its previous splice and this one.
        public var attachedByteCount: Int32 = 0  // field 2
        /// The key in the object's name.
        public var object: UInt64 = 0  // field 3
        public var position: Int32 = 0  // field 4
        public var byteCount: Int32 = 0  // field 5
        public init() {}
    }
}
