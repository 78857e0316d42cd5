// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import Metadata
internal import Primitives
import Synchronization
internal import WireProtocol

/// The duties of one link on its keeper, with their last results.
final class KeptLink: Sendable {
    /// How long a caller waits for a round that is under way.
    private static let turnMilliseconds: Int64 = 60_000
    private static let pollMilliseconds: Int64 = 10
    /// The longest pause after a slow round.
    private static let pauseMillisecondsMax: Int64 = 10_000

    let name: String
    /// The duties that are not running, by name. A round takes its duty out, so two rounds of it never overlap.
    private let resting: Mutex<[String: any LinkDuty]>
    private let lastReports = Mutex<[String: Admin.LinkDutyReport]>([:])

    init(name: String) {
        self.name = name
        resting = Mutex(Dictionary(uniqueKeysWithValues: LinkDuties.all.map { ($0.name, $0.init()) }))
    }

    /// The last result of each of `duties`.
    func reports(of duties: [any LinkDuty.Type]) -> [Admin.LinkDutyReport] {
        lastReports.withLock { last in duties.map { duty in last[duty.name] ?? .with { $0.duty = duty.name } } }
    }

    /// Repeats each duty in a task of its own, until the calling task is cancelled.
    func repeatDuties(of link: Link, on host: LinkHost) async {
        await withDiscardingTaskGroup { group in
            for duty in LinkDuties.all where duty.runs(for: link) {
                group.addTask { [self] in
                    while !Task.isCancelled {
                        let start = host.runtime.now
                        _ = await run(duty, isOnDemand: false, on: host)
                        // A slow duty rests as long as it worked, which bounds its load on both clusters.
                        let duration = host.runtime.now.milliseconds(since: start)
                        let pause = max(duty.intervalMilliseconds - duration, min(duration, Self.pauseMillisecondsMax))
                        try? await host.runtime.sleep(milliseconds: pause)
                    }
                }
            }
        }
    }

    /// Applies a duty once, after the round that is under way.
    func run(_ type: any LinkDuty.Type, isOnDemand: Bool, on host: LinkHost) async -> Admin.LinkDutyReport {
        guard var duty = await take(type, on: host) else {
            return Admin.LinkDutyReport(failureOf: type.name, "an earlier round has not ended yet")
        }
        defer { resting.withLock { [duty] in $0[type.name] = duty } }
        let image = await host.cluster.image()
        guard let link = image.link(named: name) else {
            return Admin.LinkDutyReport(failureOf: type.name, "link '\(name)' was deleted")
        }
        var round = LinkRound(of: type.name, link, .apply, isOnDemand: isOnDemand, image: image)
        do { try await duty.run(&round, on: host) } catch { round.fails(with: error) }
        if let earlier = lastReports.withLock({ $0[type.name] }) { round.recall(earlier) }
        let report = round.report(at: host.runtime.wallClock)
        // A round that was cut short says nothing about the source.
        return Task.isCancelled ? report : await keep(report, on: host)
    }

    private func take(_ type: any LinkDuty.Type, on host: LinkHost) async -> (any LinkDuty)? {
        let deadline = host.runtime.now.advanced(byMilliseconds: Self.turnMilliseconds)
        while !Task.isCancelled, host.runtime.now < deadline {
            if let duty = resting.withLock({ $0.removeValue(forKey: type.name) }) { return duty }
            try? await host.runtime.sleep(milliseconds: Self.pollMilliseconds)
        }
        return nil
    }

    /// Stores a result, and logs when the duty begins or ceases to fail.
    private func keep(_ report: Admin.LinkDutyReport, on host: LinkHost) async -> Admin.LinkDutyReport {
        var report = report
        let previous = lastReports.withLock { last in
            let previous = last[report.duty]
            if !report.isComplete { report.successTime = previous?.successTime ?? .none }
            last[report.duty] = report
            return previous
        }
        guard (report.failure == nil) != (previous?.failure == nil) else { return report }
        if let failure = report.failure {
            await host.process.log(
                "link '\(name)' cannot keep up with the source's \(report.duty): \(failure.problem)", isWarning: true)
        } else {
            await host.process.log("link '\(name)' keeps up with the source's \(report.duty) again", isWarning: false)
        }
        return report
    }
}

extension Admin.LinkDutyReport {
    /// The report of a duty that did not get to run.
    init(failureOf duty: String, _ problem: String, remedy: String = "") {
        self.init()
        self.duty = duty
        findings = [Admin.LinkFinding(.failure, of: duty, "", problem, remedy: remedy)]
    }

    fileprivate var failure: Admin.LinkFinding? { findings.first { $0.kind == .failure } }
}
