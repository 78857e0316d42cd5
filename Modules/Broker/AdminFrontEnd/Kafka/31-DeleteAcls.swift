// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import ControllerNode
internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Shard

struct DeleteAclsHandler {
    let shard: BrokerShard

    func handle(_ request: DeleteAclsRequest, _ context: RequestContext) {
        let admission = Admission(request.filters) { filter throws(AdminRefusal) in try AccessFilter(filter) }
        shard.command(AlterAccessEntries(removing: admission.admitted)) { decided in
            var response = DeleteAclsResponse()
            response.filterResults = admission.outcomes(decided.map(\.removed)).map { outcome in
                var answer = DeleteAclsResponse.DeleteAclsFilterResult()
                (answer.errorCode, answer.errorMessage) = outcome.kafkaError
                if case .success(let entries) = outcome {
                    answer.matchingAcls = entries.map { .init($0, for: context.connection) }
                }
                return answer
            }
            context.respond(response)
        }
    }
}

extension DeleteAclsResponse.DeleteAclsMatchingAcl {
    fileprivate init(_ entry: AccessControlEntry, for connection: KafkaConnection) {
        self.init()
        errorMessage = nil
        fill(from: entry)
        operation = entry.operation.kafkaCode(for: connection)
    }
}
