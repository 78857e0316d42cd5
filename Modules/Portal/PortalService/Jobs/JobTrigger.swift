// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RowStore
package import Tenancy
internal import Usage
internal import UsageStore

/// What can give a job work.
///
/// The first four cases are about rows. While one of them is met, the job has a round after each period.
package enum JobTrigger: Sendable {
    /// There is a row of this type.
    case any(any Row.Type)
    /// A feature has a row from which flows to other systems may follow.
    case anyFlow
    /// A row has one of these values.
    case having(any Row.Type, String, among: [String])
    /// A row has a time that, with `milliseconds` added, has come.
    case due(any Row.Type, String, milliseconds: Int64 = 0)
    /// Work waits in memory. The closure runs every second, so it has to be cheap.
    case pending(@Sendable (SelfService) -> Bool)
    /// A count in memory, which never falls, has grown since the job's last round began. The job also has a round at
    /// the portal's start.
    case change(@Sendable (SelfService, ClusterEnvironment) -> Int)

    /// A row has yet to be applied to its cluster.
    package static func unsettled(_ type: any Row.Type) -> Self {
        .having(type, "state", among: [ProvisioningState.requested, .removing].map(\.rawValue))
    }

    /// Some portal has changed a row other than a lease.
    package static let rows = change { service, _ in service.alarms.rowChangeCount }
    /// The metadata or the health of the job's cluster has changed.
    package static let cluster = change { $1.monitor.changeCounts.cluster }
    /// The schema registry of the job's cluster has changed.
    package static let registry = change { $1.monitor.changeCounts.registry }
    /// The usage of some cluster or its archive has changed.
    package static let usage = change { service, _ in service.usage.sources.changeCount }

    /// The metadata or the health of some cluster has changed.
    package static let anyCluster = change { service, _ in
        service.environments.reduce(0) { $0 + $1.monitor.changeCounts.cluster }
    }

    /// The portal's clock shows another day.
    package static let day = change { service, _ in service.alarms.dayChangeCount }

    /// Another job has finished a round in some environment.
    package static func round(of job: Job) -> Self {
        change { [name = job.name] service, _ in service.alarms.roundCount(of: name) }
    }

    /// From when on these rows meet the trigger; nil if they never do.
    func time(in stored: StoredRows) throws -> Timestamp? {
        let rows = stored.rows
        let isMet: Bool
        switch self {
        case .any(let type): isMet = try rows.has(type.kind)
        case .anyFlow: isMet = try stored.sinks.flowKinds().contains(where: rows.has)
        case .having(let type, let member, let values):
            isMet = try values.contains { try !rows.documents(type.kind, matching: [member: $0], atMost: 1).isEmpty }
        case .due(let type, let member, let milliseconds):
            return try rows.minimum(type.kind, of: member).map { Timestamp($0.clampedPlus(milliseconds)) }
        case .pending, .change: isMet = false
        }
        return isMet ? Timestamp(.min) : nil
    }
}
