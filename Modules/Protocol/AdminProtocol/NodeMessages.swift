// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    /// A controller answers it too, for itself and only to nodes.
    public static let nodeList = UnaryMethod<NodeListRequest, NodeListResponse>(0x010e, "NodeList")
    /// What a portal tells every broker every two seconds.
    public static let portalAnnounce =
        UnaryMethod<PortalAnnounceRequest, PortalAnnounceResponse>(0x010f, "PortalAnnounce")

    /// Asks for the report of every broker, controller and portal.
    public struct NodeListRequest: Message {
        /// Whether the node answers only for itself and the portals that report to it.
        public var localOnly = false  // field 1
        /// Whether brokers and controllers also examine their readiness and their `health`.
        public var includesHealth = false  // field 2
        public init() {}
    }

    /// Brokers, then controllers, then portals. A standalone node is one broker.
    public struct NodeListResponse: Message {
        public var nodes: [NodeReport] = []  // field 1
        /// These are not among `nodes`.
        public var lakeWorkers: [NodeReport] = []  // field 2
        /// Whether the cluster has a portal's data, and no portal runs inside the broker.
        public var expectsPortal = false  // field 3
        /// As in `DoctorResponse`.
        public var acknowledgements: [String] = []  // field 4
        /// What the portals have reported in the last minute. At most 200.
        public var failingJobs: [FailingJob] = []  // field 5
        public init() {}
    }

    /// What one process says of itself, in the same form for every role.
    public struct NodeReport: Message {
        public var role = NodeRole.unspecified  // field 1
        /// `node.id`. Portals need not differ in it: host and port tell them apart.
        public var nodeID = NodeID(0)  // field 2
        /// Set for a portal.
        public var host = ""  // field 3
        /// Where a portal serves its pages, or a lake worker's admin port; 0 if unknown.
        public var port: Int32 = 0  // field 4
        /// `0.1.0+074d8dba`.
        public var version = ""  // field 5
        /// `074d8dba`, or `unknown` for a build without a stamp.
        public var commit = ""  // field 6
        /// When the process began.
        public var startedAt = Timestamp(0)  // field 7
        /// Its clock when it made the report.
        public var wallClock = Timestamp(0)  // field 8
        /// All TLS material that it has loaded.
        public var material: [NodeMaterial] = []  // field 9
        /// Why there is no current report.
        public var error: RPCError?  // field 10
        /// Why the process is not ready; empty if it is.
        public var obstacle = ""  // field 11
        /// How long ago a broker received the report of a portal.
        public var ageMilliseconds: Int64 = 0  // field 12
        /// Whether this is the last report of a portal that stops in order.
        public var isLeaving = false  // field 13
        /// What a portal of a secure cluster serves without TLS, as clauses with the setting to change.
        public var exposures: [String] = []  // field 14
        /// A lake worker has the role and the certificate of a portal.
        public var isLakeWorker = false  // field 15
        /// How long ago a broker first heard from a portal of this name.
        public var knownMilliseconds: Int64 = 0  // field 16
        /// Nil if it was not asked for.
        public var health: NodeHealth?  // field 17
        public init() {}
    }

    /// What the doctor judges of every process, besides its readiness, build and certificates.
    public struct NodeHealth: Message {
        public var dataDirectory = ""  // field 1
        /// Nil if the file system does not report it.
        public var disk: DiskSpace?  // field 2
        /// `broker.rack`; empty if it is not set.
        public var zone = ""  // field 3
        /// For a broker, the partitions of the cluster that would refuse `acks=all` without its zone.
        public var zoneBoundPartitionCount: Int32 = 0  // field 4
        public var isVoter = false  // field 5
        /// The URL of a broker's object store, or of the lake of a portal or a lake worker; empty without one.
        public var store = ""  // field 6
        /// The layers of the SQL sandbox that the kernel refuses; empty in a process that runs no DuckDB.
        public var missingSandboxLayers: [String] = []  // field 7
        /// Whether the process refuses SQL under an incomplete sandbox.
        public var requiresSandbox = false  // field 8
        /// Some of the clients of an unknown rack that have read from a broker in the last hour, as `USER at ADDRESS`.
        public var racklessReaders: [String] = []  // field 9
        public init() {}
    }

    /// The room in the file system of a data folder.
    public struct DiskSpace: Message {
        public var freeByteCount: Int64 = 0  // field 1
        /// Used plus free bytes, as `df` counts for its percentage; 0 if unknown.
        public var usableByteCount: Int64 = 0  // field 2
        public init() {}
    }

    /// A certificate or a revocation list that a node has loaded.
    public struct NodeMaterial: Message {
        /// `certificate`, `authority` or `revocations`.
        public var kind = ""  // field 1
        public var file = ""  // field 2
        /// For a revocation list, its issuer.
        public var subject = ""  // field 3
        /// For a revocation list, its next update.
        public var endsAt = Timestamp(0)  // field 4
        /// Why the node does not use what its files hold today; empty if it does.
        public var refusal = ""  // field 5
        /// The node's advertised hosts that the certificate does not name.
        public var missingHosts: [String] = []  // field 6
        /// As in a `Revocation`. Both are empty for a revocation list, and from a node of release 0.6.0.
        public var issuer = ""  // field 7 since 2
        public var serialNumber = ""  // field 8 since 2
        public init() {}
    }

    /// A portal's report of itself. A portal has no RPC port at which a broker could ask for it.
    public struct PortalAnnounceRequest: Message {
        public var report: NodeReport?  // field 1
        /// May come without `report`, from a portal that has this cluster as any of its environments.
        public var tables: TableReport?  // field 2
        /// A lake worker sends this instead of `report`.
        public var lakeWorker: NodeReport?  // field 3
        /// May come without `report`, as from the portal of a standalone node.
        public var failingJobs: [FailingJob] = []  // field 4
        public init() {}
    }

    /// A background job of a portal that keeps failing.
    public struct FailingJob: Message {
        public var name = ""  // field 1
        public var environment = ""  // field 2
        /// The error of its last round.
        public var reason = ""  // field 3
        public init() {}
    }

    /// What a portal knows of the Iceberg tables of one cluster's topics, for the doctor's check `tables`.
    public struct TableReport: Message {
        /// All of them, under the names by which lake workers announce them.
        public var names: [String] = []  // field 1
        public var findings: [Finding] = []  // field 2
        public init() {}
    }

    /// Tells a portal where else to report.
    public struct PortalAnnounceResponse: Message {
        /// The RPC endpoints of the cluster's brokers.
        public var brokers: [Endpoint] = []  // field 1
        public init() {}
    }
}
