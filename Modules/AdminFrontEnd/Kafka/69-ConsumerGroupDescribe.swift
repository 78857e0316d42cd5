// SPDX-License-Identifier: Apache-2.0

internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Shard

extension BrokerShard {
    func consumerGroupDescribe(_ request: ConsumerGroupDescribeRequest, _ context: RequestContext) {
        respond(request.refusal(.unsupportedVersion, version: context.version), to: context)
    }
}
