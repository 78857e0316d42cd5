// SPDX-License-Identifier: Apache-2.0

/// Broker settings of the object store, and of the tier in it.
let tierSettings: [SettingDefinition] =
    storeSettings + snapshotSettings + tierWorkSettings + tierDefaultSettings + relaySettings

private let storeSettings: [SettingDefinition] = [
    SettingDefinition(
        "myelin.store.url", .string, default: nil, .nonEmpty,
        meaning: "Object store of tiered topics, the same on every broker: s3://BUCKET/PREFIX or file:///FOLDER. Not "
            + "set: a standalone node uses a folder inside its data folder, and a cluster has no tiered storage."),
    SettingDefinition(
        "myelin.store.endpoint", .string, default: nil, .nonEmpty,
        meaning: "URL of an S3 server other than Amazon's, such as https://minio.example.com:9000."),
    SettingDefinition(
        "myelin.store.region", .string, default: nil, .nonEmpty,
        meaning: "Region of the bucket. Not set: AWS_REGION, or else us-east-1."),
    SettingDefinition(
        "myelin.store.encryption", .string, default: nil, .oneOf(["AES256", "aws:kms", "aws:kms:dsse"]),
        meaning: "Server-side encryption that every upload to S3 asks for, and that the store must confirm. Not set: "
            + "aws:kms if myelin.store.kms.key.id is set, and else the bucket's default."),
    SettingDefinition(
        "myelin.store.kms.key.id", .string, default: nil, .nonEmpty,
        meaning: "ARN, id or alias of the KMS key for SSE-KMS. Not set: the key that Amazon manages, aws/s3."),
    SettingDefinition(
        "myelin.store.soft.delete", .boolean, default: nil,
        meaning: "Whether the buckets keep deleted objects by soft delete, which gives every erasure a gap. Not set: "
            + "true for Google Cloud Storage, and else false."),
    SettingDefinition(
        "myelin.store.request.timeout.ms", .int, default: "60000", .atLeast(100), .milliseconds,
        meaning: "Time after which a request to the object store has failed."),
    SettingDefinition(
        "myelin.store.lease.ms", .int, default: "12000", .between(100, 3_600_000), .milliseconds,
        meaning:
            "Lease of the cluster that owns the object store. Uploads begin this long, and a quarter more, after a "
            + "restart of the whole cluster. A read and a write of a small object must fit into a fifth of it."),
    SettingDefinition(
        "myelin.store.takeover.grace.ms", .int, default: "3600000", .atLeast(0), .milliseconds,
        meaning: "How long a cluster deletes nothing in the object store after it has restarted on machines or volumes "
            + "that may be clones of the owner's. 'myelin tier claim' ends it."),
    SettingDefinition(
        "myelin.store.instance.metadata.url", .string, default: nil, .nonEmpty,
        meaning: "URL of the machine's instance metadata service, which is asked for credentials if there are no "
            + "others. Not set: it is never asked."),
]

private let tierWorkSettings: [SettingDefinition] = [
    SettingDefinition(
        "remote.log.manager.task.interval.ms", .long, default: "1000", .atLeast(1), .milliseconds,
        meaning: "Interval at which a broker runs the tasks of tiered storage: uploads, retention and cleanup."),
    SettingDefinition(
        "remote.log.manager.copy.max.bytes.per.second", .long, default: "9223372036854775807", .atLeast(1), .bytes,
        scope: .clusterWide, meaning: "Bytes per second that a broker uploads at most."),
    SettingDefinition(
        "myelin.tier.commit.pace.ms", .long, default: "300000", .between(0, 86_400_000), .milliseconds,
        meaning: "Average time between a partition's uploads that only local retention asks for. Expired pieces also "
            + "wait for the next upload, which saves requests. 0: nothing waits."),
    SettingDefinition(
        "myelin.tier.read.buffer.bytes", .long, default: "268435456", .atLeast(1_048_576), .bytes,
        meaning: "Memory in which a broker reads ahead from the object store. \(smallMemoryNote)"),
    SettingDefinition(
        "myelin.tier.upload.buffer.bytes", .long, default: "268435456", .atLeast(1_048_576), .bytes,
        meaning: "Memory for the pieces that a broker is uploading. Each shard may always have one. "
            + smallMemoryNote),
    SettingDefinition(
        "myelin.tier.deleted.retention.ms", .long, default: "86400000", .atLeast(0), .milliseconds,
        scope: .clusterWide,
        meaning: "How long a deleted tiered topic can be restored. Its objects are removed afterwards."),
    unused(
        "remote.log.storage.system.enable", .boolean, "true", .any,
        "Whether topics can be tiered; they can if there is a store."),
]

/// Broker settings that supply the defaults of `topicTierSettings`.
private let tierDefaultSettings: [SettingDefinition] = [
    SettingDefinition(
        "log.local.retention.bytes", .long, default: "-2", .atLeast(-2), .bytes, scope: .clusterWide,
        meaning: "Default of local.retention.bytes."),
    SettingDefinition(
        "log.local.retention.ms", .long, default: "-2", .atLeast(-2), .milliseconds, scope: .clusterWide,
        meaning: "Default of local.retention.ms."),
    SettingDefinition(
        "myelin.tier.piece.bytes", .int, default: "33554432", pieceByteCounts, .bytes, scope: .clusterWide,
        meaning: "Default of the topic setting of this name."),
    SettingDefinition(
        "myelin.tier.upload.interval.ms", .long, default: "3600000", .atLeast(1), .milliseconds, scope: .clusterWide,
        meaning: "Default of the topic setting of this name."),
]

/// A broker holds a whole piece in memory while it uploads it.
private let pieceByteCounts = AllowedValues.between(1_024, 33_554_432)

let topicTierSettings: [SettingDefinition] = [
    SettingDefinition(
        "remote.storage.enable", .boolean, default: "false",
        meaning: "Whether the topic is tiered: its records are copied to the object store, and read from there once "
            + "the brokers have freed them."),
    SettingDefinition(
        "local.retention.bytes", .long, default: nil, .atLeast(-2), .bytes, from: ["log.local.retention.bytes"],
        meaning: "Size of a tiered partition past which brokers free the segments that are in the object store. "
            + "-1: no limit. -2: retention.bytes."),
    SettingDefinition(
        "local.retention.ms", .long, default: nil, .atLeast(-2), .milliseconds, from: ["log.local.retention.ms"],
        meaning: "Age past which brokers free the segments that are in the object store. -1: never. -2: retention.ms."),
    SettingDefinition(
        "remote.log.copy.disable", .boolean, default: "false",
        meaning: "Whether uploads stop. What is in the object store stays readable."),
    SettingDefinition(
        "remote.log.delete.on.disable", .boolean, default: "false",
        meaning: "Whether tiered storage may be disabled, which deletes the records that only the object store has."),
    SettingDefinition(
        "myelin.tier.piece.bytes", .int, default: nil, pieceByteCounts, .bytes, from: ["myelin.tier.piece.bytes"],
        meaning: "Bytes of records that are uploaded as one object."),
    SettingDefinition(
        "myelin.tier.upload.interval.ms", .long, default: nil, .atLeast(1), .milliseconds,
        from: ["myelin.tier.upload.interval.ms"],
        meaning: "Time after which records are uploaded even if they do not fill a piece."),
]

extension BrokerSettings {
    /// The server-side encryption of uploads, by S3's name for it; nil leaves it to the bucket.
    public var storeEncryption: String? { self[.storeEncryption] ?? self[.storeKMSKeyID].map { _ in "aws:kms" } }

    var storeContradictions: [String] {
        guard let storeEncryption else { return [] }
        guard self[.storeURL]?.lowercased().hasPrefix("s3://") == true else {
            return ["myelin.store.encryption and myelin.store.kms.key.id need myelin.store.url, as s3://BUCKET/PREFIX"]
        }
        guard storeEncryption == "AES256", self[.storeKMSKeyID] != nil else { return [] }
        return ["myelin.store.kms.key.id is set, but myelin.store.encryption is AES256, which uses no such key"]
    }
}

extension BrokerKey where Value == String? {
    public static var storeURL: Self { Self("myelin.store.url") }
    public static var storeEndpoint: Self { Self("myelin.store.endpoint") }
    public static var storeRegion: Self { Self("myelin.store.region") }
    fileprivate static var storeEncryption: Self { Self("myelin.store.encryption") }
    public static var storeKMSKeyID: Self { Self("myelin.store.kms.key.id") }
    public static var storeInstanceMetadataURL: Self { Self("myelin.store.instance.metadata.url") }
}

extension BrokerKey where Value == Bool? {
    public static var storeHasSoftDelete: Self { Self("myelin.store.soft.delete") }
}

extension BrokerKey where Value == Int {
    public static var storeRequestTimeoutMilliseconds: Self { Self("myelin.store.request.timeout.ms") }
    public static var storeLeaseMilliseconds: Self { Self("myelin.store.lease.ms") }
    public static var storeTakeoverGraceMilliseconds: Self { Self("myelin.store.takeover.grace.ms") }
    public static var tierTaskIntervalMilliseconds: Self { Self("remote.log.manager.task.interval.ms") }
    /// The largest number means without limit.
    public static var tierCopyBytesPerSecondMax: Self { Self("remote.log.manager.copy.max.bytes.per.second") }
    public static var tierCommitPaceMilliseconds: Self { Self("myelin.tier.commit.pace.ms") }
    public static var tierReadBufferBytes: Self { Self("myelin.tier.read.buffer.bytes") }
    public static var tierUploadBufferBytes: Self { Self("myelin.tier.upload.buffer.bytes") }
    public static var tierDeletedRetentionMilliseconds: Self { Self("myelin.tier.deleted.retention.ms") }
}

extension TopicKey where Value == Bool {
    public static var isTiered: Self { Self("remote.storage.enable") }
    public static var tierCopyIsDisabled: Self { Self("remote.log.copy.disable") }
    public static var tierDeletesOnDisable: Self { Self("remote.log.delete.on.disable") }
}

extension TopicKey where Value == Int {
    /// −1: no limit. −2: `retentionBytes`.
    public static var localRetentionBytes: Self { Self("local.retention.bytes") }
    /// −1: never. −2: `retentionMilliseconds`.
    public static var localRetentionMilliseconds: Self { Self("local.retention.ms") }
    public static var tierPieceBytes: Self { Self("myelin.tier.piece.bytes") }
    public static var tierUploadIntervalMilliseconds: Self { Self("myelin.tier.upload.interval.ms") }
}
