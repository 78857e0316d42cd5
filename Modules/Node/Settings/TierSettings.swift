// SPDX-License-Identifier: Apache-2.0

/// Broker settings of the object store, and of the tier in it.
let tierSettings: [BrokerSetting] =
    storeSettings + snapshotSettings + tierWorkSettings + tierDefaultSettings + relaySettings

private let storeSettings: [BrokerSetting] = [
    .storeURL, .storeEndpoint, .storeRegion, .storeEncryption, .storeKMSKeyID, .storeHasSoftDelete,
    .storeRequestTimeoutMilliseconds, .storeLeaseMilliseconds, .storeTakeoverGraceMilliseconds,
    .storeInstanceMetadataURL,
]

extension BrokerSetting {
    public static let storeURL = BrokerKey<String?>(
        "myelin.store.url", .string, default: nil, .nonEmpty,
        meaning: "Object store of tiered topics, the same on every broker: s3://BUCKET/PREFIX or file:///FOLDER. Not "
            + "set: a standalone node uses a folder inside its data folder, and a cluster has no tiered storage.")
    public static let storeEndpoint = BrokerKey<String?>(
        "myelin.store.endpoint", .string, default: nil, .nonEmpty,
        meaning: "URL of an S3 server other than Amazon's, such as https://minio.example.com:9000.")
    public static let storeRegion = BrokerKey<String?>(
        "myelin.store.region", .string, default: nil, .nonEmpty,
        meaning: "Region of the bucket. Not set: AWS_REGION, or else us-east-1.")
    public static let storeEncryption = BrokerKey<String?>(
        "myelin.store.encryption", .string, default: nil, .oneOf(["AES256", "aws:kms", "aws:kms:dsse"]),
        meaning: "Server-side encryption that every upload to S3 asks for, and that the store must confirm. Not set: "
            + "aws:kms if myelin.store.kms.key.id is set, and else the bucket's default.")
    public static let storeKMSKeyID = BrokerKey<String?>(
        "myelin.store.kms.key.id", .string, default: nil, .nonEmpty,
        meaning: "ARN, id or alias of the KMS key for SSE-KMS. Not set: the key that Amazon manages, aws/s3.")
    public static let storeHasSoftDelete = BrokerKey<Bool?>(
        "myelin.store.soft.delete", .boolean, default: nil,
        meaning: "Whether the buckets keep deleted objects by soft delete, which gives every erasure a gap. Not set: "
            + "true for Google Cloud Storage, and else false.")
    public static let storeRequestTimeoutMilliseconds = BrokerKey<Int>(
        "myelin.store.request.timeout.ms", .int, default: "60000", .atLeast(100), .milliseconds,
        meaning: "Time after which a request to the object store has failed.")
    public static let storeLeaseMilliseconds = BrokerKey<Int>(
        "myelin.store.lease.ms", .int, default: "12000", .between(100, 3_600_000), .milliseconds,
        meaning:
            "Lease of the cluster that owns the object store. Uploads begin this long, and a quarter more, after a "
            + "restart of the whole cluster. A read and a write of a small object must fit into a fifth of it.")
    public static let storeTakeoverGraceMilliseconds = BrokerKey<Int>(
        "myelin.store.takeover.grace.ms", .int, default: "-1", .atLeast(-1), .milliseconds,
        meaning: "How long a cluster deletes nothing in the object store after it has restarted on machines or volumes "
            + "that may be clones of the owner's. -1 waits for 'myelin tier claim'. With any other value, a clone can "
            + "delete the original's objects.")
    public static let storeInstanceMetadataURL = BrokerKey<String?>(
        "myelin.store.instance.metadata.url", .string, default: nil, .nonEmpty,
        meaning: "URL of the machine's instance metadata service, which is asked for credentials if there are no "
            + "others. Not set: it is never asked.")
}

private let tierWorkSettings: [BrokerSetting] = [
    .tierTaskIntervalMilliseconds, .tierCopyBytesPerSecondMax, .tierCommitPaceMilliseconds, .tierReadBufferBytes,
    .tierUploadBufferBytes, .tierDeletedRetentionMilliseconds,
    .unused(
        "remote.log.storage.system.enable", .boolean, "true", .any,
        "Whether topics can be tiered; they can if there is a store."),
]

extension BrokerSetting {
    public static let tierTaskIntervalMilliseconds = BrokerKey<Int>(
        "remote.log.manager.task.interval.ms", .long, default: "1000", .atLeast(1), .milliseconds,
        meaning: "Interval at which a broker runs the tasks of tiered storage: uploads, retention and cleanup.")
    /// The largest number means without limit.
    public static let tierCopyBytesPerSecondMax = BrokerKey<Int>(
        "remote.log.manager.copy.max.bytes.per.second", .long, default: "9223372036854775807", .atLeast(1), .bytes,
        scope: .clusterWide,
        meaning: "Bytes per second that a broker uploads at most.")
    public static let tierCommitPaceMilliseconds = BrokerKey<Int>(
        "myelin.tier.commit.pace.ms", .long, default: "300000", .between(0, 86_400_000), .milliseconds,
        meaning: "Average time between a partition's uploads that only local retention asks for. Expired pieces also "
            + "wait for the next upload, which saves requests. 0: nothing waits.")
    public static let tierReadBufferBytes = BrokerKey<Int>(
        "myelin.tier.read.buffer.bytes", .long, default: "268435456", .atLeast(1_048_576), .bytes,
        meaning: "Memory in which a broker reads ahead from the object store. \(smallMemoryNote)")
    public static let tierUploadBufferBytes = BrokerKey<Int>(
        "myelin.tier.upload.buffer.bytes", .long, default: "268435456", .atLeast(1_048_576), .bytes,
        meaning: "Memory for the pieces that a broker is uploading. Each shard may always have one. "
            + smallMemoryNote)
    public static let tierDeletedRetentionMilliseconds = BrokerKey<Int>(
        "myelin.tier.deleted.retention.ms", .long, default: "86400000", .atLeast(0), .milliseconds, scope: .clusterWide,
        meaning: "How long a deleted tiered topic can be restored. Its objects are removed afterwards.")
}

/// Broker settings that supply the defaults of `topicTierSettings`.
private let tierDefaultSettings: [BrokerSetting] = [
    .logLocalRetentionBytes, .logLocalRetentionMilliseconds, .tierPieceBytesDefault,
    .tierUploadIntervalMillisecondsDefault,
]

extension BrokerSetting {
    public static let logLocalRetentionBytes = BrokerKey<Int>(
        "log.local.retention.bytes", .long, default: "-2", .atLeast(-2), .bytes, scope: .clusterWide,
        meaning: "Default of local.retention.bytes.")
    public static let logLocalRetentionMilliseconds = BrokerKey<Int>(
        "log.local.retention.ms", .long, default: "-2", .atLeast(-2), .milliseconds, scope: .clusterWide,
        meaning: "Default of local.retention.ms.")
    public static let tierPieceBytesDefault = BrokerKey<Int>(
        "myelin.tier.piece.bytes", .int, default: "33554432", pieceByteCounts, .bytes, scope: .clusterWide,
        meaning: "Default of the topic setting of this name.")
    public static let tierUploadIntervalMillisecondsDefault = BrokerKey<Int>(
        "myelin.tier.upload.interval.ms", .long, default: "3600000", .atLeast(1), .milliseconds, scope: .clusterWide,
        meaning: "Default of the topic setting of this name.")
}

/// A broker holds a whole piece in memory while it uploads it.
private let pieceByteCounts = AllowedValues.between(1_024, 33_554_432)

let topicTierSettings: [TopicSetting] = [
    .isTiered, .localRetentionBytes, .localRetentionMilliseconds, .tierCopyIsDisabled, .tierDeletesOnDisable,
    .tierPieceBytes, .tierUploadIntervalMilliseconds,
]

extension TopicSetting {
    public static let isTiered = TopicKey<Bool>(
        "remote.storage.enable", .boolean, default: "false", link: .tier,
        meaning: "Whether the topic is tiered: its records are copied to the object store, and read from there once "
            + "the brokers have freed them.")
    /// −1: no limit. −2: `retentionBytes`.
    public static let localRetentionBytes = TopicKey<Int>(
        "local.retention.bytes", .long, .atLeast(-2), .bytes, from: [.logLocalRetentionBytes], link: .tier,
        meaning: "Size of a tiered partition past which brokers free the segments that are in the object store. "
            + "-1: no limit. -2: retention.bytes.")
    /// −1: never. −2: `retentionMilliseconds`.
    public static let localRetentionMilliseconds = TopicKey<Int>(
        "local.retention.ms", .long, .atLeast(-2), .milliseconds, from: [.logLocalRetentionMilliseconds], link: .tier,
        meaning: "Age past which brokers free the segments that are in the object store. -1: never. -2: retention.ms.")
    public static let tierCopyIsDisabled = TopicKey<Bool>(
        "remote.log.copy.disable", .boolean, default: "false", link: .local,
        meaning: "Whether uploads stop. What is in the object store stays readable.")
    public static let tierDeletesOnDisable = TopicKey<Bool>(
        "remote.log.delete.on.disable", .boolean, default: "false", link: .local,
        meaning: "Whether tiered storage may be disabled, which deletes the records that only the object store has.")
    public static let tierPieceBytes = TopicKey<Int>(
        "myelin.tier.piece.bytes", .int, pieceByteCounts, .bytes, from: [.tierPieceBytesDefault], link: .local,
        meaning: "Bytes of records that are uploaded as one object.")
    public static let tierUploadIntervalMilliseconds = TopicKey<Int>(
        "myelin.tier.upload.interval.ms", .long, .atLeast(1), .milliseconds,
        from: [.tierUploadIntervalMillisecondsDefault], link: .local,
        meaning: "Time after which records are uploaded even if they do not fill a piece.")
}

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
