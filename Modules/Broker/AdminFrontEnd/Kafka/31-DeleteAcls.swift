// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import ControllerNode
internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import Shard

struct DeleteAclsHandler {
    let shard: BrokerShard

    func handle(_ request: DeleteAclsRequest, _ context: RequestContext) {
        let marks = shard.image.security.entries(AccessFilter(principal: SecretTopic.wildcardRole))
            .filter(\.marksSecretTopic)
        let admission = Admission(request.filters) { wanted throws(AdminRefusal) in
            let filter = try AccessFilter(wanted)
            // Tools that prune ACLs delete every rule that their file lacks.
            guard filter.principal ?? SecretTopic.wildcardRole == SecretTopic.wildcardRole,
                let mark = marks.first(where: filter.picks)
            else { return filter }
            throw AdminRefusal(
                .policyViolation,
                "Kafka's admin API cannot remove the ACL that hides the passwords in '\(mark.pattern.name)' from "
                    + "wildcard ACLs: name a principal in the filter, or in an emergency use 'myelin acl remove'")
        }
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
