// SPDX-License-Identifier: Apache-2.0

internal import AlertsModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Primitives
internal import Tenancy

extension AlertService {
    /// With ten webhooks each, the notices of this many rules fit into one change.
    private static let batchCount = 20

    /// Judges all rules by the samples that the portal has. It writes only for those that have news.
    static let job = Job("alerts", seconds: 2, in: .eachEnvironment) { worker, cluster in
        { _ in
            let rules = try await worker.store.read { try $0.alerts.list(of: nil, in: cluster.name) }
            let readings = try await worker.service.alerts.readings(of: rules, in: cluster)
            let named = cluster.name == worker.service.environments[0].name ? nil : cluster.name
            let news = try await worker.store.read { rows in
                try zip(rules, readings).map { rule, reading in
                    let page = AlertPath.target(rule.terms.target, of: rule.terms.measure).with("environment", named)
                    return (rule, reading, page.description)
                }
                .filter { rule, reading, path in
                    var draft = Draft(rows, at: worker.clock.now)
                    try draft.alerts.judge(rule, by: reading, path: path)
                    return !Array(draft.changes).isEmpty
                }
            }
            for start in stride(from: 0, to: news.count, by: batchCount) {
                try await worker.store.change { draft in
                    for (rule, reading, path) in news[start...].prefix(batchCount) {
                        try draft.alerts.judge(rule, by: reading, path: path)
                    }
                }
            }
            // Only refusals cost a call of the cluster, which is made as often as that for the groups.
            let asks = rules.contains { $0.terms.measure == .refusals }
            return min(Job.rest(afterHandling: 2 * rules.count), .seconds(60)) + .seconds(asks ? 3 : 0)
        }
    }
    .woken(by: [.any(AlertRule.self)])

    /// One for each rule, in their order.
    func readings(of rules: [AlertRule], in cluster: ClusterEnvironment) async throws -> [AlertReading] {
        func having(_ measures: AlertMeasure...) -> [AlertRule] { rules.filter { measures.contains($0.terms.measure) } }

        let (ofTopics, now) = (having(.silence, .deadLetters), clock.now)
        let topics = try await store.read { rows in
            Dictionary(try ofTopics.compactMap { rule in try rows.alerts.topic(of: rule).map { (rule.id, $0) } }) { $1 }
        }
        let writes = await cluster.topics.writes(to: Array(topics.values))
        let (groups, missing) = await cluster.groups.lastSeen(Set(having(.lag, .lagRecords).map(\.terms.target)))
        let teams = Set(having(.refusals).map(\.tenant)).sorted()
        // The cluster's health tells why it does not answer.
        let refused = teams.isEmpty ? nil : try? await clientService.refusals(ofTeams: teams, in: cluster)
        let clients = Dictionary(grouping: refused?.clients ?? [], by: \.user)
        return try await store.read { rows in
            try rules.map { rule in
                let target = rule.terms.target
                switch rule.terms.measure {
                case .lag, .lagRecords:
                    return try rows.alerts.lag(
                        of: rule, in: groups[target], isMissing: missing.contains(target), at: now)
                case .silence, .deadLetters:
                    guard let topic = topics[rule.id] else { return AlertReading(.gone, at: now) }
                    guard let writes = writes[target] else { return AlertReading(.unread, at: now) }
                    // A reported write is certain at once, and its absence only when all reports have arrived.
                    guard rule.terms.measure == .silence else {
                        return AlertReading(writes.recentCount, at: now, exactAt: writes.completeUntil)
                    }
                    let writer = topic.tenant == rule.tenant ? writes.writer ?? "" : ""
                    // Portals may differ on how late reports are, so only a new write ends a silence.
                    let hasNews = writes.writer != nil && writes.quietSince > rule.status.aboveSince ?? .none
                    return AlertReading(
                        writes.silentMilliseconds, at: writes.completeUntil, exactAt: hasNews ? now : nil,
                        detail: writer.isEmpty ? "" : "Its last writer was '\(writer)'.")
                case .refusals:
                    guard let application = try rows.alerts.application(of: rule) else {
                        return AlertReading(.gone, at: now)
                    }
                    guard let refused else { return AlertReading(.unread, at: now) }
                    var reading = AlertReading(refusalsOf: clients[target] ?? [], since: application.createdAt, at: now)
                    if !refused.gaps.isEmpty { reading.noteGap("The brokers have not listed all refused clients.") }
                    return reading
                }
            }
        }
    }
}

extension AlertReading {
    /// A client that tries again only every few minutes counts as one refusal in between, so its alert goes on.
    fileprivate init(refusalsOf clients: [ClientView], since start: Timestamp, at now: Timestamp) {
        var list = ClientList()
        let earliest = max(start, now.advanced(byMilliseconds: -300_000))
        list.clients = clients.filter { $0.isRefused(at: now) && $0.refusal?.at.timestamp ?? .none >= earliest }
        guard let last = list.lastRefused, let refusal = last.refusal else {
            self.init(0, at: now, exactAt: now)
            return
        }
        // Anybody can fail to log in under a name, and so must not get words of their own into the notice.
        let client = last.isLoginFailed ? "a client" : "the client '\(last.clientId)'"
        self.init(
            max(1, list.clients.clampedSum { $0.refusal?.lastMinuteCount ?? 0 }), at: now, exactAt: now,
            detail: "For \(client) at \(last.address), \(refusal.text).")
    }
}
