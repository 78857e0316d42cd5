// SPDX-License-Identifier: Apache-2.0

import LakeWorker
import Primitives
import Tenancy
import Testing

private func second(_ count: Int) -> Instant { Instant(nanoseconds: 0) + .seconds(count) }

extension TablePlanner {
    /// A round in which no step changes a fact.
    fileprivate var round: (steps: [TableStep], due: Schedule.Due) {
        var steps: [TableStep] = []
        while true {
            switch next(after: steps.last) {
            case .run(let step): steps.append(step)
            case .rest(let due): return (steps, due)
            }
        }
    }

    fileprivate func steps(among some: TableStep...) -> [TableStep] { round.steps.filter(some.contains) }
}

@Suite("The steps of a round")
struct TablePlannerTests {
    var table = TablePlanner(at: second(0))

    @Test("nothing comes before the checks of the topic and of the folder")
    mutating func checks() {
        for debt in LakeCustody.Debt.allCases { table.custody[owes: debt] = true }
        #expect(table.round.steps.starts(with: [.checkCustody, .announce]))
        table.hasTopic = false
        #expect(table.next(after: nil) == .run(.missTopic))
    }

    @Test("lost rows are noted before an erasure, which comes before a mask, and all before new records")
    mutating func protection() {
        #expect(table.steps(among: .inherit, .withdraw, .remask, .purge).isEmpty)
        for debt in LakeCustody.Debt.allCases { table.custody[owes: debt] = true }
        table.mayNeedWidening = true
        let order: [TableStep] = [.inherit, .withdraw, .followLog, .erase, .remask, .purge, .widen, .read]
        #expect(table.round.steps.filter(order.contains) == order)
    }

    @Test("a possible clone reads on, and neither deletes nor wakes up to delete")
    mutating func clone() {
        table.custody[owes: .sweep] = true
        table.custody.awaitsUploads = true
        table.sweepAt = second(0)
        table.stateAt = second(0)
        table.expireAt = second(0)
        #expect(table.steps(among: .purgeLateUploads, .purge, .read, .keepState, .expire, .sweep).count == 6)
        table.mayDelete = false
        #expect(
            table.steps(among: .purgeLateUploads, .purge, .read, .keepState, .expire, .sweep) == [.read, .keepState])
        table.stateAt = nil
        #expect(table.round.due.inBackground == nil)
    }

    @Test("the retention is compared with the lake before rows expire, and also while deletions pause")
    mutating func retention() {
        table.expireAt = second(0)
        table.hasUnrecordedRetention = true
        #expect(table.steps(among: .expire, .recordRetention) == [.recordRetention, .expire])
        table.mayDelete = false
        #expect(table.steps(among: .expire, .recordRetention) == [.recordRetention])
    }

    @Test("a table takes its topic's retention before it reads or expires rows")
    mutating func inheritedRetention() {
        table.expireAt = second(0)
        table.hasOutdatedRetention = true
        #expect(table.steps(among: .expire, .read, .inheritRetention) == [.inheritRetention, .read, .expire])
    }

    @Test("a merge waits for the end of a pass of the current state")
    mutating func mergesBetweenPasses() {
        table.mergeAt = second(0)
        table.stateAt = second(0)
        #expect(table.steps(among: .keepState, .merge) == [.keepState])
        table.stateAt = table.now + .seconds(1)
        #expect(table.steps(among: .keepState, .merge) == [.merge])
    }

    @Test("a merge has a round of its own, but does not interrupt a backfill")
    mutating func merges() {
        table.mergeAt = second(0)
        table.hasCommitted = true
        #expect(table.steps(among: .findMerge, .merge) == [.findMerge])
        table.hasCommitted = false
        table.mergesNext = true
        #expect(table.steps(among: .read, .merge) == [.merge])
        table.state = .backfilling
        #expect(table.steps(among: .read) == [.read])
    }

    @Test("unused files stay a day longer while the outside catalog is behind")
    mutating func catalog() {
        table.sweepAt = second(0)
        table.isCatalogBehind = true
        #expect(table.steps(among: .sweep).isEmpty)
        #expect(table.round.due.inBackground == second(10))
        table.now = second(86_400)
        #expect(table.steps(among: .sweep) == [.sweep])
    }

    @Test("only a current table has a prompt turn, and a quiet one rests for an hour")
    mutating func turns() {
        table.readAt = second(60)
        table.sweepAt = second(90)
        #expect(table.steps(among: .read, .sweep).isEmpty)
        #expect(table.round.due == .init(promptly: second(60), inBackground: second(90)))
        table.state = .behind
        #expect(table.round.due == .init(inBackground: second(60)))
        table.state = .current
        table.isQuiet = true
        #expect(table.round.due.promptly == second(3_600))
    }

    @Test("sweeps end with the first that succeeds after the delay of the last garbage")
    func sweeps() {
        var timer = SweepTimer(at: second(0), deleteDelay: .seconds(3_600), phase: 0.5)
        #expect(timer.dueAt == second(300))
        timer.noteSweep(since: second(300), hasFailed: false)
        #expect(timer.dueAt == second(900))
        timer.noteSweep(since: second(3_600), hasFailed: true)
        #expect(timer.dueAt == second(4_200))
        timer.noteSweep(since: second(4_200), hasFailed: false)
        #expect(timer.dueAt == nil)
    }
}
