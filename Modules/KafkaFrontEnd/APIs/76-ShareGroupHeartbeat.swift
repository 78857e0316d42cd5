// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Shard

extension BrokerShard {
    func shareGroupHeartbeat(_ request: ShareGroupHeartbeatRequest, _ context: RequestContext) {
        respond(request.refusal(.unsupportedVersion, version: context.version), to: context)
    }
}
