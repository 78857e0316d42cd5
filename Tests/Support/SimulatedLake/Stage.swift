// SPDX-License-Identifier: Apache-2.0

import Primitives
import SimulatedCluster

/// What all installations of a run share: time, chance and the lake's store.
final class Stage {
    static let environment = "production", topic = "shop.orders", lakeURL = "s3://lake"
    /// Noon, so that no run meets midnight by itself.
    static let startMilliseconds: Int64 = 1_749_988_800_000

    let world: World
    let tasks: TaskScheduler
    let store: SimulatedStore
    /// How far all clocks have jumped ahead of the world's time.
    var skipped: Nanoseconds = 0
    /// The workers whose tasks have not ended yet.
    var workerCount = 0
    /// While it is set, no wait of a worker ends.
    var isFrozen = false
    var isOver = false

    init(_ world: World) {
        self.world = world
        tasks = TaskScheduler(world)
        store = SimulatedStore(world: world)
    }

    var now: Timestamp { Timestamp(Self.startMilliseconds + (world.now + skipped) / .milliseconds(1)) }

    func chance(_ count: Int, in total: Int) -> Bool { world.streams.workload.chance(count, in: total) }
    func pick<Choice>(_ choices: [Choice]) -> Choice { world.streams.workload.pick(choices) }
    func number(in range: ClosedRange<Int>) -> Int { world.streams.workload.number(in: range) }

    func count(_ situation: Situation, _ amount: Int = 1) {
        world.tally.situations["tables: \(situation.rawValue)", default: 0] += amount
    }

    /// Adds a line to what a failure prints, and to the run's fingerprint.
    func tell(_ text: String) {
        world.steps.append("\(world.now / .milliseconds(1)) ms \(text)")
        world.note("step", nil, Int64(text.utf8.count))
        world.tell(text)
    }
}

/// What a batch has to reach in order to prove something about it. Most are counted from the table's own changes.
enum Situation: String, CaseIterable {
    case commit = "commits", merge = "merges", takeover = "changes of the writer", gap = "gaps"
    case unanswered = "heads written, answer lost"
    case lossShown = "losses shown", lossAccepted = "values lost by acceptance", lossAvoided = "losses withdrawn"
    case masked = "values masked, in the topic", refilled = "values given back"
    case renamed = "fields renamed", dropped = "fields dropped", tagged = "fields tagged"
    case erased = "rows erased", confirmed = "erasures confirmed", unvouched = "erasures not vouched for"
    case expired = "rows expired", keptForState = "expired rows kept at end", state = "states compared"
    case compacted = "records compacted", partition = "partitions added"
    case election = "unclean elections", lostRows = "rows that lost their record", regained = "records that came back"
    case restore = "restores", failover = "failovers", fork = "forks"
    case clone = "clones", cloneCommit = "commits of clones"
}

extension Timestamp {
    var day: Int { Int(rawValue / 86_400_000) }
}
