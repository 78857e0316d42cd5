// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Aggregates repeated logins and refusals, so that a client cannot fill the disk by being refused. The first event is
/// reported at once. Repeats are reported as one event with a count, after ten seconds and then at growing intervals.
public struct AuditTally: Sendable {
    /// The key by which events are aggregated. It omits unauthenticated names, which a client could change every time.
    private struct Source: Hashable {
        var principal: Principal?
        /// An issuer has vouched for it, even if the login was refused.
        var identity: ExternalIdentity?
        var host: String
        var action: String
        var outcome: AuditEvent.Outcome
        var reporter: Principal?
    }

    fileprivate struct Count {
        /// The events aggregated since the last report.
        var event: AuditEvent?
        var pauseMilliseconds: Int64
        var due: Instant
    }

    static let sourceCountMax = 200
    static let resourceCountMax = 10
    public static let pauseMillisecondsMin: Int64 = 10_000
    static let pauseMillisecondsMax: Int64 = 600_000

    private var counts: [Source: Count] = [:]

    public init() {}

    public var isEmpty: Bool { counts.isEmpty }

    /// - Returns: The event to report now; nil if it was aggregated.
    public mutating func record(_ event: AuditEvent, at now: Instant) -> AuditEvent? {
        let (source, event) = classified(event)
        guard counts[source] != nil else {
            counts[source] = Count(startingAt: now)
            return event
        }
        counts[source]?.add(event)
        return nil
    }

    /// Aggregates the event even if it is the first of its source, for a writer that has no room for it now.
    public mutating func hold(_ event: AuditEvent, at now: Instant) {
        let (source, event) = classified(event)
        counts[source, default: Count(startingAt: now)].add(event)
    }

    private func classified(_ event: AuditEvent) -> (Source, AuditEvent) {
        var event = event
        event.resources = event.resources.prefix(Self.resourceCountMax).map { AuditText.shortened($0) }
        let isProved = event.client.proof != .none
        var source = Source(
            principal: isProved ? event.client.principal : nil, identity: event.client.external?.identity,
            host: event.client.host, action: event.action,
            outcome: event.outcome, reporter: event.reporter)
        if counts[source] == nil, counts.count >= Self.sourceCountMax {
            (source.principal, source.identity, source.host) = (nil, nil, "")
            (event.client, event.accountID) = (ClientIdentity(host: "", listener: ""), nil)
            event.detail = "from more clients than are told apart"
        }
        return (source, event)
    }

    /// Removes and returns the aggregated events that are due, oldest first.
    public mutating func takeDue(at now: Instant) -> [AuditEvent] {
        var told: [AuditEvent] = []
        for (source, count) in counts where count.due <= now {
            guard let event = count.event else {
                counts[source] = nil
                continue
            }
            told.append(event)
            let pause = min(2 * count.pauseMilliseconds, Self.pauseMillisecondsMax)
            counts[source] = Count(pauseMilliseconds: pause, due: now.advanced(byMilliseconds: pause))
        }
        return told.sorted { ($0.time, $0.action, $0.client.host) < ($1.time, $1.action, $1.client.host) }
    }

    /// Removes and returns all aggregated events, for a broker that is stopping.
    public mutating func takeAll() -> [AuditEvent] { takeDue(at: .distantFuture) }
}

extension AuditTally.Count {
    fileprivate init(startingAt now: Instant) {
        let pause = AuditTally.pauseMillisecondsMin
        self.init(pauseMilliseconds: pause, due: now.advanced(byMilliseconds: pause))
    }

    fileprivate mutating func add(_ other: AuditEvent) {
        guard var event else { return event = other }
        event.count += other.count
        event.endTime = other.endTime ?? other.time
        // For failed logins, also list the user names that were tried.
        let names = other.client.principal == event.client.principal ? [] : ["user:\(other.client.principal.name)"]
        for resource in names + other.resources where event.resources.count < AuditTally.resourceCountMax {
            if !event.resources.contains(resource) { event.resources.append(resource) }
        }
        self.event = event
    }
}
