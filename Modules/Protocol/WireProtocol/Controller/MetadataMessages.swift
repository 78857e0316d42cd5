// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension Controller {
    /// Asks for the committed metadata from an offset on.
    public struct FollowMetadataRequest: Message {
        /// The offset of the first record that the caller lacks; 0 if it has none.
        public var fromOffset = Offset(0)  // field 1
        public init() {}
    }

    /// One item of the `followMetadata` stream.
    ///
    /// A `status` comes first. If the log no longer contains `fromOffset`, a snapshot follows in pieces. Then come
    /// `records`, each item continuing where the last one ended. A `status` also comes when the active controller
    /// changes and at least every half second, so silence means that the controller is gone.
    public struct MetadataItem: Message {
        public var kind = MetadataItemKind.unspecified  // field 1
        /// The term of the last record that this item leads to; in a status, the term of the answering controller.
        public var term = Term(0)  // field 2
        /// The offset after the caller's last record once it has applied this item. In a status or a snapshot piece,
        /// the offset after the last committed record of the controller or the snapshot.
        public var nextOffset = Offset(0)  // field 3
        /// The active controller; nil while there is none.
        public var leader: ControllerEndpoint?  // field 4
        /// In a snapshot piece, its position in the snapshot.
        public var position: Int64 = 0  // field 5
        /// In a snapshot piece, the size of the whole snapshot.
        public var byteCount: Int64 = 0  // field 6
        /// In a status, the cluster id, which a broker with a new data folder needs.
        public var clusterID = ""  // field 7
        /// In a status, the voters in ascending id order, so that the caller learns of controllers that were added
        /// later.
        public var voters: [ControllerEndpoint] = []  // field 8
        public init() {}
    }

    /// What an item brings.
    public enum MetadataItemKind: UInt32, MessageEnum {
        /// Not set, or a kind that only a newer controller knows. The caller skips the item.
        case unspecified = 0
        /// The active controller and the answering controller's progress. If the metadata's history has a mark that
        /// this stream has not told, the attachment is the record that sets that history.
        case status = 1
        /// A piece of a snapshot (docs/contributing/formats/metadata.md) in the attachment.
        case snapshotPiece = 2
        /// The attachment holds record batches exactly as they are in the log.
        case records = 3
    }

    /// Ends the stream, because the controller is going away.
    public struct FollowMetadataResponse: Message {
        public init() {}
    }
}
