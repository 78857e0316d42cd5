// SPDX-License-Identifier: Apache-2.0

internal import Ledger
public import Primitives
public import Tenancy
internal import Usage

/// How long a tenant has waited for something. Usage is kept only by day, so the time is stored when it is first seen.
public struct LeadTime: Row, Hashable {
    public static let kind = "lead-time"

    public enum Measure: String, Codable, CaseIterable, Sendable {
        /// From a tenant's registration to the first record that one of its applications writes or reads.
        case firstRecord = "first-record"
        /// From a request for access to the first record that the application reads with it.
        case firstRead = "first-read"
    }

    public var id: String
    public var measure: Measure
    public var tenant: String
    /// The tenant that has granted the access.
    public var decider: String?
    public var startedAt, endedAt: Timestamp

    public var seconds: Int64 { (endedAt.rawValue - startedAt.rawValue) / 1_000 }

    var evidence: Evidence {
        Evidence(
            kind: .tenant, name: tenant, note: decider.map { "asked \($0)" } ?? "",
            quantity: Quantity(seconds, .seconds), parties: decider.map { [tenant, $0] })
    }
}

extension Analysis {
    /// The lead times that have ended, and that are not stored yet.
    var newLeadTimes: [LeadTime] {
        let days = traffic.flatMap { entry in
            [entry.writtenOn, entry.readOn].compactMap { $0.map { (entry.user, $0.lowerBound) } }
        }
        let firstDays = Dictionary(days, uniquingKeysWith: min)
        let records = facts.teams.compactMap { team in
            newLeadTime(
                .firstRecord, "\(team.name)/\(team.createdAt.rawValue)", of: team.name, from: team.createdAt,
                to: firstDays[team.name])
        }
        let reads = facts.requests.compactMap { request -> LeadTime? in
            guard let (application, topics) = request.grantedReads else { return nil }
            let entries = facts.usage.entries(ofApplication: application).filter { topics.contains($0.topicRowID) }
            var time = newLeadTime(
                .firstRead, request.id, of: request.tenant, from: request.createdAt,
                to: entries.compactMap(\.readOn?.lowerBound).min())
            time?.decider = request.decider
            return time
        }
        return records + reads
    }

    /// Nil also if the first use may be older than all known usage, or is older than the wait: a request can extend an
    /// access that is in use.
    private func newLeadTime(
        _ measure: LeadTime.Measure, _ key: String, of tenant: String, from start: Timestamp, to firstDay: Day?
    ) -> LeadTime? {
        let id = "\(measure.rawValue)/\(key)"
        guard let firstDay, facts.watchedSince <= Day(start), Day(start) <= firstDay, !facts.leadTimeIDs.contains(id)
        else { return nil }
        return LeadTime(
            id: id, measure: measure, tenant: tenant, startedAt: start,
            endedAt: max(start, min(facts.reportedAt, firstDay.end)))
    }
}

extension [LeadTime] {
    /// The facts of one measure, the longest wait first.
    func evidence(of measure: LeadTime.Measure) -> [Evidence] {
        filter { $0.measure == measure }.sorted { ($1.seconds, $0.id) < ($0.seconds, $1.id) }.map(\.evidence)
    }
}
