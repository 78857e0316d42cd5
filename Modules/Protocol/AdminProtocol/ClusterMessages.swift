// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let clusterInfo = UnaryMethod<ClusterInfoRequest, ClusterInfoResponse>(0x0101, "ClusterInfo")
    public static let health = UnaryMethod<HealthRequest, HealthResponse>(0x0102, "Health")
    public static let doctor = UnaryMethod<DoctorRequest, DoctorResponse>(0x0103, "Doctor")
    public static let metrics = UnaryMethod<MetricsRequest, MetricsResponse>(0x0104, "Metrics")

    /// Asks what the cluster is made of.
    public struct ClusterInfoRequest: Message {
        public init() {}
    }

    /// The cluster as the answering node knows it.
    public struct ClusterInfoResponse: Message {
        /// Kafka's cluster id: 22 characters.
        public var clusterID = ""  // field 1
        /// The active controller; −1 while there is none.
        public var controllerID = NodeID(0)  // field 2
        /// Ascending by node id, fenced ones included.
        public var brokers: [BrokerInfo] = []  // field 3
        /// Voters, ascending by node id.
        public var controllers: [ControllerInfo] = []  // field 4
        /// Ascending by name.
        public var features: [FeatureInfo] = []  // field 5
        /// The number of topics, not counting internal ones.
        public var topicCount: Int32 = 0  // field 6
        /// The number of topics whose name begins with `__`.
        public var internalTopicCount: Int32 = 0  // field 7
        /// The number of partitions of all topics.
        public var partitionCount: Int32 = 0  // field 8
        /// The number of partitions with fewer in-sync than assigned replicas.
        public var underReplicatedPartitionCount: Int32 = 0  // field 9
        /// The number of partitions without a leader.
        public var offlinePartitionCount: Int32 = 0  // field 10
        /// The node that sent this response.
        public var answeringNodeID = NodeID(0)  // field 11
        /// Whether topics can be tiered: all brokers have the same object store.
        public var canTier = false  // field 12
        /// Tells the cluster from a lost one with the same id. Empty from an earlier release; use `lifeName`.
        public var life = ""  // field 13
        /// Whether `cluster restore` has brought a lost cluster back into this life.
        public var isRestored = false  // field 14
        /// How far the answering broker has read the metadata log. It moves with every change of the metadata.
        public var metadataOffset: Offset?  // field 15 since 2
        /// How far it has read the schema registry's topic; nil until it has read that topic once.
        public var registryOffset: Offset?  // field 16 since 2
        public init() {}
    }

    /// One broker.
    public struct BrokerInfo: Message {
        public var nodeID = NodeID(0)  // field 1
        /// Advertised listeners, in configuration order.
        public var endpoints: [Endpoint] = []  // field 2
        /// `broker.rack`; empty when not set.
        public var rack = ""  // field 3
        /// Software version, `0.1.0`.
        public var version = ""  // field 4
        /// Registered, but not allowed to lead.
        public var isFenced = false  // field 5
        /// When its process began.
        public var startedAt = Timestamp(0)  // field 6
        /// Partitions it leads.
        public var leaderCount: Int32 = 0  // field 7
        /// Partitions it stores.
        public var replicaCount: Int32 = 0  // field 8
        /// Size of its logs.
        public var byteCount: Int64 = 0  // field 9
        /// Whether the broker is handing over its leaderships in order to stop.
        public var isInControlledShutdown = false  // field 10
        /// Whether leaderships and replicas are being moved off the broker.
        public var isDraining = false  // field 11
        /// Partitions it stores and is in sync with.
        public var inSyncCount: Int32 = 0  // field 12
        /// The free space on the broker's disk; nil if it did not report it.
        public var freeByteCount: Int64?  // field 13
        /// Why version, start and sizes are missing.
        public var error: RPCError?  // field 14
        /// Why the broker is unfit, such as `disk_full`; nil if it has no fault now.
        public var unfitReason: String?  // field 15
        public var folder: BrokerFolder?  // field 16
        /// When the broker has got a `LakeClaim`, if that was in the last ten minutes.
        public var lakeClaimedAt: Timestamp?  // field 17
        public var counters: BrokerCounters?  // field 18
        public init() {}
    }

    /// What a broker has counted since its process began. A broker with many replicas renews it only once a minute.
    public struct BrokerCounters: Message {
        /// When it was read, by the broker's monotonic clock.
        public var uptimeMilliseconds: Int64 = 0  // field 1
        /// Bytes of record batches that it has appended as a leader, internal topics included.
        public var producedByteCount: Int64 = 0  // field 2
        /// Bytes of record batches that it has read for consumers.
        public var fetchedByteCount: Int64 = 0  // field 3
        /// The Produce requests in each bucket of `myelin_request_duration_seconds`, not cumulative.
        public var produceCounts: [Int64] = []  // field 4
        /// The CPU time of its process.
        public var cpuMicroseconds: Int64 = 0  // field 5
        /// The processors that its process may use; 0 if the CPU time is unknown.
        public var processorCount: Int32 = 0  // field 6
        /// The used and the free bytes of its disk together; 0 if unknown.
        public var diskByteCount: Int64 = 0  // field 7
        public init() {}
    }

    /// Tells a broker's data folder from its copies.
    public struct BrokerFolder: Message {
        /// Differs in a copy of the files.
        public var files: Int64 = 0  // field 1
        /// Also differs after a boot, on another mount, and in a block-level clone.
        public var mount: Int64 = 0  // field 2
        public init() {}
    }

    /// A place to connect to.
    public struct Endpoint: Message {
        /// `PLAINTEXT`, `SSL`, `RPC` …
        public var listenerName = ""  // field 1
        /// Name or address, no brackets around IPv6.
        public var host = ""  // field 2
        /// TCP port.
        public var port: Int32 = 0  // field 3
        /// Kafka's: PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL.
        public var securityProtocol = ""  // field 4
        public init() {}
    }

    /// One voter of the metadata quorum.
    public struct ControllerInfo: Message {
        public var nodeID = NodeID(0)  // field 1
        /// Where it answers RPC.
        public var endpoints: [Endpoint] = []  // field 2
        /// Whether this controller leads the quorum.
        public var isActive = false  // field 3
        /// The term it is in.
        public var term = Term(0)  // field 4
        /// End of its metadata log; −1 where not known.
        public var logEndOffset = Offset(0)  // field 5
        /// Whether this controller is a voter rather than an observer.
        public var isVoter = false  // field 6
        /// The id of the controller's data folder, 22 characters; empty if unknown.
        public var directoryID = ""  // field 7
        /// Records of the metadata log that it lacks; −1 where not known.
        public var lagRecordCount: Int64 = 0  // field 8
        /// The time since the active controller last heard from this one; −1 if unknown.
        public var lastContactMilliseconds: Int64 = 0  // field 9
        /// Why the voter is unfit, such as `disk_full`; nil if it has no fault now.
        public var unfitReason: String?  // field 10
        public init() {}
    }

    /// One feature and its levels (KIP-584).
    public struct FeatureInfo: Message {
        /// `metadata.version` …
        public var name = ""  // field 1
        /// The level that the cluster runs at.
        public var finalizedLevel: Int32 = 0  // field 2
        /// The lowest level that every node supports.
        public var supportedLevelMin: Int32 = 0  // field 3
        /// The highest level that every node supports.
        public var supportedLevelMax: Int32 = 0  // field 4
        public init() {}
    }

    /// Asks whether the cluster is healthy.
    public struct HealthRequest: Message {
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 1
        public init() {}
    }

    /// One verdict and the checks it is made of.
    public struct HealthResponse: Message {
        /// The worst of the checks.
        public var status = HealthStatus.unspecified  // field 1
        /// In a fixed order.
        public var checks: [HealthCheck] = []  // field 2
        public init() {}
    }

    /// The result of a health check.
    public enum HealthStatus: UInt32, MessageEnum {
        /// Not known.
        case unspecified = 0
        /// As it should be.
        case healthy = 1
        /// Serves, but something needs attention.
        case degraded = 2
        /// Does not serve as promised.
        case unhealthy = 3
    }

    /// One health check and its result.
    public struct HealthCheck: Message {
        /// A stable name, such as `offline-partitions` or `disk-space`.
        public var name = ""  // field 1
        public var status = HealthStatus.unspecified  // field 2
        /// One sentence with the numbers.
        public var summary = ""  // field 3
        /// What to do; empty when healthy.
        public var remedy = ""  // field 4
        public init() {}
    }

    /// Asks for a diagnosis.
    public struct DoctorRequest: Message {
        /// Names of checks to run; empty runs all.
        public var checks: [String] = []  // field 1
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 2
        /// Whether "all" includes `read-back`, which writes to every broker's disk.
        public var mayWrite = false  // field 3
        public init() {}
    }

    /// What was found, worst first.
    public struct DoctorResponse: Message {
        /// Empty if no problem was found.
        public var findings: [Finding] = []  // field 1
        /// The names of the checks that ran, so that a check that passed can be told from one that was skipped.
        public var checksRun: [String] = []  // field 2
        /// What each of those checks has compared, or why it could not.
        public var verdict = Verdict()  // field 3
        /// The elements of `myelin.doctor.acknowledgements` that are in force. The client applies them.
        public var acknowledgements: [String] = []  // field 4
        public init() {}
    }

    /// How much a finding matters.
    public enum Severity: UInt32, MessageEnum {
        /// Not known.
        case unspecified = 0
        /// Worth knowing.
        case info = 1
        /// Will cause harm if it continues.
        case warning = 2
        /// Is causing harm now.
        case error = 3
        /// Data or availability is at stake.
        case critical = 4
    }

    /// One thing that is wrong.
    public struct Finding: Message {
        /// Name of the check that found it; stable.
        public var check = ""  // field 1
        public var severity = Severity.unspecified  // field 2
        /// What it is about: `topic orders`, `broker 2`.
        public var subject = ""  // field 3
        /// What is wrong, one sentence with its numbers.
        public var summary = ""  // field 4
        /// What to do, one sentence.
        public var remedy = ""  // field 5
        /// A command that fixes the problem or shows more; empty if there is none.
        public var command = ""  // field 6
        /// Whether it says that something was not checked, and not that something is wrong.
        public var isUnknown = false  // field 7
        /// With `causeSubject`, the finding that this one is an effect of; empty if there is none.
        public var causeCheck = ""  // field 8
        public var causeSubject = ""  // field 9
        /// Set if an operator has acknowledged the finding or its cause.
        public var acknowledgedUntil: Timestamp?  // field 10
        public var acknowledgedReason = ""  // field 11
        public init() {}
    }

    /// Asks for the metrics of the answering node.
    public struct MetricsRequest: Message {
        /// Selects the families whose name has one of these prefixes; empty selects all.
        public var namePrefixes: [String] = []  // field 1
        public init() {}
    }

    /// The metrics at one moment.
    public struct MetricsResponse: Message {
        /// When they were read.
        public var timestamp = Timestamp(0)  // field 1
        /// Ascending by name.
        public var families: [MetricFamily] = []  // field 2
        public init() {}
    }

    /// What a family measures.
    public enum MetricKind: UInt32, MessageEnum {
        /// Not known.
        case unspecified = 0
        /// Only grows.
        case counter = 1
        /// Goes up and down.
        case gauge = 2
        /// Cumulative buckets, as Prometheus has them.
        case histogram = 3
    }

    /// All samples of one name.
    public struct MetricFamily: Message {
        /// As on `/metrics`.
        public var name = ""  // field 1
        public var kind = MetricKind.unspecified  // field 2
        /// One sentence.
        public var help = ""  // field 3
        /// In label order.
        public var samples: [MetricSample] = []  // field 4
        public init() {}
    }

    /// One value, or one histogram.
    public struct MetricSample: Message {
        /// Ascending by name.
        public var labels: [MetricLabel] = []  // field 1
        /// The value; the sum of a histogram.
        public var value: Double = 0  // field 2
        /// Observations of a histogram.
        public var count: UInt64 = 0  // field 3
        /// A histogram's buckets, ascending; the last bound is infinity.
        public var buckets: [MetricBucket] = []  // field 4
        public init() {}
    }

    /// A label and its value.
    public struct MetricLabel: Message {
        /// `topic` …
        public var name = ""  // field 1
        public var value = ""  // field 2
        public init() {}
    }

    /// Observations at or below a bound.
    public struct MetricBucket: Message {
        /// Inclusive.
        public var upperBound: Double = 0  // field 1
        /// The number of observations in this bucket and all lower ones.
        public var cumulativeCount: UInt64 = 0  // field 2
        public init() {}
    }
}

extension Admin.ClusterInfoResponse {
    /// The name under which the cluster writes to its object store and its lake.
    public var lifeName: String { life.isEmpty ? clusterID : life }
}
