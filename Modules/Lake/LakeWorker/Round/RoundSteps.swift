// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import LakeRows
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// Runs the steps that `TablePlanner` chooses, and carries what one step leaves for a later one.
struct RoundSteps {
    private let round: TableRound
    private let protection: TableProtection
    private var upkeep: Upkeep
    private var orders = OrderWatch.Orders()
    private var letterMasks: [String: [String]] = [:]
    private var hasCommitted = false

    init(_ round: TableRound) {
        self.round = round
        protection = TableProtection(round)
        upkeep = Upkeep(round)
    }

    private var memory: TableMemory { round.memory }

    /// - Returns: When the table wants its next round.
    mutating func run() async throws -> Schedule.Due {
        memory.reading.lagSeconds = round.entry.table.lagSeconds
        var last: TableStep?
        while true {
            switch planner.next(after: last) {
            case .run(let step):
                try await perform(step)
                last = step
            case .rest(let due):
                memory.upkeep.mergesNext = hasCommitted && memory.upkeep.mergeAt.map { $0 <= round.now } == true
                if memory.quiet != nil, memory.upkeep.mergeAt == nil { memory.cache.shrink() }
                return due
            }
        }
    }

    private var planner: TablePlanner {
        var facts = TablePlanner(at: round.now)
        facts.state = round.head.state
        facts.custody = round.head.custody
        facts.hasTopic = round.topic.error == nil && round.topic.topicID == round.entry.table.topicID
        facts.hasFiles = round.head.metadataFile != nil
        facts.hasEarlierMasker = round.head.custody.hasEarlierMasker
        facts.isSurveying = memory.survey.isUnfinished && round.head.custody.masking.change != nil
        facts.hasUnrecordedRetention = RetentionRecord(round).isDue
        facts.hasOutdatedRetention = InheritedRetention(round) != nil
        facts.mayNeedWidening = Widening(round).isDue
        facts.mayDelete = round.tools.store.mayDelete
        facts.isQuiet = memory.quiet != nil
        facts.hasCommitted = hasCommitted
        facts.mergesNext = memory.upkeep.mergesNext
        facts.isCatalogBehind = upkeep.outsideTrouble != nil
        facts.stateAt = CurrentState(round).dueAt(from: facts.now)
        facts.readAt = memory.reading.dueAt
        facts.mergeAt = memory.upkeep.mergeAt
        facts.expireAt = Expiry(round).dueAt(facts.now)
        facts.sweepAt = memory.upkeep.sweeps.dueAt
        // Each further file of a refill would discard the state again.
        if facts.isRefilling, round.head.current?.basisFile == nil { facts.stateAt = nil }
        return facts
    }

    private mutating func perform(_ step: TableStep) async throws {
        switch step {
        case .missTopic:
            // A portal drops the table, or passes it to the topic's mirror. A worker may just have the wrong cluster.
            throw TablePause(cause: "topic", reason: "The table's topic is not in its cluster.", mayPass: true)
        case .checkCustody:
            let sight = try await round.source.orders.sight(of: round.source)
            orders = sight.orders[round.topic.topicID] ?? [:]
            try await TableCustody(round).check(in: sight.clusterID)
        case .announce: try await protection.announce()
        case .inherit: try await Inheritance(round).run()
        case .noteLetterMasks: letterMasks = try await protection.noteMissingLetterMasks()
        // The files are rewritten even while that catalog is away, and the next round's upkeep reports it.
        case .withdraw: try? await round.withdraw()
        case .purgeLateUploads: try await protection.purgeLateUploads()
        case .followLog: try await Divergence(round).run()
        case .erase: try await TableErasure(round).run(seeing: orders)
        case .remask: try await Remasking(round: round, masks: protection.masks, missingLetterMasks: letterMasks).run()
        case .purge:
            try await round.purge()
            throw RoundEnd.unfinished
        case .recordRetention: try await RetentionRecord(round).run()
        case .inheritRetention: try await InheritedRetention(round)?.run()
        case .widen:
            let intake = Intake(round: round, masks: protection.masks)
            try await hidingColumns { try await Widening(round).run(pausing: intake) }
        case .read: try await read()
        case .refill: try await hidingColumns(Refill(round, masks: protection.masks).run)
        case .keepState: try await CurrentState(round).run()
        case .findMerge: _ = try await upkeep.findMerge()
        case .merge: try await upkeep.merge()
        case .expire: try await upkeep.expire()
        case .publish: try await upkeep.publish()
        case .sweep: try await upkeep.sweep()
        case .reportUpkeep: try await upkeep.report()
        }
    }

    private func hidingColumns(_ reading: () async throws -> Void) async throws {
        do { try await reading() } catch let columns as MaskedColumns {
            memory.reading.registryPosition = nil
            try await protection.hide(columns, learnedMasks: memory.cache.writer?.value.learnedMasks ?? [])
            throw RoundEnd.unfinished
        }
    }

    private mutating func read() async throws {
        let version = round.head.metadataFile
        try await hidingColumns(Intake(round: round, masks: protection.masks).run)
        hasCommitted = round.head.metadataFile != version
        if hasCommitted, round.tools.isEager { memory.reading.dueAt = nil }
    }
}
