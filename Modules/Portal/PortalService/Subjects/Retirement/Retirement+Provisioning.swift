// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import MyelinClient
internal import Primitives
internal import Tenancy
internal import WireProtocol

extension Retirement: Provisionable {
    /// Sets the deny rules of the step, and creates or deletes the topic that records are copied to.
    package func apply(to environment: ClusterEnvironment) async throws {
        let archive = TopicArchive(of: self, in: environment)
        // The rules are gone by now, and equal ones may belong to a later retirement.
        guard state != .removing else { return try await archive.delete() }
        switch step {
        case .asked: break
        case .readOnly, .hidden, .deleted, .restored: try await setRules(in: environment)
        case .archiving:
            // A portal that is late fails here, because the topic is gone, and so leaves no rules behind.
            try await archive.create()
            try await setRules(in: environment)
        case .restoring:
            try await setRules(in: environment)
            try await archive.createOriginal()
        case .kept:
            try await setRules(in: environment)
            try await archive.delete()
        }
    }

    private func setRules(in environment: ClusterEnvironment) async throws {
        let own = TopicAccess.Operation.allCases.filter { !baseline.denied.contains($0) }
        guard !own.isEmpty else { return }
        try await environment.admin.alterAccess(
            adding: own.filter(denied.contains).map { .denying($0, on: topic) },
            removing: own.filter { !denied.contains($0) }.map { .denying($0, on: topic) })
    }
}

extension Admin.AccessRule {
    /// As a filter, it matches this one rule and no other.
    fileprivate static func denying(_ operation: TopicAccess.Operation, on topic: String) -> Self {
        .with {
            ($0.resourceType, $0.resourceName, $0.patternType) = ("topic", topic, "literal")
            ($0.principal, $0.host, $0.operation, $0.permission) = ("User:*", "*", operation.rawValue, "deny")
        }
    }
}

/// What a retirement needs to know from one cluster.
struct ClusterRetirement: ClusterPart {
    let cluster: ClusterEnvironment

    func baseline(of topic: String) async throws -> Retirement.Baseline {
        guard let description = try await admin.describeTopics([topic]).first, description.error?.code != .notFound
        else { throw TenancyRefusal.conflict(.outdated, "cluster '\(cluster.name)' no longer has topic '\(topic)'") }
        guard let endOffsets = description.endOffsets else {
            throw ClusterTrouble.unable(environment: cluster.name, because: "a partition of '\(topic)' has no leader")
        }
        let access = try await admin.accessRules(.with { ($0.resourceType, $0.resourceName) = ("topic", topic) })
        let showsRefusals = access.isEnforced ? try await auditsRefusals() : false
        return Retirement.Baseline(
            endOffsets: endOffsets, auditOffset: showsRefusals ? try await auditEnd().rawValue : nil,
            denied: TopicAccess.Operation.allCases.filter { access.rules.contains(.denying($0, on: topic)) })
    }

    /// On a broker that enforces rules, the audit is on unless it is turned off.
    private func auditsRefusals() async throws -> Bool {
        let brokers = try await admin.clusterInfo().brokers.filter { !$0.isFenced }
        let configs = try await admin.describeConfigs(
            brokers.map { .broker($0.nodeID.rawValue) }, names: ["myelin.audit.enable"])
        return configs.allSatisfy { $0.error == nil && $0.entries.first?.value != "false" }
    }
}

extension Admin.TopicDescription {
    /// The high watermark of each partition; nil if a leader did not report its own.
    var endOffsets: [Int64]? {
        error == nil && partitions.allSatisfy { $0.error == nil } ? partitions.map(\.highWatermark.rawValue) : nil
    }
}
