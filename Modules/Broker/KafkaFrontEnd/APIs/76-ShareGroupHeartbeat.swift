// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Groups
internal import KafkaProtocol
internal import Primitives
internal import Shard

extension GroupHeartbeatHandler {
    func shareGroupHeartbeat(_ request: ShareGroupHeartbeatRequest, _ context: RequestContext) {
        guard !request.memberID.isEmpty else {
            return context.respond(request.refusal(.invalidRequest, version: context.version))
        }
        if let entrances = context.entrances, let topics = request.subscribedTopicNames,
            topics.contains(where: {
                entrances.serve($0) && shard.allows(context.connection.client, .describe, .topic, $0)
            })
        {
            var response = request.refusal(ShareFailure.namesZone.code, version: context.version)
            response.errorMessage = ShareFailure.namesZone.message
            return context.respond(response)
        }
        var heartbeat = ModernHeartbeat(
            group: GroupID(request.groupID), type: .share, member: MemberIdentity(MemberID(request.memberID)),
            epoch: MemberEpoch(request.memberEpoch))
        heartbeat.rackID = request.rackID
        heartbeat.topics = request.subscribedTopicNames
        submit(heartbeat, context) { result in
            var response = ShareGroupHeartbeatResponse()
            switch result {
            case .failure(let refusal):
                (response.errorCode, response.errorMessage) = (refusal.code.rawValue, refusal.message)
            case .success(let answer):
                response.memberID = answer.memberID.rawValue
                response.memberEpoch = answer.epoch.rawValue
                response.heartbeatIntervalMs = answer.intervalMilliseconds
                response.assignment = answer.assignment.map { partitions in
                    var assignment = ShareGroupHeartbeatResponse.Assignment()
                    assignment.topicPartitions = partitions.byTopic.map {
                        var topic = ShareGroupHeartbeatResponse.TopicPartitions()
                        (topic.topicID, topic.partitions) = $0
                        return topic
                    }
                    return assignment
                }
            }
            context.respond(response)
        }
    }
}
