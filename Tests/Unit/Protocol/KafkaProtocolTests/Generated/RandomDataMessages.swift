// SPDX-License-Identifier: Apache-2.0
// Made by protocol-generator from KafkaProtocol/Tables/: change that, not this.

import KafkaProtocol

let dataMessages: [any RandomMessage.Type] = [
    ProduceRequest.self,
    ProduceResponse.self,
    FetchRequest.self,
    FetchResponse.self,
    ListOffsetsRequest.self,
    ListOffsetsResponse.self,
    MetadataRequest.self,
    MetadataResponse.self,
    OffsetCommitRequest.self,
    OffsetCommitResponse.self,
    OffsetFetchRequest.self,
    OffsetFetchResponse.self,
    FindCoordinatorRequest.self,
    FindCoordinatorResponse.self,
    JoinGroupRequest.self,
    JoinGroupResponse.self,
    HeartbeatRequest.self,
    HeartbeatResponse.self,
    LeaveGroupRequest.self,
    LeaveGroupResponse.self,
    SyncGroupRequest.self,
    SyncGroupResponse.self,
    SaslHandshakeRequest.self,
    SaslHandshakeResponse.self,
    ApiVersionsRequest.self,
    ApiVersionsResponse.self,
    InitProducerIdRequest.self,
    InitProducerIdResponse.self,
    OffsetForLeaderEpochRequest.self,
    OffsetForLeaderEpochResponse.self,
    AddPartitionsToTxnRequest.self,
    AddPartitionsToTxnResponse.self,
    AddOffsetsToTxnRequest.self,
    AddOffsetsToTxnResponse.self,
    EndTxnRequest.self,
    EndTxnResponse.self,
    TxnOffsetCommitRequest.self,
    TxnOffsetCommitResponse.self,
    SaslAuthenticateRequest.self,
    SaslAuthenticateResponse.self,
    ConsumerGroupHeartbeatRequest.self,
    ConsumerGroupHeartbeatResponse.self,
    GetTelemetrySubscriptionsRequest.self,
    GetTelemetrySubscriptionsResponse.self,
    PushTelemetryRequest.self,
    PushTelemetryResponse.self,
    ShareGroupHeartbeatRequest.self,
    ShareGroupHeartbeatResponse.self,
    ShareFetchRequest.self,
    ShareFetchResponse.self,
    ShareAcknowledgeRequest.self,
    ShareAcknowledgeResponse.self,
    ConsumerProtocolAssignment.self,
    ConsumerProtocolSubscription.self,
]

extension ProduceRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        transactionalID = random.isNull() ? nil : random.string()
        acks = random.integer()
        timeoutMs = random.integer()
        topicData = random.structures(version)
    }
}

extension ProduceRequest.TopicProduceData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 12 { name = random.string() }
        if version == 13 { topicID = random.topicID() }
        partitionData = random.structures(version)
    }
}

extension ProduceRequest.PartitionProduceData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        index = random.integer()
        records = random.isNull() ? nil : random.bytes()
        if version >= 9 { expectedEndOffset = random.integer() }
    }
}

extension ProduceResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        responses = random.structures(version)
        throttleTimeMs = random.integer()
        if version >= 10 { nodeEndpoints = random.structures(version) }
    }
}

extension ProduceResponse.TopicProduceResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 12 { name = random.string() }
        if version == 13 { topicID = random.topicID() }
        partitionResponses = random.structures(version)
    }
}

extension ProduceResponse.PartitionProduceResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        index = random.integer()
        errorCode = random.integer()
        baseOffset = random.integer()
        logAppendTimeMs = random.integer()
        if version >= 5 { logStartOffset = random.integer() }
        if version >= 8 { recordErrors = random.structures(version) }
        if version >= 8 { errorMessage = random.isNull() ? nil : random.string() }
        if version >= 10 { currentLeader = .random(&random, version: version) }
    }
}

extension ProduceResponse.BatchIndexAndErrorMessage: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        batchIndex = random.integer()
        batchIndexErrorMessage = random.isNull() ? nil : random.string()
    }
}

extension ProduceResponse.LeaderIdAndEpoch: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        leaderID = random.integer()
        leaderEpoch = random.integer()
    }
}

extension ProduceResponse.NodeEndpoint: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        nodeID = random.integer()
        host = random.string()
        port = random.integer()
        rack = random.isNull() ? nil : random.string()
    }
}

extension FetchRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 12 { clusterID = random.isNull() ? nil : random.string() }
        if version <= 14 { replicaID = random.integer() }
        if version >= 15 { replicaState = .random(&random, version: version) }
        maxWaitMs = random.integer()
        minBytes = random.integer()
        maxBytes = random.integer()
        isolationLevel = random.integer()
        if version >= 7 { sessionID = random.integer() }
        if version >= 7 { sessionEpoch = random.integer() }
        topics = random.structures(version)
        if version >= 7 { forgottenTopicsData = random.structures(version) }
        if version >= 11 { rackID = random.string() }
        if version >= 12 { copiedKeyNeeds = random.isNull() ? nil : random.integers() }
    }
}

extension FetchRequest.ReplicaState: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        replicaID = random.integer()
        replicaEpoch = random.integer()
    }
}

extension FetchRequest.FetchTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 12 { topic = random.string() }
        if version >= 13 { topicID = random.topicID() }
        partitions = random.structures(version)
    }
}

extension FetchRequest.FetchPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partition = random.integer()
        if version >= 9 { currentLeaderEpoch = random.integer() }
        fetchOffset = random.integer()
        if version >= 12 { lastFetchedEpoch = random.integer() }
        if version >= 5 { logStartOffset = random.integer() }
        partitionMaxBytes = random.integer()
        if version >= 17 { replicaDirectoryID = random.uuid() }
        if version == 18 { highWatermark = random.integer() }
    }
}

extension FetchRequest.ForgottenTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 12 { topic = random.string() }
        if version >= 13 { topicID = random.topicID() }
        partitions = random.integers()
    }
}

extension FetchResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        if version >= 7 { errorCode = random.integer() }
        if version >= 7 { sessionID = random.integer() }
        responses = random.structures(version)
        if version >= 16 { nodeEndpoints = random.structures(version) }
    }
}

extension FetchResponse.FetchableTopicResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 12 { topic = random.string() }
        if version >= 13 { topicID = random.topicID() }
        partitions = random.structures(version)
    }
}

extension FetchResponse.PartitionData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
        highWatermark = random.integer()
        lastStableOffset = random.integer()
        if version >= 5 { logStartOffset = random.integer() }
        if version >= 12 { divergingEpoch = .random(&random, version: version) }
        if version >= 12 { currentLeader = .random(&random, version: version) }
        if version >= 12 { snapshotID = .random(&random, version: version) }
        abortedTransactions = random.isNull() ? nil : random.structures(version)
        if version >= 11 { preferredReadReplica = random.integer() }
        records = random.records()
    }
}

extension FetchResponse.EpochEndOffset: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        epoch = random.integer()
        endOffset = random.integer()
    }
}

extension FetchResponse.LeaderIdAndEpoch: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        leaderID = random.integer()
        leaderEpoch = random.integer()
    }
}

extension FetchResponse.SnapshotId: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        endOffset = random.integer()
        epoch = random.integer()
    }
}

extension FetchResponse.AbortedTransaction: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        producerID = random.integer()
        firstOffset = random.integer()
    }
}

extension FetchResponse.NodeEndpoint: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        nodeID = random.integer()
        host = random.string()
        port = random.integer()
        rack = random.isNull() ? nil : random.string()
    }
}

extension ListOffsetsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        replicaID = random.integer()
        if version >= 2 { isolationLevel = random.integer() }
        topics = random.structures(version)
        if version >= 10 { timeoutMs = random.integer() }
    }
}

extension ListOffsetsRequest.ListOffsetsTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension ListOffsetsRequest.ListOffsetsPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        if version >= 4 { currentLeaderEpoch = random.integer() }
        timestamp = random.integer()
    }
}

extension ListOffsetsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 2 { throttleTimeMs = random.integer() }
        topics = random.structures(version)
    }
}

extension ListOffsetsResponse.ListOffsetsTopicResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension ListOffsetsResponse.ListOffsetsPartitionResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
        timestamp = random.integer()
        offset = random.integer()
        if version >= 4 { leaderEpoch = random.integer() }
    }
}

extension MetadataRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topics = random.isNull(if: version >= 1) ? nil : random.structures(version)
        if version >= 4 { allowAutoTopicCreation = random.bool() }
        if version >= 8 && version <= 10 { includeClusterAuthorizedOperations = random.bool() }
        if version >= 8 { includeTopicAuthorizedOperations = random.bool() }
    }
}

extension MetadataRequest.MetadataRequestTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 10 { topicID = random.topicID() }
        name = random.isNull(if: version >= 10) ? nil : random.string()
    }
}

extension MetadataResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 3 { throttleTimeMs = random.integer() }
        brokers = random.structures(version)
        if version >= 2 { clusterID = random.isNull() ? nil : random.string() }
        if version >= 1 { controllerID = random.integer() }
        topics = random.structures(version)
        if version >= 8 && version <= 10 { clusterAuthorizedOperations = random.integer() }
        if version == 13 { errorCode = random.integer() }
    }
}

extension MetadataResponse.MetadataResponseBroker: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        nodeID = random.integer()
        host = random.string()
        port = random.integer()
        if version >= 1 { rack = random.isNull() ? nil : random.string() }
    }
}

extension MetadataResponse.MetadataResponseTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        name = random.isNull(if: version >= 12) ? nil : random.string()
        if version >= 10 { topicID = random.topicID() }
        if version >= 1 { isInternal = random.bool() }
        partitions = random.structures(version)
        if version >= 8 { topicAuthorizedOperations = random.integer() }
    }
}

extension MetadataResponse.MetadataResponsePartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        partitionIndex = random.integer()
        leaderID = random.integer()
        if version >= 7 { leaderEpoch = random.integer() }
        replicaNodes = random.integers()
        isrNodes = random.integers()
        if version >= 5 { offlineReplicas = random.integers() }
    }
}

extension OffsetCommitRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        generationIDOrMemberEpoch = random.integer()
        memberID = random.string()
        if version >= 7 { groupInstanceID = random.isNull() ? nil : random.string() }
        if version <= 4 { retentionTimeMs = random.integer() }
        topics = random.structures(version)
    }
}

extension OffsetCommitRequest.OffsetCommitRequestTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 9 { name = random.string() }
        if version == 10 { topicID = random.topicID() }
        partitions = random.structures(version)
    }
}

extension OffsetCommitRequest.OffsetCommitRequestPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        committedOffset = random.integer()
        if version >= 6 { committedLeaderEpoch = random.integer() }
        committedMetadata = random.isNull() ? nil : random.string()
    }
}

extension OffsetCommitResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 3 { throttleTimeMs = random.integer() }
        topics = random.structures(version)
    }
}

extension OffsetCommitResponse.OffsetCommitResponseTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 9 { name = random.string() }
        if version == 10 { topicID = random.topicID() }
        partitions = random.structures(version)
    }
}

extension OffsetCommitResponse.OffsetCommitResponsePartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
    }
}

extension OffsetFetchRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 7 { groupID = random.string() }
        if version <= 7 { topics = random.isNull(if: version >= 2 && version <= 7) ? nil : random.structures(version) }
        if version >= 8 { groups = random.structures(version) }
        if version >= 7 { requireStable = random.bool() }
    }
}

extension OffsetFetchRequest.OffsetFetchRequestTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitionIndexes = random.integers()
    }
}

extension OffsetFetchRequest.OffsetFetchRequestGroup: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        if version >= 9 { memberID = random.isNull() ? nil : random.string() }
        if version >= 9 { memberEpoch = random.integer() }
        topics = random.isNull() ? nil : random.structures(version)
    }
}

extension OffsetFetchRequest.OffsetFetchRequestTopics: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 9 { name = random.string() }
        if version == 10 { topicID = random.topicID() }
        partitionIndexes = random.integers()
    }
}

extension OffsetFetchResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 3 { throttleTimeMs = random.integer() }
        if version <= 7 { topics = random.structures(version) }
        if version >= 2 && version <= 7 { errorCode = random.integer() }
        if version >= 8 { groups = random.structures(version) }
    }
}

extension OffsetFetchResponse.OffsetFetchResponseTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension OffsetFetchResponse.OffsetFetchResponsePartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        committedOffset = random.integer()
        if version >= 5 { committedLeaderEpoch = random.integer() }
        metadata = random.isNull() ? nil : random.string()
        errorCode = random.integer()
    }
}

extension OffsetFetchResponse.OffsetFetchResponseGroup: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        topics = random.structures(version)
        errorCode = random.integer()
    }
}

extension OffsetFetchResponse.OffsetFetchResponseTopics: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 9 { name = random.string() }
        if version == 10 { topicID = random.topicID() }
        partitions = random.structures(version)
    }
}

extension OffsetFetchResponse.OffsetFetchResponsePartitions: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        committedOffset = random.integer()
        committedLeaderEpoch = random.integer()
        metadata = random.isNull() ? nil : random.string()
        errorCode = random.integer()
    }
}

extension FindCoordinatorRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version <= 3 { key = random.string() }
        if version >= 1 { keyType = random.integer() }
        if version >= 4 { coordinatorKeys = random.strings() }
    }
}

extension FindCoordinatorResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 1 { throttleTimeMs = random.integer() }
        if version <= 3 { errorCode = random.integer() }
        if version >= 1 && version <= 3 { errorMessage = random.isNull() ? nil : random.string() }
        if version <= 3 { nodeID = random.integer() }
        if version <= 3 { host = random.string() }
        if version <= 3 { port = random.integer() }
        if version >= 4 { coordinators = random.structures(version) }
    }
}

extension FindCoordinatorResponse.Coordinator: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        key = random.string()
        nodeID = random.integer()
        host = random.string()
        port = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension JoinGroupRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        sessionTimeoutMs = random.integer()
        if version >= 1 { rebalanceTimeoutMs = random.integer() }
        memberID = random.string()
        if version >= 5 { groupInstanceID = random.isNull() ? nil : random.string() }
        protocolType = random.string()
        protocols = random.structures(version)
        if version >= 8 { reason = random.isNull() ? nil : random.string() }
    }
}

extension JoinGroupRequest.JoinGroupRequestProtocol: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        metadata = random.bytes()
    }
}

extension JoinGroupResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 2 { throttleTimeMs = random.integer() }
        errorCode = random.integer()
        generationID = random.integer()
        if version >= 7 { protocolType = random.isNull() ? nil : random.string() }
        protocolName = random.isNull(if: version >= 7) ? nil : random.string()
        leader = random.string()
        if version == 9 { skipAssignment = random.bool() }
        memberID = random.string()
        members = random.structures(version)
    }
}

extension JoinGroupResponse.JoinGroupResponseMember: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        memberID = random.string()
        if version >= 5 { groupInstanceID = random.isNull() ? nil : random.string() }
        metadata = random.bytes()
    }
}

extension HeartbeatRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        generationID = random.integer()
        memberID = random.string()
        if version >= 3 { groupInstanceID = random.isNull() ? nil : random.string() }
    }
}

extension HeartbeatResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 1 { throttleTimeMs = random.integer() }
        errorCode = random.integer()
    }
}

extension LeaveGroupRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        if version <= 2 { memberID = random.string() }
        if version >= 3 { members = random.structures(version) }
    }
}

extension LeaveGroupRequest.MemberIdentity: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        memberID = random.string()
        groupInstanceID = random.isNull() ? nil : random.string()
        if version == 5 { reason = random.isNull() ? nil : random.string() }
    }
}

extension LeaveGroupResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 1 { throttleTimeMs = random.integer() }
        errorCode = random.integer()
        if version >= 3 { members = random.structures(version) }
    }
}

extension LeaveGroupResponse.MemberResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        memberID = random.string()
        groupInstanceID = random.isNull() ? nil : random.string()
        errorCode = random.integer()
    }
}

extension SyncGroupRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        generationID = random.integer()
        memberID = random.string()
        if version >= 3 { groupInstanceID = random.isNull() ? nil : random.string() }
        if version == 5 { protocolType = random.isNull() ? nil : random.string() }
        if version == 5 { protocolName = random.isNull() ? nil : random.string() }
        assignments = random.structures(version)
    }
}

extension SyncGroupRequest.SyncGroupRequestAssignment: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        memberID = random.string()
        assignment = random.bytes()
    }
}

extension SyncGroupResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 1 { throttleTimeMs = random.integer() }
        errorCode = random.integer()
        if version == 5 { protocolType = random.isNull() ? nil : random.string() }
        if version == 5 { protocolName = random.isNull() ? nil : random.string() }
        assignment = random.bytes()
    }
}

extension SaslHandshakeRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        mechanism = random.string()
    }
}

extension SaslHandshakeResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        mechanisms = random.strings()
    }
}

extension ApiVersionsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 3 { clientSoftwareName = random.string() }
        if version >= 3 { clientSoftwareVersion = random.string() }
    }
}

extension ApiVersionsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        apiKeys = random.structures(version)
        if version >= 1 { throttleTimeMs = random.integer() }
        if version >= 3 { supportedFeatures = random.structures(version) }
        if version >= 3 { finalizedFeaturesEpoch = random.integer() }
        if version >= 3 { finalizedFeatures = random.structures(version) }
        if version >= 3 { zkMigrationReady = random.bool() }
    }
}

extension ApiVersionsResponse.ApiVersion: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        apiKey = random.integer()
        minVersion = random.integer()
        maxVersion = random.integer()
    }
}

extension ApiVersionsResponse.SupportedFeatureKey: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        minVersion = random.integer()
        maxVersion = random.integer()
    }
}

extension ApiVersionsResponse.FinalizedFeatureKey: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        maxVersionLevel = random.integer()
        minVersionLevel = random.integer()
    }
}

extension InitProducerIdRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        transactionalID = random.isNull() ? nil : random.string()
        transactionTimeoutMs = random.integer()
        if version >= 3 { producerID = random.integer() }
        if version >= 3 { producerEpoch = random.integer() }
        if version == 6 { enable2Pc = random.bool() }
        if version == 6 { keepPreparedTxn = random.bool() }
    }
}

extension InitProducerIdResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        producerID = random.integer()
        producerEpoch = random.integer()
        if version == 6 { ongoingTxnProducerID = random.integer() }
        if version == 6 { ongoingTxnProducerEpoch = random.integer() }
    }
}

extension OffsetForLeaderEpochRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 3 { replicaID = random.integer() }
        topics = random.structures(version)
    }
}

extension OffsetForLeaderEpochRequest.OffsetForLeaderTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topic = random.string()
        partitions = random.structures(version)
    }
}

extension OffsetForLeaderEpochRequest.OffsetForLeaderPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partition = random.integer()
        if version >= 2 { currentLeaderEpoch = random.integer() }
        leaderEpoch = random.integer()
    }
}

extension OffsetForLeaderEpochResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 2 { throttleTimeMs = random.integer() }
        topics = random.structures(version)
    }
}

extension OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topic = random.string()
        partitions = random.structures(version)
    }
}

extension OffsetForLeaderEpochResponse.EpochEndOffset: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        partition = random.integer()
        if version >= 1 { leaderEpoch = random.integer() }
        endOffset = random.integer()
    }
}

extension AddPartitionsToTxnRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 4 { transactions = random.structures(version) }
        if version <= 3 { v3AndBelowTransactionalID = random.string() }
        if version <= 3 { v3AndBelowProducerID = random.integer() }
        if version <= 3 { v3AndBelowProducerEpoch = random.integer() }
        if version <= 3 { v3AndBelowTopics = random.structures(version) }
    }
}

extension AddPartitionsToTxnRequest.Transaction: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        transactionalID = random.string()
        producerID = random.integer()
        producerEpoch = random.integer()
        verifyOnly = random.bool()
        topics = random.structures(version)
    }
}

extension AddPartitionsToTxnRequest.Topic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.integers()
    }
}

extension AddPartitionsToTxnRequest.TopicV3: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.integers()
    }
}

extension AddPartitionsToTxnResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        if version >= 4 { errorCode = random.integer() }
        if version >= 4 { resultsByTransaction = random.structures(version) }
        if version <= 3 { resultsByTopicV3AndBelow = random.structures(version) }
    }
}

extension AddPartitionsToTxnResponse.TransactionResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        transactionalID = random.string()
        topicResults = random.structures(version)
    }
}

extension AddPartitionsToTxnResponse.TopicResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        resultsByPartition = random.structures(version)
    }
}

extension AddPartitionsToTxnResponse.PartitionResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        partitionErrorCode = random.integer()
    }
}

extension AddPartitionsToTxnResponse.TopicResultV3: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        resultsByPartition = random.structures(version)
    }
}

extension AddPartitionsToTxnResponse.PartitionResultV3: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        partitionErrorCode = random.integer()
    }
}

extension AddOffsetsToTxnRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        transactionalID = random.string()
        producerID = random.integer()
        producerEpoch = random.integer()
        groupID = random.string()
    }
}

extension AddOffsetsToTxnResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
    }
}

extension EndTxnRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        transactionalID = random.string()
        producerID = random.integer()
        producerEpoch = random.integer()
        committed = random.bool()
    }
}

extension EndTxnResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        if version == 5 { producerID = random.integer() }
        if version == 5 { producerEpoch = random.integer() }
    }
}

extension TxnOffsetCommitRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        transactionalID = random.string()
        groupID = random.string()
        producerID = random.integer()
        producerEpoch = random.integer()
        if version >= 3 { generationID = random.integer() }
        if version >= 3 { memberID = random.string() }
        if version >= 3 { groupInstanceID = random.isNull() ? nil : random.string() }
        topics = random.structures(version)
    }
}

extension TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        committedOffset = random.integer()
        if version >= 2 { committedLeaderEpoch = random.integer() }
        committedMetadata = random.isNull() ? nil : random.string()
    }
}

extension TxnOffsetCommitResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        topics = random.structures(version)
    }
}

extension TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
    }
}

extension SaslAuthenticateRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        authBytes = random.bytes()
    }
}

extension SaslAuthenticateResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        authBytes = random.bytes()
        if version >= 1 { sessionLifetimeMs = random.integer() }
    }
}

extension ConsumerGroupHeartbeatRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        memberID = random.string()
        memberEpoch = random.integer()
        instanceID = random.isNull() ? nil : random.string()
        rackID = random.isNull() ? nil : random.string()
        rebalanceTimeoutMs = random.integer()
        subscribedTopicNames = random.isNull() ? nil : random.strings()
        if version == 1 { subscribedTopicRegex = random.isNull() ? nil : random.string() }
        serverAssignor = random.isNull() ? nil : random.string()
        topicPartitions = random.isNull() ? nil : random.structures(version)
    }
}

extension ConsumerGroupHeartbeatRequest.TopicPartitions: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        partitions = random.integers()
    }
}

extension ConsumerGroupHeartbeatResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        memberID = random.isNull() ? nil : random.string()
        memberEpoch = random.integer()
        heartbeatIntervalMs = random.integer()
        assignment = random.isNull() ? nil : .random(&random, version: version)
    }
}

extension ConsumerGroupHeartbeatResponse.Assignment: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicPartitions = random.structures(version)
    }
}

extension ConsumerGroupHeartbeatResponse.TopicPartitions: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        partitions = random.integers()
    }
}

extension GetTelemetrySubscriptionsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        clientInstanceID = random.uuid()
    }
}

extension GetTelemetrySubscriptionsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        clientInstanceID = random.uuid()
        subscriptionID = random.integer()
        acceptedCompressionTypes = random.integers()
        pushIntervalMs = random.integer()
        telemetryMaxBytes = random.integer()
        deltaTemporality = random.bool()
        requestedMetrics = random.strings()
    }
}

extension PushTelemetryRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        clientInstanceID = random.uuid()
        subscriptionID = random.integer()
        terminating = random.bool()
        compressionType = random.integer()
        metrics = random.bytes()
    }
}

extension PushTelemetryResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
    }
}

extension ShareGroupHeartbeatRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        memberID = random.string()
        memberEpoch = random.integer()
        rackID = random.isNull() ? nil : random.string()
        subscribedTopicNames = random.isNull() ? nil : random.strings()
    }
}

extension ShareGroupHeartbeatResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        memberID = random.isNull() ? nil : random.string()
        memberEpoch = random.integer()
        heartbeatIntervalMs = random.integer()
        assignment = random.isNull() ? nil : .random(&random, version: version)
    }
}

extension ShareGroupHeartbeatResponse.Assignment: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicPartitions = random.structures(version)
    }
}

extension ShareGroupHeartbeatResponse.TopicPartitions: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        partitions = random.integers()
    }
}

extension ShareFetchRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.isNull() ? nil : random.string()
        memberID = random.isNull() ? nil : random.string()
        shareSessionEpoch = random.integer()
        maxWaitMs = random.integer()
        minBytes = random.integer()
        maxBytes = random.integer()
        maxRecords = random.integer()
        batchSize = random.integer()
        if version == 2 { shareAcquireMode = random.integer() }
        if version == 2 { isRenewAck = random.bool() }
        topics = random.structures(version)
        forgottenTopicsData = random.structures(version)
    }
}

extension ShareFetchRequest.FetchTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        partitions = random.structures(version)
    }
}

extension ShareFetchRequest.FetchPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        acknowledgementBatches = random.structures(version)
    }
}

extension ShareFetchRequest.AcknowledgementBatch: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        firstOffset = random.integer()
        lastOffset = random.integer()
        acknowledgeTypes = random.integers()
    }
}

extension ShareFetchRequest.ForgottenTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        partitions = random.integers()
    }
}

extension ShareFetchResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        acquisitionLockTimeoutMs = random.integer()
        responses = random.structures(version)
        nodeEndpoints = random.structures(version)
    }
}

extension ShareFetchResponse.TopicData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        partitions = random.structures(version)
    }
}

extension ShareFetchResponse.PartitionData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        acknowledgeErrorCode = random.integer()
        acknowledgeErrorMessage = random.isNull() ? nil : random.string()
        currentLeader = .random(&random, version: version)
        records = random.records()
        acquiredRecords = random.structures(version)
    }
}

extension ShareFetchResponse.LeaderIdAndEpoch: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        leaderID = random.integer()
        leaderEpoch = random.integer()
    }
}

extension ShareFetchResponse.AcquiredRecords: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        firstOffset = random.integer()
        lastOffset = random.integer()
        deliveryCount = random.integer()
    }
}

extension ShareFetchResponse.NodeEndpoint: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        nodeID = random.integer()
        host = random.string()
        port = random.integer()
        rack = random.isNull() ? nil : random.string()
    }
}

extension ShareAcknowledgeRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.isNull() ? nil : random.string()
        memberID = random.isNull() ? nil : random.string()
        shareSessionEpoch = random.integer()
        if version == 2 { isRenewAck = random.bool() }
        topics = random.structures(version)
    }
}

extension ShareAcknowledgeRequest.AcknowledgeTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        partitions = random.structures(version)
    }
}

extension ShareAcknowledgeRequest.AcknowledgePartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        acknowledgementBatches = random.structures(version)
    }
}

extension ShareAcknowledgeRequest.AcknowledgementBatch: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        firstOffset = random.integer()
        lastOffset = random.integer()
        acknowledgeTypes = random.integers()
    }
}

extension ShareAcknowledgeResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        if version == 2 { acquisitionLockTimeoutMs = random.integer() }
        responses = random.structures(version)
        nodeEndpoints = random.structures(version)
    }
}

extension ShareAcknowledgeResponse.TopicData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        partitions = random.structures(version)
    }
}

extension ShareAcknowledgeResponse.PartitionData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        currentLeader = .random(&random, version: version)
    }
}

extension ShareAcknowledgeResponse.LeaderIdAndEpoch: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        leaderID = random.integer()
        leaderEpoch = random.integer()
    }
}

extension ShareAcknowledgeResponse.NodeEndpoint: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        nodeID = random.integer()
        host = random.string()
        port = random.integer()
        rack = random.isNull() ? nil : random.string()
    }
}

extension ConsumerProtocolAssignment: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        assignedPartitions = random.structures(version)
        userData = random.isNull() ? nil : random.bytes()
    }
}

extension ConsumerProtocolAssignment.TopicPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topic = random.string()
        partitions = random.integers()
    }
}

extension ConsumerProtocolSubscription: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topics = random.strings()
        userData = random.isNull() ? nil : random.bytes()
        if version >= 1 { ownedPartitions = random.structures(version) }
        if version >= 2 { generationID = random.integer() }
        if version == 3 { rackID = random.isNull() ? nil : random.string() }
    }
}

extension ConsumerProtocolSubscription.TopicPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topic = random.string()
        partitions = random.integers()
    }
}
