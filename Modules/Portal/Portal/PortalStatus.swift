// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import PortalWeb
internal import Tenancy

/// The health of a portal, for readiness checks and metrics.
public struct PortalStatus: Sendable {
    /// Why the portal cannot do its work; nil if it can. The work of a standby is to follow the mirrored rows.
    public let obstacle: String?
    /// Why the portal leaves requests to that of another cluster; nil unless it stands by.
    public private(set) var standbyReason: String?
    /// The number of rows that have not been applied to their clusters yet.
    public let waitingCount: Int
    /// By environment, the Iceberg tables that wait while no lake worker is live.
    public private(set) var unattendedTableCounts: [String: Int] = [:]
    /// The connectors, derived topics and tables that are failing, by the type of their notice.
    public private(set) var failingFlowCounts: [String: Int] = [:]
    /// The clients that have logged in at the port of a feature, by its name.
    var connectionCounts: [String: Int] = [:]

    init(of store: TenancyStore, in environments: [String]) async {
        do {
            waitingCount = try await store.read { rows in
                try environments.reduce(0) {
                    try $0 + rows.unsettled(of: Subject.all.flatMap(\.provisionedRows), in: $1).count
                }
            }
            obstacle = await store.trouble
        } catch let hold as StandingBy {
            waitingCount = 0
            obstacle = await store.trouble
            standbyReason = "\(hold)"
        } catch {
            (waitingCount, obstacle) = (0, "\(error)")
        }
        // A standby's tables are its source's business.
        guard obstacle == nil, standbyReason == nil else { return }
        let counts = try? await store.read { rows -> [(String, Int)] in
            try rows.hasLiveLakeWorker() ? [] : environments.map { ($0, try rows.lake.heads(in: $0).count) }
        }
        for (name, count) in counts ?? [] where count > 0 { unattendedTableCounts[name] = count }
        failingFlowCounts = (try? await store.read { try $0.notices.failingFlowCounts(at: $0.now) }) ?? [:]
    }
}
