// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
internal import Primitives
package import Tenancy
internal import WireProtocol

/// The clusters' health, risks, policies and audit log.
package struct PlatformService: SubjectService {
    package let context: ServiceContext
    @Given var ledgerService: LedgerService
    @Given var usageService: UsageService

    /// The health of each environment, from memory. Every account may see it.
    package var health: [ClusterHealth] { environments.map { $0.health.including(context.jobFailures.failing) } }

    /// The partitions of a topic with their replicas. Only platform administrators may ask.
    package func replicas(of topic: String, in name: String?, for account: Account) async throws -> [PartitionReplicas]
    {
        try account.checkIsPlatformAdmin()
        let environment = try environment(name)
        let found = try await environment.ask { try await $0.describeTopics([topic]) }.first
        guard let found, found.error == nil else { throw TenancyRefusal.notFound("topic", name: topic) }
        let silent = environment.health.info.silentBrokers
        return found.partitions.map { partition in
            PartitionReplicas(
                index: Int(partition.partition.rawValue), brokers: partition.replicas.map { Int($0.rawValue) },
                inSync: partition.inSyncReplicas.filter { !silent.contains($0) }.map { Int($0.rawValue) },
                byteCount: partition.error == nil ? partition.byteCount : nil)
        }
    }
}

/// Where a partition is stored.
package struct PartitionReplicas: Sendable {
    package let index: Int
    package let brokers, inSync: [Int]
    /// nil if its leader did not answer.
    package let byteCount: Int64?
}

extension HealthView {
    package init(_ health: ClusterHealth) {
        self.init(
            environment: health.environment, state: health.state, summary: health.summary, since: Moment(health.since))
    }
}
