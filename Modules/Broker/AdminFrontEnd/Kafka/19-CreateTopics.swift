// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import ControllerNode
internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard

struct CreateTopicsHandler {
    let shard: BrokerShard

    func handle(_ request: CreateTopicsRequest, _ context: RequestContext) {
        var quota = MutationGate(context, strictFrom: 6, validateOnly: request.validateOnly, at: shard.now)
        let admission = request.adminOperation.admit(request.newTopics, on: shard, quota: &quota)
        var command = CreateTopics(admission.admitted, validateOnly: request.validateOnly)
        command.isByKafkaClient = true
        shard.command(command) { [quota] decided in
            var response = CreateTopicsResponse()
            response.topics = zip(request.topics, admission.outcomes(decided)).map { topic, outcome in
                var result = CreateTopicsResponse.CreatableTopicResult()
                (result.name, result.errorCode) = (topic.name, outcome.kafkaError.code)
                if context.version >= 1 { result.errorMessage = outcome.kafkaError.message }
                if case .success(let created) = outcome { describe(created, in: &result, context) }
                return result
            }
            context.respond(response, waitNanoseconds: quota.waitNanoseconds, for: .controllerMutationRate)
        }
    }

    private func describe(
        _ topic: CreatedTopic, in result: inout CreateTopicsResponse.CreatableTopicResult, _ context: RequestContext
    ) {
        if context.version >= 7 { result.topicID = topic.id }
        guard context.version >= 5 else { return }
        guard shard.allows(context.connection.client, .describeConfigs, .topic, topic.name) else {
            result.topicConfigErrorCode = ErrorCode.topicAuthorizationFailed.rawValue
            return
        }
        result.numPartitions = topic.partitionCount
        result.replicationFactor = topic.replicationFactor
        result.configs = topic.configs.map { entry in
            var config = CreateTopicsResponse.CreatableTopicConfigs()
            config.name = entry.name
            config.value = entry.value?.fittingKafkaString
            config.configSource = entry.origin.kafkaSource
            config.isSensitive = entry.definition.isSensitive
            return config
        }
    }
}

extension CreateTopicsRequest {
    var newTopics: [NewTopic] {
        topics.map { topic in
            NewTopic(
                name: topic.name, partitionCount: topic.numPartitions, replicationFactor: topic.replicationFactor,
                assignment: topic.assignments.map {
                    ReplicaAssignment(
                        partition: PartitionIndex($0.partitionIndex), brokers: $0.brokerIDs.map { NodeID($0) })
                },
                configs: topic.configs.map { NewTopic.Config(name: $0.name, value: $0.value) })
        }
    }
}
