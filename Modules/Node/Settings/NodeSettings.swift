// SPDX-License-Identifier: Apache-2.0

/// Settings of the process: its identity, data folder, ports and logging.
let nodeSettings: [BrokerSetting] = [
    .nodeID, .rack, .logDirectory, .logDirectories, .logFormat, .logLevel, .kafkaVariables, .diskMechanism, .rpcPort,
    .adminPort, .metadataSnapshotBytes, .metadataSnapshotRecords,
]

extension BrokerSetting {
    public static let nodeID = BrokerKey<Int>(
        "node.id", .int, default: "1", .atLeast(0),
        meaning: "Id of this node, unique in the cluster. A data folder belongs to one id.")
    public static let rack = BrokerKey<String?>(
        "broker.rack", .string, default: nil, .nonEmpty,
        meaning: "Rack or zone this node is in. Replicas of a partition are spread over racks.")
    public static let logDirectory = BrokerKey<String?>(
        "log.dir", .string, default: nil, .nonEmpty,
        meaning: "Folder for all data of this node. Used when log.dirs is not set.")
    public static let logDirectories = BrokerKey<String?>(
        "log.dirs", .list, default: nil, .oneElement,
        meaning: "Folder for all data of this node. Exactly one: spreading over several folders is not supported.")
    public static let logFormat = BrokerKey<LogFormatChoice>(
        "log.format", .string, default: "text", LogFormatChoice.allowedValues,
        meaning: "Format of the log lines on stderr: text for people, json for machines.")
    public static let logLevel = BrokerKey<LogLevelChoice>(
        "log.level", .string, default: "info", LogLevelChoice.allowedValues, scope: .clusterWide,
        meaning: "Lowest level of log lines that are written.")
    public static let kafkaVariables = BrokerKey<String>(
        "myelin.kafka.variables", .string, default: "auto", .oneOf(["auto", "read", "ignore"]),
        meaning: "Whether the node reads the KAFKA_* variables of Kafka's images. auto reads them unless the data "
            + "folder was made by a release that did not.")
    public static let diskMechanism = BrokerKey<DiskMechanismChoice>(
        "myelin.disk.mechanism", .string, default: "auto", DiskMechanismChoice.allowedValues,
        meaning: "Disk I/O mechanism. auto uses io_uring if the system allows it, and threads otherwise.")
    public static let rpcPort = BrokerKey<Int>(
        "myelin.rpc.port", .int, default: "9190", .between(0, 65535),
        meaning: "Port for the myelin tool and for other nodes. 0 lets the system choose. A dedicated controller "
            + "defaults to 9191.")
    public static let adminPort = BrokerKey<Int>(
        "myelin.admin.port", .int, default: "9644", .between(0, 65535),
        meaning: "Port for /metrics, /healthz and /readyz. 0 lets the system choose.")
    public static let metadataSnapshotBytes = BrokerKey<Int>(
        "myelin.metadata.snapshot.bytes", .long, default: "20971520", .atLeast(65536), .bytes,
        meaning: "The most metadata log bytes between snapshots. A small cluster takes them sooner.")
    public static let metadataSnapshotRecords = BrokerKey<Int>(
        "myelin.metadata.snapshot.records", .long, default: "100000", .atLeast(1), .count,
        meaning: "Metadata records after which the state is written as a snapshot and the log before it is dropped.")
}
