// SPDX-License-Identifier: Apache-2.0

/// What keeps a topic's records outside its cluster. Residency and snapshots treat all kinds alike.
///
/// Stored metadata has no field for it, and marks a table or a sink by a reserved word in place of a cluster's id.
public enum CopyKind: Sendable {
    case mirror, table
    /// The system to which a sink connector or a subscription writes. No erasure reaches it.
    case sink

    /// Begins the client id of a sink that the portal manages, and is followed by the sink's name.
    public static let sinkClientIDPrefix = "myelin-sink-"

    public init(storedCluster cluster: String?) {
        switch cluster {
        case "iceberg-tables": self = .table
        case "connect-sinks": self = .sink
        default: self = .mirror
        }
    }
}
