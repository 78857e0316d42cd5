// SPDX-License-Identifier: Apache-2.0

import Foundation
import SimulatedCluster
import SimulatedLake
import SimulatedRecovery

/// What all runs of a batch have in common.
struct RunPlan: Sendable {
    let scene: SwarmOptions.Scene?
    let without: Set<Fault>
    var isSurvey = false

    func run(_ seed: UInt64) -> Run {
        TrapNotice.running(seed)
        return Run(seed: seed, scene: scene, without: without, isSurvey: isSurvey, make: make)
    }

    private var make: ((World, Network) -> any Scene)? {
        switch scene {
        case .recovery, .erasure: RecoveryScene.init
        case .tables: TablesScene.init
        case .derived: DerivedScene.init
        case .scheduler, .aggregates: SchedulerScene.init
        case .sweep: SweepScene.init
        default: nil
        }
    }

    /// No seed draws the scene `links`. Unless the plan names a scene, every tenth seed runs in that one too.
    func parts(for seed: UInt64) -> [RunPlan] {
        scene == nil && seed.isMultiple(of: 10) ? [self, RunPlan(scene: .links, without: without)] : [self]
    }
}

/// What a batch of runs reached.
struct Summary: Sendable {
    var runCount = 0
    var virtualTime: Nanoseconds = 0
    var eventCount = 0
    var tally = FaultTally()
    var replayedCount = 0
    /// The first run that broke a promise.
    var failed: Run?
    /// Of a survey: the seeds that violate each invariant, and what the first of them has found.
    var findings: [String: (seeds: [UInt64], details: String)] = [:]
    var wallTime: Duration = .zero

    mutating func add(_ run: Run) {
        runCount += 1
        virtualTime += run.virtualTime
        eventCount += run.eventCount
        tally += run.tally
        guard run.options.isSurvey else { return failed = failed ?? (run.violation == nil ? nil : run) }
        for found in run.findings + [run.violation].compactMap(\.self) {
            findings[found.invariant, default: ([], found.details)].seeds.append(run.seed)
        }
    }
}

/// Runs seeds one after the other, several at once, until one fails.
struct Batch {
    let plan: RunPlan
    let jobs: Int
    private(set) var summary = Summary()

    init(plan: RunPlan, jobs: Int) {
        self.plan = plan
        self.jobs = max(1, jobs)
    }

    /// Every fiftieth seed runs twice: equal seeds must give equal fingerprints.
    private static let replayInterval: UInt64 = 50

    mutating func run(_ seeds: ClosedRange<UInt64>, until deadline: ContinuousClock.Instant?) async {
        let start = ContinuousClock.now
        let plan = plan
        var next: UInt64? = seeds.lowerBound
        await withTaskGroup(of: [Run].self) { group in
            func launch() {
                guard let seed = next, summary.failed == nil, deadline.map({ $0 > .now }) ?? true else { return }
                next = seed < seeds.upperBound ? seed + 1 : nil
                group.addTask { plan.parts(for: seed).map { Self.checked(seed, $0) } }
            }
            for _ in 0..<jobs { launch() }
            for await runs in group {
                for run in runs {
                    summary.add(run)
                    if run.seed % Self.replayInterval == 0 { summary.replayedCount += 1 }
                }
                launch()
            }
        }
        summary.wallTime += .now - start
    }

    private static func checked(_ seed: UInt64, _ plan: RunPlan) -> Run {
        let run = plan.run(seed)
        guard seed % replayInterval == 0 else { return run }
        let again = plan.run(seed)
        guard again.traceHash == run.traceHash else {
            return run.failing("a seed replays identically", "\(run.traceHash) and then \(again.traceHash)")
        }
        return run
    }

    /// Each line: scene, seed, and behind `#` what it once found.
    mutating func run(regressionsIn path: String) async throws {
        for line in try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n") {
            let words = line.prefix { $0 != "#" }.split(separator: " ")
            guard !words.isEmpty else { continue }
            guard words.count == 2, let scene = SwarmOptions.Scene(rawValue: String(words[0])),
                let seed = UInt64(words[1])
            else { throw CocoaError(.fileReadCorruptFile) }
            summary.add(RunPlan(scene: scene, without: []).run(seed))
            if summary.failed != nil { return }
        }
    }
}
