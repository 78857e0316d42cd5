// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
internal import Text

/// The card with a row for each broker.
struct BrokerTable: PageContent {
    static let template = Template("brokers", PackageResources.brokers_mustache)

    struct Usage: Sendable {
        let meter: String
        let percent: Int

        /// The doctor warns of a disk at the first of these limits, and reports an error at the second.
        init(_ percent: Double) {
            meter = MeterBar(percent / 100, tone: percent >= 98 ? .bad : percent >= 90 ? .warning : .good).html
            self.percent = Int(percent.rounded())
        }
    }

    struct Row: Sendable {
        let id: Int
        let settingsHref, partitionsHref: PagePath
        /// Set only if the brokers differ in it.
        let ownVersion: String?
        /// Nil for a fit broker.
        let trouble: Tag?
        let rack: String
        let cpu, disk: Usage?
        let stored: String
        let leaders, inSync, bytesIn, bytesOut: String
        let isBehind: Bool
        let trend: String
    }

    let summary: String
    let drainHref: PagePath?
    let hasRacks: Bool
    let period: String
    let rows: [Row]

    /// - Parameter traffic: For each broker's sparkline.
    init(_ cluster: ClusterView, traffic: [NodeID: [Double?]], over period: ChartPeriod, in environment: String?) {
        let brokers = cluster.brokers
        let racks = Set(brokers.map(\.rack)).subtracting([""])
        let versions = Set(brokers.map(\.version)).subtracting([""])
        let upCount = brokers.count { $0.startedAt != nil }
        let facts: [String?] = [
            "\(upCount) of \(brokers.count) up",
            racks.isEmpty ? nil : Wording.count(racks.count, "rack"),
            Wording.count(cluster.partitionCount, "partition"),
            versions.count > 1 ? "\(versions.count) versions" : versions.first.map { "version \($0)" },
        ]
        summary = brokers.isEmpty ? "None has answered yet." : facts.compactMap(\.self).joined(separator: " · ")
        drainHref = brokers.count > 1 ? ClusterPath.reassignments.with("environment", environment) : nil
        hasRacks = !racks.isEmpty
        self.period = period.label
        // All sparklines show the same steps, so that a broker's gap stands out.
        let stepCount = traffic.values.first?.count ?? 0
        let steps = HistoryCharts.shownSteps(
            isKnown: (0..<stepCount).map { step in traffic.values.contains { $0[step] != nil } })
        rows = brokers.map { broker in
            func text(_ rate: Double?) -> String { rate.map { Throughput(perSecond: $0).byteText } ?? "–" }
            func href(_ path: PagePath) -> PagePath { path.with("environment", environment).with("broker", broker.id) }
            // The metadata may still list a silent broker as in sync, and all of it is old if no broker answers.
            let inSyncCount = broker.startedAt == nil ? 0 : broker.inSyncCount
            return Row(
                id: broker.id, settingsHref: href(ClusterPath.settings), partitionsHref: href(ClusterPath.partitions),
                ownVersion: versions.count > 1 && !broker.version.isEmpty ? broker.version : nil,
                trouble: broker.trouble(among: cluster.findings ?? []), rack: broker.rack,
                cpu: broker.cpuPercent.map(Usage.init), disk: broker.diskUsedPercent.map(Usage.init),
                stored: broker.storedBytes.map(Wording.decimalBytes) ?? "–",
                leaders: upCount == 0 ? "–" : Wording.grouped(broker.leaderCount),
                inSync: upCount == 0
                    ? "–" : "\(Wording.grouped(inSyncCount)) of \(Wording.grouped(broker.replicaCount))",
                bytesIn: text(broker.bytesInPerSecond), bytesOut: text(broker.bytesOutPerSecond),
                isBehind: upCount > 0 && inSyncCount < broker.replicaCount,
                trend: traffic[NodeID(Int32(broker.id))].map { Sparkline(Array($0[steps])).html } ?? "")
        }
    }

    static let examples = {
        var cluster = ClusterView.example
        var fit = BrokerView.example
        fit.id = 2
        fit.version = "0.2.0"
        fit.unfitReason = nil
        fit.inSyncCount = 200
        fit.cpuPercent = nil
        fit.diskUsedPercent = nil
        cluster.brokers.append(fit)
        return [BrokerTable(cluster, traffic: [NodeID(1): [1, 3, nil, 2]], over: .hour, in: nil)]
    }()
}

extension BrokerView {
    /// Only the doctor knows that a broker was unfit a moment ago, or that fitness is not monitored.
    fileprivate func trouble(among findings: [FindingView]) -> Tag? {
        switch state {
        case .fenced: return Tag("Down", .bad, icon: .warn)
        case .silent: return Tag("No answer", .bad, icon: .warn)
        case .running, .draining, .stopping: break
        }
        if let unfitReason { return Tag("Unfit: \(unfitReason.replacing("_", with: " "))", .warning, icon: .warn) }
        if state != .running { return Tag(Words.capitalized(state.rawValue), .warning, icon: .move) }
        let subjects = findings.filter { $0.check == "broker-fitness" && $0.severity == "info" }.map(\.subject)
        if subjects.contains("broker \(id)") { return Tag("Recovering", .warning, icon: .clock) }
        return subjects.contains("cluster") ? Tag("Not monitored") : nil
    }
}
