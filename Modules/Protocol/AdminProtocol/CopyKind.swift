// SPDX-License-Identifier: Apache-2.0

extension Admin {
    /// What keeps a topic's records outside its cluster.
    public enum CopyKind: String, Sendable {
        case mirror, table, sink

        /// On the wire, these words stand in place of a cluster's id. Released nodes know no other mark.
        fileprivate static let tableMark = "iceberg-tables"
        fileprivate static let sinkMark = "connect-sinks"

        public init(clusterID: String) {
            switch clusterID {
            case Self.tableMark: self = .table
            case Self.sinkMark: self = .sink
            default: self = .mirror
            }
        }
    }
}

/// A message about a mirror, an Iceberg table or a sink connector.
public protocol CopyMessage {
    var clusterID: String { get set }
    /// The name of the mirror's link or of the sink, or the table's `NAMESPACE.NAME-UUID`.
    var link: String { get set }

    init()
}

extension CopyMessage {
    public init(table name: String) {
        self.init()
        clusterID = Admin.CopyKind.tableMark
        link = name
    }

    /// A message about the search of the whole lake. No table has this name, because it lacks a uuid.
    public static var lakeSearch: Self { Self(table: "lake") }

    public var isLakeSearch: Bool { isTable && link == Self.lakeSearch.link }
    public init(sink name: String) {
        self.init()
        clusterID = Admin.CopyKind.sinkMark
        link = name
    }

    public var copyKind: Admin.CopyKind { Admin.CopyKind(clusterID: clusterID) }
    public var isTable: Bool { copyKind == .table }
    public var isSink: Bool { copyKind == .sink }
    public var isMirror: Bool { copyKind == .mirror }
}

extension Admin.TopicCopyInfo: CopyMessage {}
extension Admin.CopyAnnounceRequest: CopyMessage {}
extension Admin.ErasureOrdersRequest: CopyMessage {}
extension Admin.ErasureConfirmRequest: CopyMessage {}

extension Admin.LinkForgetRequest: CopyMessage {
    public var link: String {
        get { name }
        set { name = newValue }
    }
}
