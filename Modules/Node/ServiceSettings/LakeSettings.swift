// SPDX-License-Identifier: Apache-2.0

public import Settings

/// Settings of the workers that keep Iceberg tables, and of the portal's SQL.
let lakeSettings: [BrokerSetting] = tableSettings + catalogSettings + vendingSettings + sqlSettings

private let tableSettings: [BrokerSetting] = [
    .lakeRegionName, .duckDBPath, .lakeConcurrency, .lakeMemoryBytes, .derivedConcurrency, .derivedMemoryBytes,
    .derivedResidentCountMax, .derivedGroupCountMax, .lakeFileBytes, .lakeLeaseMilliseconds,
    .lakeTakeoverGraceMilliseconds, .lakeDeleteDelayMilliseconds, .lakeSnapshotRetentionMilliseconds,
    .lakeSnapshotCountMax,
]

extension BrokerSetting {
    public static let lakeRegionName = BrokerKey<String?>(
        "myelin.lake.region.name", .string, default: nil, .region,
        meaning: "Region of the tables, as myelin.residency names it. Not set: the region of the object store.")
    public static let duckDBPath = BrokerKey<String?>(
        "myelin.lake.duckdb.location", .string, default: nil, .nonEmpty,
        meaning: "DuckDB's executable, which writes the tables' files and answers SQL. Not set: the one that was "
            + "installed with Myelin, or else duckdb on the PATH.")
    public static let lakeConcurrency = BrokerKey<Int>(
        "myelin.lake.concurrency", .int, default: "1", .between(0, 64),
        meaning: "Tables that a lake worker writes at the same time. 0: a standalone node leaves its tables to "
            + "separate workers.")
    public static let lakeMemoryBytes = BrokerKey<Int>(
        "myelin.lake.memory.bytes", .long, default: "268435456", .atLeast(67_108_864), .bytes,
        meaning: "Memory that DuckDB may use for each table that is being written.")
    public static let derivedConcurrency = BrokerKey<Int>(
        "myelin.lake.derived.concurrency", .int, default: "4", .between(1, 64),
        meaning: "Derived topics of which a lake worker processes a slice at the same time. One team gets at most half."
    )
    public static let derivedMemoryBytes = BrokerKey<Int>(
        "myelin.lake.derived.memory.bytes", .long, default: "335544320", .atLeast(67_108_864), .bytes,
        meaning: "Memory that DuckDB may use for each derived topic, including its lookup tables.")
    public static let derivedResidentCountMax = BrokerKey<Int>(
        "myelin.lake.derived.resident.max.count", .int, default: "16", .between(0, 1_024),
        meaning: "Busy derived topics whose DuckDB a lake worker keeps running between slices. One team gets at most "
            + "half. The others start DuckDB and load their lookup tables for each slice.")
    public static let derivedGroupCountMax = BrokerKey<Int>(
        "myelin.lake.derived.max.groups", .int, default: "5000000", .atLeast(1),
        meaning: "Groups that a derived topic with GROUP BY may have. It stops before the record that would add more.")
    public static let lakeFileBytes = BrokerKey<Int>(
        "myelin.lake.file.bytes", .int, default: "67108864", .between(4_096, 201_326_592), .bytes,
        meaning: "Size up to which small data files are merged.")
    public static let lakeLeaseMilliseconds = BrokerKey<Int>(
        "myelin.lake.lease.ms", .int, default: "30000", .between(500, 3_600_000), .milliseconds,
        meaning: "Time after which other lake workers take over the tables of a silent one. It is also the lease of "
            + "the cluster that owns the lake.")
    public static let lakeTakeoverGraceMilliseconds = BrokerKey<Int>(
        "myelin.lake.takeover.grace.ms", .long, default: "-1", .atLeast(-1), .milliseconds,
        meaning: "How long lake workers delete nothing after all brokers have restarted on machines or volumes that "
            + "may be clones. -1 waits for 'myelin tier claim'. With any other value, a clone can delete the tables.")
    public static let lakeDeleteDelayMilliseconds = BrokerKey<Int>(
        "myelin.lake.delete.delay.ms", .long, default: "3600000", .atLeast(0), .milliseconds,
        meaning: "How long a file stays after its table has stopped using it, so that running queries can finish. "
            + "Erasures and new masks do not wait for it.")
    public static let lakeSnapshotRetentionMilliseconds = BrokerKey<Int>(
        "myelin.lake.snapshot.retention.ms", .long, default: "7200000", .between(0, 2_592_000_000), .milliseconds,
        meaning: "How long a table keeps a snapshot after the next commit, so that incremental readers can resume.")
    public static let lakeSnapshotCountMax = BrokerKey<Int>(
        "myelin.lake.snapshot.max.count", .int, default: "300", .between(1, 5_000),
        meaning: "The most snapshots of a table, whatever their age. Every commit writes the whole list.")
}

private let catalogSettings: [BrokerSetting] = [
    .lakeCatalogType, .lakeCatalogURL, .lakeCatalogWarehouse, .lakeCatalogToken, .lakeCatalogCredential,
    .lakeCatalogTokenURL, .lakeCatalogScope, .lakeCatalogTrust,
]

extension BrokerSetting {
    public static let lakeCatalogType = BrokerKey<String>(
        "myelin.lake.catalog.type", .string, default: "rest", .oneOf(["rest", "glue"]),
        meaning: "Kind of the company's own catalog. rest: the one at myelin.lake.catalog.url. glue: AWS Glue, with "
            + "the region and the credentials of the lake's bucket.")
    public static let lakeCatalogURL = BrokerKey<String?>(
        "myelin.lake.catalog.url", .string, default: nil, .beginning(["https://", "http://"]),
        meaning: "Iceberg REST catalog to which the tables are committed, or an endpoint of Glue. Not set: "
            + "no REST catalog, or Glue's endpoint in the region.")
    public static let lakeCatalogWarehouse = BrokerKey<String?>(
        "myelin.lake.catalog.warehouse", .string, default: nil, .nonEmpty,
        meaning: "Warehouse that is asked of myelin.lake.catalog.url. For Glue, the id of another AWS account.")
    public static let lakeCatalogToken = BrokerKey<String?>(
        "myelin.lake.catalog.token", .password, default: nil,
        meaning: "Bearer token for myelin.lake.catalog.url.")
    public static let lakeCatalogCredential = BrokerKey<String?>(
        "myelin.lake.catalog.credential", .password, default: nil,
        meaning: "OAuth client for myelin.lake.catalog.url, as ID:SECRET.")
    public static let lakeCatalogTokenURL = BrokerKey<String?>(
        "myelin.lake.catalog.token.url", .string, default: nil, .beginning(["https://", "http://"]),
        meaning:
            "Where myelin.lake.catalog.credential is exchanged for a token. Not set: the catalog's v1/oauth/tokens.")
    public static let lakeCatalogScope = BrokerKey<String>(
        "myelin.lake.catalog.scope", .string, default: "catalog", .nonEmpty,
        meaning: "OAuth scope that myelin.lake.catalog.credential asks for.")
    public static let lakeCatalogTrust = BrokerKey<String?>(
        "myelin.lake.catalog.truststore.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with the authority that issued the catalog's certificate. Not set: the system's authorities."
    )
}

private let vendingSettings: [BrokerSetting] = [.lakeVendingRole, .lakeVendingEndpoint, .lakeVendingMilliseconds]

extension BrokerSetting {
    public static let lakeVendingRole = BrokerKey<String?>(
        "myelin.lake.vending.role.arn", .string, default: nil, .beginning(["arn:"]),
        meaning: "Role that a portal assumes to give a reader credentials for one table's folder. Not set: readers "
            + "need credentials of their own.")
    public static let lakeVendingEndpoint = BrokerKey<String?>(
        "myelin.lake.vending.endpoint", .string, default: nil, .beginning(["https://", "http://"]),
        meaning: "Security Token Service (STS) that issues those credentials. Not set: myelin.store.endpoint, or else "
            + "Amazon's STS in the bucket's region.")
    public static let lakeVendingMilliseconds = BrokerKey<Int>(
        "myelin.lake.vending.lifetime.ms", .int, default: "900000", .between(900_000, 3_600_000), .milliseconds,
        meaning: "How long vended credentials are valid, also after their reader has lost access to the table.")
}

private let sqlSettings: [BrokerSetting] = [
    .sqlTimeoutMilliseconds, .sqlMemoryBytes, .sqlRowCountMax, .sqlConcurrency, .sqlSessionCountMax,
    .sqlTailRecordCountMax, .sqlCacheBytes,
]

extension BrokerSetting {
    public static let sqlTimeoutMilliseconds = BrokerKey<Int>(
        "myelin.sql.timeout.ms", .int, default: "30000", .between(100, 3_600_000), .milliseconds,
        meaning: "Time after which the portal ends an SQL query.")
    public static let sqlMemoryBytes = BrokerKey<Int>(
        "myelin.sql.memory.bytes", .long, default: "536870912", .atLeast(67_108_864), .bytes,
        meaning: "Memory that one SQL query may use.")
    public static let sqlRowCountMax = BrokerKey<Int>(
        "myelin.sql.max.rows", .int, default: "10000", .between(1, 1_000_000),
        meaning: "Rows of an SQL result. A longer result is cut off, and says so. An export as CSV has all rows.")
    public static let sqlConcurrency = BrokerKey<Int>(
        "myelin.sql.concurrency", .int, default: "2", .between(0, 256),
        meaning: "SQL queries that a portal runs at the same time. 0: it answers none.")
    public static let sqlSessionCountMax = BrokerKey<Int>(
        "myelin.sql.sessions", .int, default: "16", .between(0, 1_024),
        meaning: "Idle DuckDB processes that a portal keeps for the next queries of their accounts.")
    public static let sqlTailRecordCountMax = BrokerKey<Int>(
        "myelin.sql.tail.records", .int, default: "1000000", .atLeast(1),
        meaning: "Records that an SQL query reads from a topic because no table has them yet. A topic that has more "
            + "needs a table, or a bound on _timestamp.")
    public static let sqlCacheBytes = BrokerKey<Int>(
        "myelin.sql.cache.bytes", .long, default: "4294967296", .atLeast(1_048_576), .bytes,
        meaning: "Disk on which a portal keeps tables' files from a bucket and the newest records of topics, and as "
            + "much again for results that are being sent. A query that needs more is refused.")
}

extension BrokerSettings {
    /// The region of the tables, as a residency names it; nil if it is not set.
    public var regionOfLake: String? { self[.lakeRegionName] ?? regionOfStore }

    /// Whether the company's own catalog is AWS Glue.
    public var usesGlue: Bool { self[.lakeCatalogType] == "glue" }
}
