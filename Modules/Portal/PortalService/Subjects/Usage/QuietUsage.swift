// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import RowStore
internal import Tenancy
internal import Usage
internal import UsageStore

/// Lets a job that reads the usage of all topics skip its rounds while a large platform has no traffic.
///
/// Brokers go on reporting what each topic stores, so without this every report would cost a pass over all topics.
struct QuietUsage {
    /// The rest after a skipped round.
    static let rest = Duration.seconds(10)
    /// How old the sums of stored bytes and of partitions may get.
    private static let ageMax = Duration.seconds(900)
    /// The rows that change the sums or their meaning. A new team, topic or grant has no usage yet, so it can wait.
    private static let kinds = [
        Books.kind, PriceVersion.kind, Budget.kind, Correction.kind, Tenure.kind, Product.kind, UseCase.kind,
    ]

    private var begun: [Int64]?
    private var done: (mark: [Int64], at: Duration)?

    /// Whether the day, those rows and the traffic are those of the last complete round, and that is recent.
    ///
    /// - Parameter versions: Of the round's other inputs, which have to be the same too.
    mutating func maySkipRound(of worker: PortalWorker, versions: [Int64] = []) async throws -> Bool {
        let service = worker.service
        begun = nil
        let isLarge = service.environments.contains(where: \.isLarge)
        // The first round can begin before the size of the clusters is known.
        guard isLarge || done == nil else { return false }
        let kinds = Self.kinds + service.features.flatMap(\.usageRowKinds)
        var mark = [
            Int64(service.clock.today.number), try await service.store.read { try $0.rows.position(of: kinds) },
        ]
        mark += versions
        for environment in service.environments {
            // The job that follows the usage logs why it cannot be read.
            guard let contacts = try? await environment.usage.read({ try $0.span() == nil ? -1 : $0.contactMark() })
            else { return false }
            mark.append(contacts)
        }
        begun = mark
        guard let done, done.mark == mark, service.clock.uptime < done.at + Self.ageMax else { return false }
        worker.alarm?.wake(at: done.at + Self.ageMax)
        return true
    }

    mutating func noteRound(of service: SelfService) { done = begun.map { ($0, service.clock.uptime) } }
}
