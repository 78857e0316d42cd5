// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard

struct DescribeAclsHandler {
    let shard: BrokerShard

    /// The most patterns listed in one turn of the loop, so that a long list does not hold up other clients.
    private static let patternsPerTurn = 1_000

    /// Lists access rules even if they are not enforced, since operators set them up before they enable security.
    func handle(_ request: DescribeAclsRequest, _ context: RequestContext) {
        var response = DescribeAclsResponse()
        response.errorMessage = nil
        do throws(AdminRefusal) {
            let (filter, security) = (try AccessFilter(request), shard.image.security)
            list(security.patterns(filter)[...], of: security, filter, response, context)
        } catch {
            (response.errorCode, response.errorMessage) = (error.kafkaCode.rawValue, error.description)
            context.respond(response)
        }
    }

    private func list(
        _ patterns: ArraySlice<ResourcePattern>, of security: SecurityImage, _ filter: AccessFilter,
        _ response: DescribeAclsResponse, _ context: RequestContext
    ) {
        var response = response
        let turn = patterns.prefix(Self.patternsPerTurn)
        let isLink = context.clientID?.hasPrefix(Link.clientIDPrefix) == true
        response.resources += Self.grouped(
            security.entries(filter, about: turn), until: isLink ? security.expiries : nil, for: context.connection,
            marking: isLink ? Set(security.groups.flatMap(security.roles)) : [])
        guard turn.count < patterns.count else { return context.respond(response) }
        shard.schedule(afterMilliseconds: 0) { [response] in
            list(patterns.dropFirst(turn.count), of: security, filter, response, context)
        }
    }

    /// - Parameters:
    ///   - entries: Sorted, so that the entries of one pattern are adjacent.
    ///   - expiries: Only a link is told the ends of rules.
    ///   - roles: Their deny rules are repeated with `Principal.groupsInRolePrefix`.
    private static func grouped(
        _ entries: [AccessControlEntry], until expiries: AccessExpiries?, for connection: KafkaConnection,
        marking roles: Set<String>
    ) -> [DescribeAclsResponse.DescribeAclsResource] {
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
            rule.operation = entry.operation.kafkaCode(for: connection)
            rule.permissionType = entry.permission.rawValue
            if let expiry = expiries?[entry] {
                (rule.expiresAtMs, rule.leavesDeny) = (expiry.time.rawValue, expiry.leavesDeny)
            }
            resources[resources.count - 1].acls.append(rule)
            if entry.permission == .deny, entry.principal.kind == .role, roles.contains(entry.principal.name) {
                rule.principal = Principal.groupsInRolePrefix + entry.principal.name
                resources[resources.count - 1].acls.append(rule)
            }
        }
        return resources
    }
}
