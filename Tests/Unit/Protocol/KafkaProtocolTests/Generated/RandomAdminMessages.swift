// SPDX-License-Identifier: Apache-2.0
// Made by protocol-generator from KafkaProtocol/Tables/: change that, not this.

import KafkaAdminProtocol
import KafkaProtocol

let adminMessages: [any RandomMessage.Type] = [
    DescribeGroupsRequest.self,
    DescribeGroupsResponse.self,
    ListGroupsRequest.self,
    ListGroupsResponse.self,
    CreateTopicsRequest.self,
    CreateTopicsResponse.self,
    DeleteTopicsRequest.self,
    DeleteTopicsResponse.self,
    DeleteRecordsRequest.self,
    DeleteRecordsResponse.self,
    WriteTxnMarkersRequest.self,
    WriteTxnMarkersResponse.self,
    DescribeAclsRequest.self,
    DescribeAclsResponse.self,
    CreateAclsRequest.self,
    CreateAclsResponse.self,
    DeleteAclsRequest.self,
    DeleteAclsResponse.self,
    DescribeConfigsRequest.self,
    DescribeConfigsResponse.self,
    AlterConfigsRequest.self,
    AlterConfigsResponse.self,
    AlterReplicaLogDirsRequest.self,
    AlterReplicaLogDirsResponse.self,
    DescribeLogDirsRequest.self,
    DescribeLogDirsResponse.self,
    CreatePartitionsRequest.self,
    CreatePartitionsResponse.self,
    DeleteGroupsRequest.self,
    DeleteGroupsResponse.self,
    ElectLeadersRequest.self,
    ElectLeadersResponse.self,
    IncrementalAlterConfigsRequest.self,
    IncrementalAlterConfigsResponse.self,
    AlterPartitionReassignmentsRequest.self,
    AlterPartitionReassignmentsResponse.self,
    ListPartitionReassignmentsRequest.self,
    ListPartitionReassignmentsResponse.self,
    OffsetDeleteRequest.self,
    OffsetDeleteResponse.self,
    DescribeClientQuotasRequest.self,
    DescribeClientQuotasResponse.self,
    AlterClientQuotasRequest.self,
    AlterClientQuotasResponse.self,
    DescribeUserScramCredentialsRequest.self,
    DescribeUserScramCredentialsResponse.self,
    AlterUserScramCredentialsRequest.self,
    AlterUserScramCredentialsResponse.self,
    DescribeQuorumRequest.self,
    DescribeQuorumResponse.self,
    UpdateFeaturesRequest.self,
    UpdateFeaturesResponse.self,
    DescribeClusterRequest.self,
    DescribeClusterResponse.self,
    DescribeProducersRequest.self,
    DescribeProducersResponse.self,
    UnregisterBrokerRequest.self,
    UnregisterBrokerResponse.self,
    DescribeTransactionsRequest.self,
    DescribeTransactionsResponse.self,
    ListTransactionsRequest.self,
    ListTransactionsResponse.self,
    ConsumerGroupDescribeRequest.self,
    ConsumerGroupDescribeResponse.self,
    ListConfigResourcesRequest.self,
    ListConfigResourcesResponse.self,
    DescribeTopicPartitionsRequest.self,
    DescribeTopicPartitionsResponse.self,
    ShareGroupDescribeRequest.self,
    ShareGroupDescribeResponse.self,
    AddRaftVoterRequest.self,
    AddRaftVoterResponse.self,
    RemoveRaftVoterRequest.self,
    RemoveRaftVoterResponse.self,
    DescribeShareGroupOffsetsRequest.self,
    DescribeShareGroupOffsetsResponse.self,
    AlterShareGroupOffsetsRequest.self,
    AlterShareGroupOffsetsResponse.self,
    DeleteShareGroupOffsetsRequest.self,
    DeleteShareGroupOffsetsResponse.self,
]

extension DescribeGroupsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groups = random.strings()
        if version >= 3 { includeAuthorizedOperations = random.bool() }
    }
}

extension DescribeGroupsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 1 { throttleTimeMs = random.integer() }
        groups = random.structures(version)
    }
}

extension DescribeGroupsResponse.DescribedGroup: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        if version == 6 { errorMessage = random.isNull() ? nil : random.string() }
        groupID = random.string()
        groupState = random.string()
        protocolType = random.string()
        protocolData = random.string()
        members = random.structures(version)
        if version >= 3 { authorizedOperations = random.integer() }
    }
}

extension DescribeGroupsResponse.DescribedGroupMember: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        memberID = random.string()
        if version >= 4 { groupInstanceID = random.isNull() ? nil : random.string() }
        clientID = random.string()
        clientHost = random.string()
        memberMetadata = random.bytes()
        memberAssignment = random.bytes()
    }
}

extension ListGroupsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 4 { statesFilter = random.strings() }
        if version == 5 { typesFilter = random.strings() }
    }
}

extension ListGroupsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 1 { throttleTimeMs = random.integer() }
        errorCode = random.integer()
        groups = random.structures(version)
    }
}

extension ListGroupsResponse.ListedGroup: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        protocolType = random.string()
        if version >= 4 { groupState = random.string() }
        if version == 5 { groupType = random.string() }
    }
}

extension CreateTopicsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topics = random.structures(version)
        timeoutMs = random.integer()
        if version >= 1 { validateOnly = random.bool() }
    }
}

extension CreateTopicsRequest.CreatableTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        numPartitions = random.integer()
        replicationFactor = random.integer()
        assignments = random.structures(version)
        configs = random.structures(version)
    }
}

extension CreateTopicsRequest.CreatableReplicaAssignment: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        brokerIDs = random.integers()
    }
}

extension CreateTopicsRequest.CreatableTopicConfig: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        value = random.isNull() ? nil : random.string()
    }
}

extension CreateTopicsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 2 { throttleTimeMs = random.integer() }
        topics = random.structures(version)
    }
}

extension CreateTopicsResponse.CreatableTopicResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        if version == 7 { topicID = random.topicID() }
        errorCode = random.integer()
        if version >= 1 { errorMessage = random.isNull() ? nil : random.string() }
        if version >= 5 { topicConfigErrorCode = random.integer() }
        if version >= 5 { numPartitions = random.integer() }
        if version >= 5 { replicationFactor = random.integer() }
        if version >= 5 { configs = random.isNull() ? nil : random.structures(version) }
    }
}

extension CreateTopicsResponse.CreatableTopicConfigs: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        value = random.isNull() ? nil : random.string()
        readOnly = random.bool()
        configSource = random.integer()
        isSensitive = random.bool()
    }
}

extension DeleteTopicsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version == 6 { topics = random.structures(version) }
        if version <= 5 { topicNames = random.strings() }
        timeoutMs = random.integer()
    }
}

extension DeleteTopicsRequest.DeleteTopicState: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.isNull() ? nil : random.string()
        topicID = random.topicID()
    }
}

extension DeleteTopicsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 1 { throttleTimeMs = random.integer() }
        responses = random.structures(version)
    }
}

extension DeleteTopicsResponse.DeletableTopicResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.isNull(if: version == 6) ? nil : random.string()
        if version == 6 { topicID = random.topicID() }
        errorCode = random.integer()
        if version >= 5 { errorMessage = random.isNull() ? nil : random.string() }
    }
}

extension DeleteRecordsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topics = random.structures(version)
        timeoutMs = random.integer()
    }
}

extension DeleteRecordsRequest.DeleteRecordsTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension DeleteRecordsRequest.DeleteRecordsPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        offset = random.integer()
    }
}

extension DeleteRecordsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        topics = random.structures(version)
    }
}

extension DeleteRecordsResponse.DeleteRecordsTopicResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension DeleteRecordsResponse.DeleteRecordsPartitionResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        lowWatermark = random.integer()
        errorCode = random.integer()
    }
}

extension WriteTxnMarkersRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        markers = random.structures(version)
    }
}

extension WriteTxnMarkersRequest.WritableTxnMarker: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        producerID = random.integer()
        producerEpoch = random.integer()
        transactionResult = random.bool()
        topics = random.structures(version)
        coordinatorEpoch = random.integer()
        if version == 2 { transactionVersion = random.integer() }
    }
}

extension WriteTxnMarkersRequest.WritableTxnMarkerTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitionIndexes = random.integers()
    }
}

extension WriteTxnMarkersResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        markers = random.structures(version)
    }
}

extension WriteTxnMarkersResponse.WritableTxnMarkerResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        producerID = random.integer()
        topics = random.structures(version)
    }
}

extension WriteTxnMarkersResponse.WritableTxnMarkerTopicResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
    }
}

extension DescribeAclsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resourceTypeFilter = random.integer()
        resourceNameFilter = random.isNull() ? nil : random.string()
        patternTypeFilter = random.integer()
        principalFilter = random.isNull() ? nil : random.string()
        hostFilter = random.isNull() ? nil : random.string()
        operation = random.integer()
        permissionType = random.integer()
    }
}

extension DescribeAclsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        resources = random.structures(version)
    }
}

extension DescribeAclsResponse.DescribeAclsResource: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resourceType = random.integer()
        resourceName = random.string()
        patternType = random.integer()
        acls = random.structures(version)
    }
}

extension DescribeAclsResponse.AclDescription: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        principal = random.string()
        host = random.string()
        operation = random.integer()
        permissionType = random.integer()
        if version >= 2 { expiresAtMs = random.integer() }
        if version >= 2 { leavesDeny = random.bool() }
    }
}

extension CreateAclsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        creations = random.structures(version)
    }
}

extension CreateAclsRequest.AclCreation: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resourceType = random.integer()
        resourceName = random.string()
        resourcePatternType = random.integer()
        principal = random.string()
        host = random.string()
        operation = random.integer()
        permissionType = random.integer()
    }
}

extension CreateAclsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        results = random.structures(version)
    }
}

extension CreateAclsResponse.AclCreationResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension DeleteAclsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        filters = random.structures(version)
    }
}

extension DeleteAclsRequest.DeleteAclsFilter: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resourceTypeFilter = random.integer()
        resourceNameFilter = random.isNull() ? nil : random.string()
        patternTypeFilter = random.integer()
        principalFilter = random.isNull() ? nil : random.string()
        hostFilter = random.isNull() ? nil : random.string()
        operation = random.integer()
        permissionType = random.integer()
    }
}

extension DeleteAclsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        filterResults = random.structures(version)
    }
}

extension DeleteAclsResponse.DeleteAclsFilterResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        matchingAcls = random.structures(version)
    }
}

extension DeleteAclsResponse.DeleteAclsMatchingAcl: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        resourceType = random.integer()
        resourceName = random.string()
        patternType = random.integer()
        principal = random.string()
        host = random.string()
        operation = random.integer()
        permissionType = random.integer()
    }
}

extension DescribeConfigsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resources = random.structures(version)
        if version >= 1 { includeSynonyms = random.bool() }
        if version >= 3 { includeDocumentation = random.bool() }
    }
}

extension DescribeConfigsRequest.DescribeConfigsResource: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resourceType = random.integer()
        resourceName = random.string()
        configurationKeys = random.isNull() ? nil : random.strings()
    }
}

extension DescribeConfigsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        results = random.structures(version)
    }
}

extension DescribeConfigsResponse.DescribeConfigsResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        resourceType = random.integer()
        resourceName = random.string()
        configs = random.structures(version)
    }
}

extension DescribeConfigsResponse.DescribeConfigsResourceResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        value = random.isNull() ? nil : random.string()
        readOnly = random.bool()
        if version == 0 { isDefault = random.bool() }
        if version >= 1 { configSource = random.integer() }
        isSensitive = random.bool()
        if version >= 1 { synonyms = random.structures(version) }
        if version >= 3 { configType = random.integer() }
        if version >= 3 { documentation = random.isNull() ? nil : random.string() }
    }
}

extension DescribeConfigsResponse.DescribeConfigsSynonym: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        value = random.isNull() ? nil : random.string()
        source = random.integer()
    }
}

extension AlterConfigsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resources = random.structures(version)
        validateOnly = random.bool()
    }
}

extension AlterConfigsRequest.AlterConfigsResource: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resourceType = random.integer()
        resourceName = random.string()
        configs = random.structures(version)
    }
}

extension AlterConfigsRequest.AlterableConfig: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        value = random.isNull() ? nil : random.string()
    }
}

extension AlterConfigsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        responses = random.structures(version)
    }
}

extension AlterConfigsResponse.AlterConfigsResourceResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        resourceType = random.integer()
        resourceName = random.string()
    }
}

extension AlterReplicaLogDirsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        dirs = random.structures(version)
    }
}

extension AlterReplicaLogDirsRequest.AlterReplicaLogDir: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        path = random.string()
        topics = random.structures(version)
    }
}

extension AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.integers()
    }
}

extension AlterReplicaLogDirsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        results = random.structures(version)
    }
}

extension AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
        partitions = random.structures(version)
    }
}

extension AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
    }
}

extension DescribeLogDirsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topics = random.isNull() ? nil : random.structures(version)
    }
}

extension DescribeLogDirsRequest.DescribableLogDirTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topic = random.string()
        partitions = random.integers()
    }
}

extension DescribeLogDirsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        if version >= 3 { errorCode = random.integer() }
        results = random.structures(version)
    }
}

extension DescribeLogDirsResponse.DescribeLogDirsResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        logDir = random.string()
        topics = random.structures(version)
        if version >= 4 { totalBytes = random.integer() }
        if version >= 4 { usableBytes = random.integer() }
        if version == 5 { isCordoned = random.bool() }
    }
}

extension DescribeLogDirsResponse.DescribeLogDirsTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension DescribeLogDirsResponse.DescribeLogDirsPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        partitionSize = random.integer()
        offsetLag = random.integer()
        isFutureKey = random.bool()
    }
}

extension CreatePartitionsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topics = random.structures(version)
        timeoutMs = random.integer()
        validateOnly = random.bool()
    }
}

extension CreatePartitionsRequest.CreatePartitionsTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        count = random.integer()
        assignments = random.isNull() ? nil : random.structures(version)
    }
}

extension CreatePartitionsRequest.CreatePartitionsAssignment: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        brokerIDs = random.integers()
    }
}

extension CreatePartitionsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        results = random.structures(version)
    }
}

extension CreatePartitionsResponse.CreatePartitionsTopicResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension DeleteGroupsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupsNames = random.strings()
    }
}

extension DeleteGroupsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        results = random.structures(version)
    }
}

extension DeleteGroupsResponse.DeletableGroupResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        errorCode = random.integer()
    }
}

extension ElectLeadersRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version >= 1 { electionType = random.integer() }
        topicPartitions = random.isNull() ? nil : random.structures(version)
        timeoutMs = random.integer()
    }
}

extension ElectLeadersRequest.TopicPartitions: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topic = random.string()
        partitions = random.integers()
    }
}

extension ElectLeadersResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        if version >= 1 { errorCode = random.integer() }
        replicaElectionResults = random.structures(version)
    }
}

extension ElectLeadersResponse.ReplicaElectionResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topic = random.string()
        partitionResult = random.structures(version)
    }
}

extension ElectLeadersResponse.PartitionResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionID = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension IncrementalAlterConfigsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resources = random.structures(version)
        validateOnly = random.bool()
    }
}

extension IncrementalAlterConfigsRequest.AlterConfigsResource: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resourceType = random.integer()
        resourceName = random.string()
        configs = random.structures(version)
    }
}

extension IncrementalAlterConfigsRequest.AlterableConfig: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        configOperation = random.integer()
        value = random.isNull() ? nil : random.string()
    }
}

extension IncrementalAlterConfigsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        responses = random.structures(version)
    }
}

extension IncrementalAlterConfigsResponse.AlterConfigsResourceResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        resourceType = random.integer()
        resourceName = random.string()
    }
}

extension AlterPartitionReassignmentsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        timeoutMs = random.integer()
        if version == 1 { allowReplicationFactorChange = random.bool() }
        topics = random.structures(version)
    }
}

extension AlterPartitionReassignmentsRequest.ReassignableTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension AlterPartitionReassignmentsRequest.ReassignablePartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        replicas = random.isNull() ? nil : random.integers()
    }
}

extension AlterPartitionReassignmentsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        if version == 1 { allowReplicationFactorChange = random.bool() }
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        responses = random.structures(version)
    }
}

extension AlterPartitionReassignmentsResponse.ReassignableTopicResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension AlterPartitionReassignmentsResponse.ReassignablePartitionResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension ListPartitionReassignmentsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        timeoutMs = random.integer()
        topics = random.isNull() ? nil : random.structures(version)
    }
}

extension ListPartitionReassignmentsRequest.ListPartitionReassignmentsTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitionIndexes = random.integers()
    }
}

extension ListPartitionReassignmentsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        topics = random.structures(version)
    }
}

extension ListPartitionReassignmentsResponse.OngoingTopicReassignment: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension ListPartitionReassignmentsResponse.OngoingPartitionReassignment: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        replicas = random.integers()
        addingReplicas = random.integers()
        removingReplicas = random.integers()
    }
}

extension OffsetDeleteRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        topics = random.structures(version)
    }
}

extension OffsetDeleteRequest.OffsetDeleteRequestTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension OffsetDeleteRequest.OffsetDeleteRequestPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
    }
}

extension OffsetDeleteResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        throttleTimeMs = random.integer()
        topics = random.structures(version)
    }
}

extension OffsetDeleteResponse.OffsetDeleteResponseTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension OffsetDeleteResponse.OffsetDeleteResponsePartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
    }
}

extension DescribeClientQuotasRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        components = random.structures(version)
        strict = random.bool()
    }
}

extension DescribeClientQuotasRequest.ComponentData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        entityType = random.string()
        matchType = random.integer()
        match = random.isNull() ? nil : random.string()
    }
}

extension DescribeClientQuotasResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        entries = random.isNull() ? nil : random.structures(version)
    }
}

extension DescribeClientQuotasResponse.EntryData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        entity = random.structures(version)
        values = random.structures(version)
    }
}

extension DescribeClientQuotasResponse.EntityData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        entityType = random.string()
        entityName = random.isNull() ? nil : random.string()
    }
}

extension DescribeClientQuotasResponse.ValueData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        key = random.string()
        value = random.float64()
    }
}

extension AlterClientQuotasRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        entries = random.structures(version)
        validateOnly = random.bool()
    }
}

extension AlterClientQuotasRequest.EntryData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        entity = random.structures(version)
        ops = random.structures(version)
    }
}

extension AlterClientQuotasRequest.EntityData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        entityType = random.string()
        entityName = random.isNull() ? nil : random.string()
    }
}

extension AlterClientQuotasRequest.OpData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        key = random.string()
        value = random.float64()
        remove = random.bool()
    }
}

extension AlterClientQuotasResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        entries = random.structures(version)
    }
}

extension AlterClientQuotasResponse.EntryData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        entity = random.structures(version)
    }
}

extension AlterClientQuotasResponse.EntityData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        entityType = random.string()
        entityName = random.isNull() ? nil : random.string()
    }
}

extension DescribeUserScramCredentialsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        users = random.isNull() ? nil : random.structures(version)
    }
}

extension DescribeUserScramCredentialsRequest.UserName: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
    }
}

extension DescribeUserScramCredentialsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        results = random.structures(version)
    }
}

extension DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        user = random.string()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        credentialInfos = random.structures(version)
    }
}

extension DescribeUserScramCredentialsResponse.CredentialInfo: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        mechanism = random.integer()
        iterations = random.integer()
    }
}

extension AlterUserScramCredentialsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        deletions = random.structures(version)
        upsertions = random.structures(version)
    }
}

extension AlterUserScramCredentialsRequest.ScramCredentialDeletion: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        mechanism = random.integer()
    }
}

extension AlterUserScramCredentialsRequest.ScramCredentialUpsertion: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        mechanism = random.integer()
        iterations = random.integer()
        salt = random.bytes()
        saltedPassword = random.bytes()
    }
}

extension AlterUserScramCredentialsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        results = random.structures(version)
    }
}

extension AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        user = random.string()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension DescribeQuorumRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topics = random.structures(version)
    }
}

extension DescribeQuorumRequest.TopicData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
        partitions = random.structures(version)
    }
}

extension DescribeQuorumRequest.PartitionData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
    }
}

extension DescribeQuorumResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        if version == 2 { errorMessage = random.isNull() ? nil : random.string() }
        topics = random.structures(version)
        if version == 2 { nodes = random.structures(version) }
    }
}

extension DescribeQuorumResponse.TopicData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
        partitions = random.structures(version)
    }
}

extension DescribeQuorumResponse.PartitionData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
        if version == 2 { errorMessage = random.isNull() ? nil : random.string() }
        leaderID = random.integer()
        leaderEpoch = random.integer()
        highWatermark = random.integer()
        currentVoters = random.structures(version)
        observers = random.structures(version)
    }
}

extension DescribeQuorumResponse.VoterState: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        replicaID = random.integer()
        if version == 2 { replicaDirectoryID = random.uuid() }
        logEndOffset = random.integer()
        if version >= 1 { lastFetchTimestamp = random.integer() }
        if version >= 1 { lastCaughtUpTimestamp = random.integer() }
    }
}

extension DescribeQuorumResponse.ObserverState: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        replicaID = random.integer()
        if version == 2 { replicaDirectoryID = random.uuid() }
        logEndOffset = random.integer()
        if version >= 1 { lastFetchTimestamp = random.integer() }
        if version >= 1 { lastCaughtUpTimestamp = random.integer() }
    }
}

extension DescribeQuorumResponse.Node: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        nodeID = random.integer()
        listeners = random.structures(version)
    }
}

extension DescribeQuorumResponse.Listener: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        host = random.string()
        port = random.integer()
    }
}

extension UpdateFeaturesRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        timeoutMs = random.integer()
        featureUpdates = random.structures(version)
        if version >= 1 { validateOnly = random.bool() }
    }
}

extension UpdateFeaturesRequest.FeatureUpdateKey: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        feature = random.string()
        maxVersionLevel = random.integer()
        if version == 0 { allowDowngrade = random.bool() }
        if version >= 1 { upgradeType = random.integer() }
    }
}

extension UpdateFeaturesResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        if version <= 1 { results = random.structures(version) }
    }
}

extension UpdateFeaturesResponse.UpdatableFeatureResult: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        feature = random.string()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension DescribeClusterRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        includeClusterAuthorizedOperations = random.bool()
        if version >= 1 { endpointType = random.integer() }
        if version == 2 { includeFencedBrokers = random.bool() }
    }
}

extension DescribeClusterResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        if version >= 1 { endpointType = random.integer() }
        clusterID = random.string()
        controllerID = random.integer()
        brokers = random.structures(version)
        clusterAuthorizedOperations = random.integer()
    }
}

extension DescribeClusterResponse.DescribeClusterBroker: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        brokerID = random.integer()
        host = random.string()
        port = random.integer()
        rack = random.isNull() ? nil : random.string()
        if version == 2 { isFenced = random.bool() }
    }
}

extension DescribeProducersRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topics = random.structures(version)
    }
}

extension DescribeProducersRequest.TopicRequest: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitionIndexes = random.integers()
    }
}

extension DescribeProducersResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        topics = random.structures(version)
    }
}

extension DescribeProducersResponse.TopicResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        partitions = random.structures(version)
    }
}

extension DescribeProducersResponse.PartitionResponse: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        activeProducers = random.structures(version)
    }
}

extension DescribeProducersResponse.ProducerState: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        producerID = random.integer()
        producerEpoch = random.integer()
        lastSequence = random.integer()
        lastTimestamp = random.integer()
        coordinatorEpoch = random.integer()
        currentTxnStartOffset = random.integer()
    }
}

extension UnregisterBrokerRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        brokerID = random.integer()
    }
}

extension UnregisterBrokerResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension DescribeTransactionsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        transactionalIDs = random.strings()
    }
}

extension DescribeTransactionsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        transactionStates = random.structures(version)
    }
}

extension DescribeTransactionsResponse.TransactionState: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        transactionalID = random.string()
        transactionState = random.string()
        transactionTimeoutMs = random.integer()
        transactionStartTimeMs = random.integer()
        producerID = random.integer()
        producerEpoch = random.integer()
        topics = random.structures(version)
    }
}

extension DescribeTransactionsResponse.TopicData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topic = random.string()
        partitions = random.integers()
    }
}

extension ListTransactionsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        stateFilters = random.strings()
        producerIDFilters = random.integers()
        if version >= 1 { durationFilter = random.integer() }
        if version == 2 { transactionalIDPattern = random.isNull() ? nil : random.string() }
    }
}

extension ListTransactionsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        unknownStateFilters = random.strings()
        transactionStates = random.structures(version)
    }
}

extension ListTransactionsResponse.TransactionState: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        transactionalID = random.string()
        producerID = random.integer()
        transactionState = random.string()
    }
}

extension ConsumerGroupDescribeRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupIDs = random.strings()
        includeAuthorizedOperations = random.bool()
    }
}

extension ConsumerGroupDescribeResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        groups = random.structures(version)
    }
}

extension ConsumerGroupDescribeResponse.DescribedGroup: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        groupID = random.string()
        groupState = random.string()
        groupEpoch = random.integer()
        assignmentEpoch = random.integer()
        assignorName = random.string()
        members = random.structures(version)
        authorizedOperations = random.integer()
    }
}

extension ConsumerGroupDescribeResponse.Member: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        memberID = random.string()
        instanceID = random.isNull() ? nil : random.string()
        rackID = random.isNull() ? nil : random.string()
        memberEpoch = random.integer()
        clientID = random.string()
        clientHost = random.string()
        subscribedTopicNames = random.strings()
        subscribedTopicRegex = random.isNull() ? nil : random.string()
        assignment = .random(&random, version: version)
        targetAssignment = .random(&random, version: version)
        if version == 1 { memberType = random.integer() }
    }
}

extension ConsumerGroupDescribeResponse.Assignment: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicPartitions = random.structures(version)
    }
}

extension ConsumerGroupDescribeResponse.TopicPartitions: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        topicName = random.string()
        partitions = random.integers()
    }
}

extension ConsumerGroupDescribeResponse.TargetAssignment: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicPartitions = random.structures(version)
    }
}

extension ConsumerGroupDescribeResponse.TargetPartitions: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        topicName = random.string()
        partitions = random.integers()
    }
}

extension ListConfigResourcesRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        if version == 1 { resourceTypes = random.integers() }
    }
}

extension ListConfigResourcesResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        configResources = random.structures(version)
    }
}

extension ListConfigResourcesResponse.ConfigResource: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        resourceName = random.string()
        if version == 1 { resourceType = random.integer() }
    }
}

extension DescribeTopicPartitionsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topics = random.structures(version)
        responsePartitionLimit = random.integer()
        cursor = random.isNull() ? nil : .random(&random, version: version)
    }
}

extension DescribeTopicPartitionsRequest.TopicRequest: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
    }
}

extension DescribeTopicPartitionsRequest.Cursor: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
        partitionIndex = random.integer()
    }
}

extension DescribeTopicPartitionsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        topics = random.structures(version)
        nextCursor = random.isNull() ? nil : .random(&random, version: version)
    }
}

extension DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        name = random.isNull() ? nil : random.string()
        topicID = random.topicID()
        isInternal = random.bool()
        partitions = random.structures(version)
        topicAuthorizedOperations = random.integer()
    }
}

extension DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        partitionIndex = random.integer()
        leaderID = random.integer()
        leaderEpoch = random.integer()
        replicaNodes = random.integers()
        isrNodes = random.integers()
        eligibleLeaderReplicas = random.isNull() ? nil : random.integers()
        lastKnownElr = random.isNull() ? nil : random.integers()
        offlineReplicas = random.integers()
    }
}

extension DescribeTopicPartitionsResponse.Cursor: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
        partitionIndex = random.integer()
    }
}

extension ShareGroupDescribeRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupIDs = random.strings()
        includeAuthorizedOperations = random.bool()
    }
}

extension ShareGroupDescribeResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        groups = random.structures(version)
    }
}

extension ShareGroupDescribeResponse.DescribedGroup: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        groupID = random.string()
        groupState = random.string()
        groupEpoch = random.integer()
        assignmentEpoch = random.integer()
        assignorName = random.string()
        members = random.structures(version)
        authorizedOperations = random.integer()
    }
}

extension ShareGroupDescribeResponse.Member: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        memberID = random.string()
        rackID = random.isNull() ? nil : random.string()
        memberEpoch = random.integer()
        clientID = random.string()
        clientHost = random.string()
        subscribedTopicNames = random.strings()
        assignment = .random(&random, version: version)
    }
}

extension ShareGroupDescribeResponse.Assignment: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicPartitions = random.structures(version)
    }
}

extension ShareGroupDescribeResponse.TopicPartitions: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicID = random.topicID()
        topicName = random.string()
        partitions = random.integers()
    }
}

extension AddRaftVoterRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        clusterID = random.isNull() ? nil : random.string()
        timeoutMs = random.integer()
        voterID = random.integer()
        voterDirectoryID = random.uuid()
        listeners = random.structures(version)
        if version == 1 { ackWhenCommitted = random.bool() }
    }
}

extension AddRaftVoterRequest.Listener: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        name = random.string()
        host = random.string()
        port = random.integer()
    }
}

extension AddRaftVoterResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension RemoveRaftVoterRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        clusterID = random.isNull() ? nil : random.string()
        voterID = random.integer()
        voterDirectoryID = random.uuid()
    }
}

extension RemoveRaftVoterResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension DescribeShareGroupOffsetsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groups = random.structures(version)
    }
}

extension DescribeShareGroupOffsetsRequest.RequestGroup: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        topics = random.isNull() ? nil : random.structures(version)
    }
}

extension DescribeShareGroupOffsetsRequest.RequestTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
        partitions = random.integers()
    }
}

extension DescribeShareGroupOffsetsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        groups = random.structures(version)
    }
}

extension DescribeShareGroupOffsetsResponse.GroupData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        topics = random.structures(version)
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension DescribeShareGroupOffsetsResponse.TopicData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
        topicID = random.topicID()
        partitions = random.structures(version)
    }
}

extension DescribeShareGroupOffsetsResponse.PartitionData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        startOffset = random.integer()
        leaderEpoch = random.integer()
        if version == 1 { lag = random.integer() }
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension AlterShareGroupOffsetsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        topics = random.structures(version)
    }
}

extension AlterShareGroupOffsetsRequest.RequestTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
        partitions = random.structures(version)
    }
}

extension AlterShareGroupOffsetsRequest.RequestPartition: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        startOffset = random.integer()
    }
}

extension AlterShareGroupOffsetsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        responses = random.structures(version)
    }
}

extension AlterShareGroupOffsetsResponse.TopicData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
        topicID = random.topicID()
        partitions = random.structures(version)
    }
}

extension AlterShareGroupOffsetsResponse.PartitionData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        partitionIndex = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}

extension DeleteShareGroupOffsetsRequest: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        groupID = random.string()
        topics = random.structures(version)
    }
}

extension DeleteShareGroupOffsetsRequest.RequestTopic: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
    }
}

extension DeleteShareGroupOffsetsResponse: RandomMessage {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        throttleTimeMs = random.integer()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
        responses = random.structures(version)
    }
}

extension DeleteShareGroupOffsetsResponse.TopicData: RandomStructure {
    mutating func fill(from random: inout RandomFields, version: Int16) {
        topicName = random.string()
        topicID = random.topicID()
        errorCode = random.integer()
        errorMessage = random.isNull() ? nil : random.string()
    }
}
