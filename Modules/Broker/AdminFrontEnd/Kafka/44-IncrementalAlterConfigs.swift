// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard

struct IncrementalAlterConfigsHandler {
    let shard: BrokerShard

    /// Changes single settings of each resource (KIP-339).
    func handle(_ request: IncrementalAlterConfigsRequest, _ context: RequestContext) {
        let isValid = request.resources.allSatisfy { $0.configs.allSatisfy { (0...3).contains($0.configOperation) } }
        let admission = Admission(request.alterations) { alteration throws(AdminRefusal) in
            guard isValid else { throw AdminRefusal(.invalidRequest, "the operation must be between 0 and 3") }
            return alteration
        }
        let bounds = GroupBounds(shard.configs.settings)
        var command = AlterConfigs(admission.admitted, validateOnly: request.validateOnly, groupBounds: bounds)
        let access = ClientAccess(client: context.connection.client, authorizer: shard.authorizer)
        command.mayWeaken = access.mayWeakenProtection
        command.isByKafkaClient = true
        shard.command(command) { decided in
            var response = IncrementalAlterConfigsResponse()
            response.responses = zip(request.resources, admission.outcomes(decided)).map { resource, outcome in
                var answer = IncrementalAlterConfigsResponse.AlterConfigsResourceResponse()
                (answer.resourceType, answer.resourceName) = (resource.resourceType, resource.resourceName)
                (answer.errorCode, answer.errorMessage) = outcome.kafkaError(altering: resource.resourceType)
                return answer
            }
            context.respond(response)
        }
    }
}

extension IncrementalAlterConfigsRequest {
    /// An unknown operation is authorized and audited as a `set`, and then refused.
    var alterations: [(target: ConfigTarget, changes: [AlterConfigs.Change])] {
        let operations: [Int8: AlterConfigs.Operation] = [0: .set, 1: .delete, 2: .append, 3: .subtract]
        return resources.map { resource in
            let changes = resource.configs.map {
                AlterConfigs.Change(operations[$0.configOperation] ?? .set, name: $0.name, value: $0.value)
            }
            return (ConfigTarget(.init(kafkaType: resource.resourceType), name: resource.resourceName), changes)
        }
    }
}
