// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Shard

extension BrokerShard {
    /// Refuses the group protocol of KIP-848 as Kafka does when it is disabled. If this API were missing, librdkafka
    /// would silently look for a coordinator forever.
    func consumerGroupHeartbeat(_ request: ConsumerGroupHeartbeatRequest, _ context: RequestContext) {
        var response = ConsumerGroupHeartbeatResponse()
        response.errorCode = ErrorCode.unsupportedVersion.rawValue
        response.errorMessage = "set group.protocol=classic: the cluster does not have the protocol 'consumer'"
        respond(response, to: context)
    }
}
