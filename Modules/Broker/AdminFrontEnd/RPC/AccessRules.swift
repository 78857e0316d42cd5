// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import Primitives
internal import WireProtocol

extension AccessWord {
    /// - Returns: nil for an empty text.
    fileprivate static func read(_ text: String, _ what: String) throws(RPCError) -> Self? {
        guard !text.isEmpty else { return nil }
        if let known = Self(word: text) { return known }
        throw RPCError(
            .invalidRequest, "'\(text)' is not a valid \(what)",
            remedy: "Use \(allCases.map(\.word).joined(separator: ", ")).")
    }
}

extension Principal {
    fileprivate init(reading text: String) throws(RPCError) {
        guard let principal = Principal(parsing: text) else {
            throw RPCError(
                .invalidRequest, "'\(text)' is not a principal", remedy: "Write User:name, Role:name or Group:name.")
        }
        self = principal
    }
}

extension AccessSelection {
    init(_ request: Admin.AccessListRequest) throws(RPCError) {
        try RequestLimits.check(prefixes: request.resourcePrefixes)
        self.init(try AccessFilter(request.filter))
        for text in request.principals { principals.insert(try Principal(reading: text)) }
        (principalPrefix, resourcePrefixes) = (request.principalPrefix, request.resourcePrefixes)
    }
}

extension AccessFilter {
    init(_ rule: Admin.AccessRule) throws(RPCError) {
        func text(_ text: String) -> String? { text.isEmpty ? nil : text }
        let principal = rule.principal.isEmpty ? nil : try Principal(reading: rule.principal)
        self.init(
            kind: try .read(rule.resourceType, "resource type"), name: text(rule.resourceName),
            match: try .read(rule.patternType, "pattern type") ?? .any, principal: principal, host: text(rule.host),
            operation: try .read(rule.operation, "operation"), permission: try .read(rule.permission, "permission"))
    }
}

extension AccessControlEntry {
    /// As in Kafka's tools, the pattern type defaults to literal and the host to all hosts.
    init(_ rule: Admin.AccessRule) throws(RPCError) {
        let parts = try AccessFilter(rule)
        let match = parts.match == .any ? .literal : ResourcePattern.Match(rawValue: parts.match.rawValue)
        guard let kind = parts.kind, let name = parts.name, let principal = parts.principal, let match,
            let operation = parts.operation, let permission = parts.permission
        else {
            throw RPCError(
                .invalidRequest, "the ACL is incomplete",
                remedy: "It needs a resource type and name, a principal, an operation, and allow or deny.")
        }
        self.init(
            permission, operation, on: ResourcePattern(kind, name, match), to: principal,
            from: parts.host ?? Self.everyHost)
    }
}

extension Admin.AccessRule {
    init(_ filter: AccessFilter) {
        self.init()
        (resourceType, resourceName, patternType) = (filter.kind?.word ?? "", filter.name ?? "", filter.match.word)
        (principal, host) = (filter.principal?.description ?? "", filter.host ?? "")
        (operation, permission) = (filter.operation?.word ?? "", filter.permission?.word ?? "")
    }

    /// The rule with its binding and its ends.
    init(_ entry: AccessControlEntry, in security: SecurityImage) {
        self.init(entry)
        let (expiry, masks) = (security.expiries[entry], security.confirmedMasks(of: entry))
        (topicID, expiresAt) = (security.topicID(of: entry), expiry?.time)
        leavesDeny = expiry?.leavesDeny ?? masks?.leavesDeny ?? false
        (yieldsToMasks, confirmedMasks) = (masks != nil, masks?.fields ?? [])
    }

    init(_ entry: AccessControlEntry) {
        self.init()
        resourceType = entry.pattern.kind.word
        resourceName = entry.pattern.name
        patternType = entry.pattern.match.word
        principal = entry.principal.description
        host = entry.host
        operation = entry.operation.word
        permission = entry.permission.word
    }
}
