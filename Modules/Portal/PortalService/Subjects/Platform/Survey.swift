// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import PortalAPI
package import Primitives

/// The result of looking at a whole cluster.
package struct Surveyed<Value: Sendable>: Sendable {
    package var value: Value
    package var at: Timestamp
}

/// The surveys of one cluster.
struct Surveys: Sendable {
    let findings = Survey<Examination>()
    let partitions = Survey<[PartitionRow]>()
    let risks = Survey<RiskReport>()
    let use = Survey<[ImportantTopic.Order: [ImportantTopic]]>()
    let drift = Survey<[ApplicationRulesView]>()
    let unused = Survey<[IdleThing]>()
    let clients = Survey<ClientTroubles>()
    let map = Survey<MapRound>()
    let mapMemory = MapMemory()

    func stop() async {
        await findings.stop()
        await partitions.stop()
        await risks.stop()
        await use.stop()
        await drift.stop()
        await unused.stop()
        await clients.stop()
        await map.stop()
    }
}

extension ClusterEnvironment {
    /// Whether looking at all of its topics takes longer than a page may.
    var isLarge: Bool { health.info.topicCount > 1_000 }

    /// - Parameters:
    ///   - deadline: How long to wait if there is no recent result. Nil is for a page that fills in by itself.
    ///   - interval: The least time between the starts of two runs.
    /// - Returns: Nil if there is no recent result by then.
    func survey<Value>(
        _ survey: KeyPath<Surveys, Survey<Value>>, within deadline: Deadline?, every interval: Duration = .zero,
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Surveyed<Value>? {
        let moment = isLarge ? .zero : clock.duration(of: .freshSurvey)
        let patience = isLarge && deadline == nil ? .zero : clock.duration(of: deadline ?? .pagePart)
        return try await surveys[keyPath: survey].latest(
            within: moment, orElse: patience, every: interval, by: clock, work)
    }
}

/// Work that grows with a cluster, and that only runs while somebody asks for its result.
///
/// A request begins the work anew. In a small cluster it waits a moment and so gets the present state; in a large one
/// it gets the previous result. No request gets one that is a minute old, because it could hide a new risk.
package actor Survey<Value: Sendable> {
    private static var recentMilliseconds: Int64 { 60_000 }

    private var last: Surveyed<Result<Value, any Error>>?
    private var running: Task<Void, Never>?
    private var restsUntil = Duration.zero

    package init() {}

    /// - Parameters:
    ///   - moment: How long to wait if there is a recent result.
    ///   - patience: How long to wait otherwise.
    ///   - interval: The least time between the starts of two runs. A result stays recent for that much longer.
    /// - Throws: The error of the last run, if that is recent.
    package func latest(
        within moment: Duration, orElse patience: Duration, every interval: Duration = .zero, by clock: PortalClock,
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Surveyed<Value>? {
        let recentMilliseconds = Self.recentMilliseconds + interval.components.seconds * 1_000
        if let at = last?.at, at.advanced(byMilliseconds: recentMilliseconds) <= clock.now { last = nil }
        if running == nil, last == nil || restsUntil <= clock.uptime {
            running = Task { await run(work, every: interval, by: clock) }
        }
        if let running {
            let wait = if case .success? = last?.value { moment } else { patience }
            try await firstToEnd({ await running.value }, { try await clock.sleep(for: wait) })
        }
        return try last.map { Surveyed(value: try $0.value.get(), at: $0.at) }
    }

    /// The last result without any wait. It outlasts the slowest refresh of a page, which starts the next work.
    package func remembered(by clock: PortalClock, _ work: @escaping @Sendable () async throws -> Value) throws
        -> Surveyed<Value>?
    {
        let age = last.map { clock.now.rawValue - $0.at.rawValue } ?? .max
        if running == nil, age >= Self.recentMilliseconds / 2 { running = Task { await run(work, by: clock) } }
        guard let last, age < 3 * Self.recentMilliseconds else { return nil }
        return Surveyed(value: try last.value.get(), at: last.at)
    }

    func stop() async {
        running?.cancel()
        await running?.value
    }

    private func run(
        _ work: @Sendable () async throws -> Value, every interval: Duration = .zero, by clock: PortalClock
    ) async {
        let start = clock.uptime
        let result: Result<Value, any Error>
        do { result = .success(try await work()) } catch { result = .failure(error) }
        last = Surveyed(value: result, at: clock.now)
        // Pages that refresh themselves must not keep a large cluster busy.
        restsUntil = clock.uptime + min((clock.uptime - start) * 5, .seconds(20))
        if case .success = result { restsUntil = max(restsUntil, start + interval) }
        running = nil
    }
}
