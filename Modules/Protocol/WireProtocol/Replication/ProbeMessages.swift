// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension Replicas {
    public struct ProbeRequest: Message {
        /// The caller.
        public var broker = NodeID(0)  // field 1
        /// Offset of the first metadata record that the caller has not replayed.
        public var metadataOffset = Offset.zero  // field 2
        /// Addresses of clients that have stopped answering the caller. Empty while any client answers.
        public var silentHosts: [String] = []  // field 3
        /// The brokers that do not answer the caller. The receiver pads its own probes of them.
        public var suspects: [NodeID] = []  // field 4
        /// Makes the request larger than a packet, as a frame of records is. The receiver ignores it.
        public var padding = SharedBytes.empty  // field 5
        public init() {}
    }

    public struct ProbeResponse: Message {
        /// Whether newer metadata than the caller's says that the caller is fenced.
        public var isCallerFenced = false  // field 1
        /// Whether one of `silentHosts` answers this broker.
        public var hearsSilentHost = false  // field 2
        public init() {}
    }
}
