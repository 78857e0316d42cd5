// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import ControllerNode
internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import NodeRuntime
internal import Shard

struct CreateAclsHandler {
    let shard: BrokerShard

    func handle(_ request: CreateAclsRequest, _ context: RequestContext) {
        let admission = Admission(request.creations) { rule throws(AdminRefusal) in try AccessControlEntry(rule) }
        let client = context.connection.client
        // A standalone node makes anonymous clients super users unless its operator configures access control.
        if client.principal == .anonymous, shard.authorizer?.isSuper(client) == true {
            shard.logger.warning(
                "new ACLs have no effect on local clients without a login, because super.users has User:ANONYMOUS",
                limitedBy: "anonymous super user")
        }
        shard.command(AlterAccessEntries(adding: admission.admitted)) { decided in
            var response = CreateAclsResponse()
            response.results = admission.outcomes(decided.map(\.added)).map { outcome in
                var answer = CreateAclsResponse.AclCreationResult()
                (answer.errorCode, answer.errorMessage) = outcome.kafkaError
                return answer
            }
            context.respond(response)
        }
    }
}
