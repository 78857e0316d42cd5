// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// What the replicas of a partition say to each other: methods 0x0200 to 0x02ff and their messages.
public enum Replicas {
    /// The replication stream, which a leader opens from each of its shards to each follower. Frames arrive in order.
    /// When the stream ends, both ends forget what was in flight and the leader compares the logs again.
    public static let push = Method<PushRequest, PushResponse, AppendFrame, AppendFrameReply>(0x0201, "Push")
    /// Fetches a range of a log byte for byte, to repair disk damage.
    public static let fetchLog = UnaryMethod<FetchLogRequest, FetchLogResponse>(0x0202, "FetchLog")
    /// Sends audit records to the leader of `__audit`.
    public static let keepAudit = UnaryMethod<KeepAuditRequest, KeepAuditResponse>(0x0203, "KeepAudit")
    /// Records that failed schema validation, to the leader of their dead-letter topic.
    public static let appendDeadLetters = UnaryMethod<AppendDeadLettersRequest, AppendDeadLettersResponse>(
        0x0204, "AppendDeadLetters")
    /// Sends a usage report to the leader of `__usage`.
    public static let appendUsage = UnaryMethod<AppendUsageRequest, AppendUsageResponse>(0x0205, "AppendUsage")
    /// Opens or saves the state of a share partition at the coordinator of its group.
    public static let keepShareState = UnaryMethod<KeepShareStateRequest, KeepShareStateResponse>(
        0x0206, "KeepShareState")
    /// Asks a leader for the high watermarks of its partitions.
    public static let highWatermarks = UnaryMethod<HighWatermarksRequest, HighWatermarksResponse>(
        0x0207, "HighWatermarks")
    /// Asks a leader whether its logs still have what groups have read.
    public static let checkCommits = UnaryMethod<CheckCommitsRequest, CheckCommitsResponse>(0x0210, "CheckCommits")
    /// Reads the metadata in a broker's memory. Only a controller may call it.
    public static let heldMetadata = UnaryMethod<HeldMetadataRequest, HeldMetadataResponse>(0x0211, "HeldMetadata")
    /// Finds out whether another broker can be reached, and what it knows of the caller.
    public static let probe = UnaryMethod<ProbeRequest, ProbeResponse>(0x0212, "Probe")
    /// Sends records that came over HTTP to the leader of their partitions.
    public static let appendEvents = UnaryMethod<AppendEventsRequest, AppendEventsResponse>(0x0213, "AppendEvents")
    /// Has a broker download an object of batches, so that it can be sent references to them.
    public static let loadRelayObject = UnaryMethod<LoadRelayObjectRequest, LoadRelayObjectResponse>(
        0x0214, "LoadRelayObject")

    /// Passes the batches of producers in the caller's rack to their leader.
    public static let forward = UnaryMethod<ForwardRequest, ForwardResponse>(0x0220, "Forward")

    /// Tells the caller of `forward` what has become of its batches.
    public static let reportAppends = UnaryMethod<ReportAppendsRequest, ReportAppendsResponse>(0x0221, "ReportAppends")

    /// Passes on what a client has asked of the broker that stands in for a leader.
    public static let askLeader = UnaryMethod<AskLeaderRequest, AskLeaderResponse>(0x0222, "AskLeader")

    /// Carries the read of an HTTP client to the leader. The request's attachment is a Fetch or a ListOffsets, and that
    /// of the response is its answer. Both have their header, and no size prefix.
    public static let proxyRead = UnaryMethod<ForwardedProducer, NoItems>(0x0223, "ProxyRead", since: FeatureLevel(2))

    /// The most batch bytes in one frame, unless the first batch alone is larger. It is small enough not to delay other
    /// partitions, and large enough to make header overhead negligible.
    public static let frameByteCountMax = 1 << 20

    /// Every method above, ascending by id.
    public static let methods: [MethodDescriptor] = [
        push.descriptor, fetchLog.descriptor, keepAudit.descriptor, appendDeadLetters.descriptor,
        appendUsage.descriptor, keepShareState.descriptor, highWatermarks.descriptor, checkCommits.descriptor,
        heldMetadata.descriptor, probe.descriptor, appendEvents.descriptor, loadRelayObject.descriptor,
        forward.descriptor, reportAppends.descriptor, askLeader.descriptor, proxyRead.descriptor,
    ]
}

extension Catalogue {
    /// The catalogue of the replication methods.
    public static var replication: Catalogue {
        var catalogue = Catalogue()
        catalogue.add(Replicas.push)
        catalogue.add(Replicas.fetchLog)
        catalogue.add(Replicas.keepAudit)
        catalogue.add(Replicas.appendDeadLetters)
        catalogue.add(Replicas.appendUsage)
        catalogue.add(Replicas.keepShareState)
        catalogue.add(Replicas.highWatermarks)
        catalogue.add(Replicas.checkCommits)
        catalogue.add(Replicas.heldMetadata)
        catalogue.add(Replicas.probe)
        catalogue.add(Replicas.appendEvents)
        catalogue.add(Replicas.loadRelayObject)
        catalogue.add(Replicas.forward)
        catalogue.add(Replicas.reportAppends)
        catalogue.add(Replicas.askLeader)
        catalogue.add(Replicas.proxyRead)
        return catalogue
    }
}
