// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import KafkaAdminProtocol
internal import KafkaClient
internal import KafkaProtocol
internal import Linking
internal import Primitives
internal import Settings
internal import WireProtocol

extension KafkaSource {
    func accessRules() async throws(RemoteFault) -> SourceRules {
        var request = DescribeAclsRequest()
        // 1 is Kafka's "any".
        (request.resourceTypeFilter, request.patternTypeFilter) = (1, 1)
        (request.operation, request.permissionType) = (1, 1)
        (request.resourceNameFilter, request.principalFilter, request.hostFilter) = (nil, nil, nil)
        let response = try await cluster.send(request)
        guard response.errorCode != ErrorCode.securityDisabled.rawValue else { return .disabled }
        guard response.errorCode == 0 else {
            return .refused(RemoteFault(code: response.errorCode, "to list its ACLs"))
        }
        var (entries, omissions): ([AccessControlEntry], [ForeignRule]) = ([], [])
        var expiries: [AccessControlEntry: AccessExpiry] = [:]
        for resource in response.resources {
            for rule in resource.acls {
                var fields = CreateAclsRequest.AclCreation()
                (fields.resourceType, fields.resourceName) = (resource.resourceType, resource.resourceName)
                (fields.principal, fields.host) = (rule.principal, rule.host)
                (fields.operation, fields.permissionType) = (rule.operation, rule.permissionType)
                fields.resourcePatternType = resource.patternType
                do throws(AdminRefusal) {
                    let entry = try AccessControlEntry(fields)
                    entries.append(entry)
                    guard rule.expiresAtMs >= 0 else { continue }
                    expiries[entry] = AccessExpiry(at: Timestamp(rule.expiresAtMs), leavesDeny: rule.leavesDeny)
                } catch {
                    omissions.append(
                        ForeignRule(
                            kind: ResourceKind(rawValue: resource.resourceType), name: resource.resourceName,
                            match: ResourcePattern.Match(rawValue: resource.patternType), principal: rule.principal,
                            host: rule.host, operation: AccessOperation(rawValue: rule.operation),
                            isAllow: rule.permissionType == AccessControlEntry.Permission.allow.rawValue,
                            reason: error.description))
                }
            }
        }
        return .listed(entries, omissions: omissions, expiries: expiries)
    }

    func mayAllowWithoutRules() async throws(RemoteFault) -> Bool {
        let name = "allow.everyone.if.no.acl.found"
        // Kafka lists an authorizer's setting only if the broker's file has it, and hides its value.
        return try await brokerSettings([name]).contains { $0.name == name && $0.value?.lowercased() != "false" }
    }

    func hasGuests() async throws(RemoteFault) -> Bool {
        let (superUsers, authorizer) = ("super.users", "authorizer.class.name")
        return try await brokerSettings([superUsers, authorizer]).contains { name, value in
            name == superUsers && SuperUsers.read(value)?.principals.contains(.anonymous) == true
                || name == authorizer && value == AccessPolicy.teamAuthorizer
        }
    }

    /// Those of the named settings that one broker shows to the link's user.
    private func brokerSettings(_ names: [String]) async throws(RemoteFault) -> [(name: String, value: String?)] {
        guard let broker = try await cluster.metadata(topics: []).brokers.map(\.nodeID).min() else { return [] }
        var resource = DescribeConfigsRequest.DescribeConfigsResource()
        // 4 is Kafka's `ConfigResource.Type.BROKER`.
        (resource.resourceType, resource.resourceName, resource.configurationKeys) = (4, "\(broker)", names)
        var request = DescribeConfigsRequest()
        request.resources = [resource]
        do throws(RemoteFault) {
            return try await cluster.send(request, to: NodeID(broker), versions: 1...4).results.flatMap(\.configs)
                .map { ($0.name, $0.value) }
        } catch {
            guard error.kind == .unsupported else { throw error }
            return []
        }
    }

    func passwordUsers() async throws(RemoteFault) -> Set<String> {
        var request = DescribeUserScramCredentialsRequest()
        // Both null and an empty list mean all users, but Kafka 4.3 never answers if it has to refuse null.
        request.users = []
        let response = try await cluster.send(request)
        guard response.errorCode == 0 else { throw RemoteFault(code: response.errorCode, "to list its users") }
        return Set(response.results.filter { !$0.credentialInfos.isEmpty }.map(\.user))
    }

    func quotas() async throws(RemoteFault) -> [SourceQuota] {
        guard try await !cluster.isMyelin() else {
            return try await cluster.call(Admin.quotaList, Admin.QuotaListRequest()).quotas.map { quota in
                SourceQuota(quota.entity, quota.limits.compactMap { one in one.limit.map { (one.key, $0) } })
            }
        }
        let response: DescribeClientQuotasResponse
        do throws(RemoteFault) {
            response = try await cluster.send(DescribeClientQuotasRequest())
        } catch {
            // Before Kafka 2.6 only ZooKeeper knows the quotas.
            guard error.kind == .unsupported else { throw error }
            throw RemoteFault(
                .unsupported, "the source cannot list its quotas; leave them out with --without quotas")
        }
        guard response.errorCode == 0 else { throw RemoteFault(code: response.errorCode, "to list its quotas") }
        return (response.entries ?? []).map { entry in
            let parts = entry.entity.map { part in
                Admin.QuotaEntityPart.with { ($0.type, $0.name) = (part.entityType, part.entityName) }
            }
            return SourceQuota(parts, entry.values.map { ($0.key, $0.value) })
        }
    }

    func fencedTopics() async throws -> Set<String> {
        let rule = Self.fence(of: "")
        var request = DescribeAclsRequest()
        (request.resourceTypeFilter, request.resourceNameFilter) = (ResourceKind.topic.rawValue, nil)
        (request.principalFilter, request.hostFilter) = ("\(rule.principal)", rule.host)
        (request.operation, request.permissionType) = (rule.operation.rawValue, rule.permission.rawValue)
        let response = try await cluster.send(request)
        try Self.check(response.errorCode)
        return Set(response.resources.map(\.resourceName))
    }

    func fence(_ topics: [String]) async throws {
        var request = CreateAclsRequest()
        request.creations = topics.map { topic in
            var creation = CreateAclsRequest.AclCreation()
            creation.fill(from: Self.fence(of: topic))
            return creation
        }
        try Self.check(try await cluster.send(request).firstErrorCode)
    }

    func unfence(_ topics: [String]) async throws {
        var request = DeleteAclsRequest()
        request.filters = topics.map(Self.fence(of:)).map { rule in
            var filter = DeleteAclsRequest.DeleteAclsFilter()
            (filter.resourceTypeFilter, filter.resourceNameFilter) = (ResourceKind.topic.rawValue, rule.pattern.name)
            (filter.principalFilter, filter.hostFilter) = ("\(rule.principal)", rule.host)
            (filter.operation, filter.permissionType) = (rule.operation.rawValue, rule.permission.rawValue)
            return filter
        }
        let code = try await cluster.send(request).firstErrorCode
        // A user that may not remove the rules could not add them either.
        if code != ErrorCode.clusterAuthorizationFailed.rawValue { try Self.check(code) }
    }

    private static func fence(of topic: String) -> AccessControlEntry {
        AccessControlEntry(.deny, .write, on: ResourcePattern(.topic, topic), to: .user("*"))
    }

    private static func check(_ code: Int16) throws(RPCError) {
        guard code != 0 else { return }
        let name = ErrorCode(rawValue: code)?.name ?? "error \(code)"
        throw RPCError(
            .refused, "the source answers \(name) when asked to deny writes with an ACL",
            remedy:
                "Allow the link's user alter on the source's cluster, or stop the producers and add --producers-stopped."
        )
    }
}

extension SourceQuota {
    fileprivate init(_ parts: [Admin.QuotaEntityPart], _ limits: [(String, Double)]) {
        self.init(entity: try? QuotaEntity(parts), entityTypes: parts.map(\.type), limits: limits)
    }
}
