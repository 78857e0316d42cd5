// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata

extension BrokerShard {
    /// Patterns that are listed in one turn of the loop: other clients of the shard do not wait for a long list.
    private static let patternsPerTurn = 1_000

    /// Rules are told where nothing enforces them, too: a cluster gets them before it is made secure.
    func describeAcls(_ request: DescribeAclsRequest, _ context: RequestContext) {
        var response = DescribeAclsResponse()
        response.errorMessage = nil
        do throws(InvalidAccessField) {
            let (filter, security) = (try AccessFilter(request), image.security)
            list(security.patterns(filter)[...], of: security, filter, response, context)
        } catch {
            (response.errorCode, response.errorMessage) = (error.code.rawValue, error.message)
            respond(response, to: context)
        }
    }

    private func list(
        _ patterns: ArraySlice<ResourcePattern>, of security: SecurityImage, _ filter: AccessFilter,
        _ response: DescribeAclsResponse, _ context: RequestContext
    ) {
        var response = response
        let turn = patterns.prefix(Self.patternsPerTurn)
        response.resources += Self.grouped(security.entries(filter, about: turn))
        guard turn.count < patterns.count else { return respond(response, to: context) }
        schedule(afterMilliseconds: 0) { [self, response] in
            list(patterns.dropFirst(turn.count), of: security, filter, response, context)
        }
    }

    /// - Parameter entries: Sorted, so that those of one pattern are neighbours.
    private static func grouped(_ entries: [AccessControlEntry]) -> [DescribeAclsResponse.DescribeAclsResource] {
        var resources: [DescribeAclsResponse.DescribeAclsResource] = []
        var last: ResourcePattern?
        for entry in entries {
            if entry.pattern != last {
                var resource = DescribeAclsResponse.DescribeAclsResource()
                resource.resourceType = entry.pattern.kind.rawValue
                resource.resourceName = entry.pattern.name
                resource.patternType = entry.pattern.match.rawValue
                resources.append(resource)
                last = entry.pattern
            }
            var rule = DescribeAclsResponse.AclDescription()
            rule.principal = entry.principal.description
            rule.host = entry.host
            rule.operation = entry.operation.rawValue
            rule.permissionType = entry.permission.rawValue
            resources[resources.count - 1].acls.append(rule)
        }
        return resources
    }
}
