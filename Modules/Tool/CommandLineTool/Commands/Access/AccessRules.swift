// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ClusterSecurity
import Primitives
import Text
import WireProtocol

extension Admin.AccessRule {
    init(_ entry: AccessControlEntry) {
        self = .filter(entry.pattern, entry.principal, entry.operation, from: entry.host)
        permission = entry.permission.word
    }

    /// A filter in which nil matches everything.
    static func filter(
        _ pattern: ResourcePattern?, _ principal: Principal?, _ operation: AccessOperation?, from host: String?
    ) -> Admin.AccessRule {
        .with {
            ($0.resourceType, $0.resourceName) = (pattern?.kind.word ?? "", pattern?.name ?? "")
            $0.patternType = pattern?.match.word ?? ""
            ($0.principal, $0.host) = (principal?.description ?? "", host ?? "")
            $0.operation = operation?.word ?? ""
        }
    }

    var document: JSONValue {
        let members = [
            ("principal", principal), ("permission", permission), ("operation", operation),
            ("resourceType", resourceType), ("resourceName", resourceName), ("patternType", patternType),
            ("host", host),
        ]
        let binding = topicID.map { [("topicId", $0.description)] } ?? []
        let end = expiresAt.map { [JSONMember("expiresAt", .time($0))] } ?? []
        return .object((members + binding).map { .init($0, .string($1)) } + end)
    }
}

extension ResourcePattern {
    /// `topic orders`, `topics orders.*`, `all topics`, `the cluster`.
    var shown: String {
        let noun = kind.word.replacing("-", with: " ")
        if kind == .cluster { return "the cluster" }
        if match == .prefixed { return "\(noun)s \(name)*" }
        return name == Self.wildcard ? "all \(noun)s" : "\(noun) \(name)"
    }
}

/// Rules that differ in their operations only.
struct AccessRuleGroup {
    let first: AccessControlEntry
    var operations: [AccessOperation]

    /// In the order of the rules.
    static func groups(of entries: [AccessControlEntry]) -> [AccessRuleGroup] {
        entries.reduce(into: []) { groups, entry in
            var alike = entry
            alike.operation = groups.last?.first.operation ?? entry.operation
            if groups.last?.first == alike {
                groups[groups.count - 1].operations.append(entry.operation)
            } else {
                groups.append(AccessRuleGroup(first: entry, operations: [entry.operation]))
            }
        }
    }

    /// `User:orders may read, write topics orders.*`.
    var sentence: String {
        let place = first.host == AccessControlEntry.everyHost ? "" : " from \(first.host)"
        return "\(first.principal) \(deed) \(first.pattern.shown)\(place)"
    }

    private var deed: String {
        let isAllowed = first.permission == .allow
        if operations == [.all] { return isAllowed ? "may do everything with" : "may do nothing with" }
        return "\(isAllowed ? "may" : "may not") \(operations.map(\.word).joined(separator: ", "))"
    }

    static func table(of groups: [AccessRuleGroup]) -> Table {
        let hasHosts = groups.contains { $0.first.host != AccessControlEntry.everyHost }
        var table = Table(
            [.text("WHO"), .text("MAY"), .text("OPERATIONS"), .text("RESOURCE")] + (hasHosts ? [.text("FROM")] : []))
        for group in groups {
            let isAllowed = group.first.permission == .allow
            table.add(
                [
                    Cell("\(group.first.principal)"), Cell(isAllowed ? "yes" : "no", isAllowed ? .good : .bad),
                    Cell(group.operations.map(\.word).joined(separator: ", ")), Cell(group.first.pattern.shown),
                ] + (hasHosts ? [Cell(group.first.host)] : []))
        }
        return table
    }
}
