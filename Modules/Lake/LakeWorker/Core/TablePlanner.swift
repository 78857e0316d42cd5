// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Tenancy

/// The steps of a round, in the order in which they run. Each runs at most once, and any may end the round early.
package enum TableStep: CaseIterable, Sendable {
    /// Stops a table whose topic is missing, or is another one of the same name.
    case missTopic
    case checkCustody
    /// Notes what the files owe to the topic's protection, and tells the brokers of the table.
    case announce
    case inherit
    case noteLetterMasks
    /// Takes a table that lacks a mask out of the outside catalog.
    case withdraw
    case purgeLateUploads
    /// Notes the rows that the topic has lost. Erasures and masks must not take the topic's word for those.
    case followLog
    /// An erasure goes before a mask, which may hide its subjects.
    case erase
    case remask
    case purge
    /// Compares the retention with the one in the table's snapshot. It also runs while deletions pause.
    case recordRetention
    case inheritRetention
    /// Rewrites the files for columns of other types. It ends each round until that is done, so no later step commits.
    case widen
    case read
    /// Reads rows again whose mask has ended.
    case refill
    /// Keeps or removes the second table, which has one row for each key.
    case keepState
    /// A merge has a round of its own, so that other tables wait for only one slow step. This one only looks for one.
    case findMerge
    case merge
    case expire
    case publish
    case sweep
    /// Writes the outcome of the maintenance to the head.
    case reportUpkeep
}

/// Chooses a table's next step from plain facts, which the worker gathers anew after each step.
///
/// - SeeAlso: docs/contributing/decisions/0063-lake-worker.md
package struct TablePlanner: Sendable {
    package enum Decision: Equatable, Sendable {
        case run(TableStep)
        /// The round is over.
        case rest(Schedule.Due)
    }

    /// Even a quiet table has a round this often, although the worker wakes it for every change that it knows of.
    private static let restMax = Duration.seconds(3_600)
    /// The worker does not watch the schemas of a table that is not quiet.
    private static let waitMax = Duration.seconds(300)
    private static let publishInterval = Duration.seconds(10)
    /// A catalog that is behind sends its readers to files that the table has given up, so those stay longer.
    private static let catalogGrace = Duration.seconds(86_400)
    private static let deletingSteps: [TableStep] = [.purgeLateUploads, .purge, .expire, .sweep]

    package var now: Instant
    package var state = LakeHead.State.current
    package var custody = LakeCustody()
    package var hasTopic = true
    package var hasFiles = true
    /// False while the cluster may be a clone. Erasures and masks then only withhold the table. Records still arrive.
    package var mayDelete = true
    /// Whether the rows have yet to be checked with today's masker.
    package var hasEarlierMasker = false
    /// Whether the table's snapshot may have another retention than its settings.
    package var hasUnrecordedRetention = false
    /// Whether the table inherits its retention, and its topic has another one now.
    package var hasOutdatedRetention = false
    /// Whether the files may lack the types that new records need or that the team has declared.
    package var mayNeedWidening = false
    /// Whether the count of what new masks would take is under way.
    package var isSurveying = false
    /// Whether the table has every record, so that a heartbeat wakes it for the next one.
    package var isQuiet = false
    /// Whether this round's reading has committed.
    package var hasCommitted = false
    /// Whether the last round has committed, and left a merge to this one.
    package var mergesNext = false
    /// Whether this round has failed to bring the outside catalog up to date.
    package var isCatalogBehind = false
    /// Nil for at once.
    package var readAt: Instant?
    /// Nil for never.
    package var mergeAt, expireAt, sweepAt: Instant?
    /// When the current state has work; nil for never.
    package var stateAt: Instant?

    package init(at now: Instant) { self.now = now }

    /// - Parameter last: Nil at the beginning of a round.
    package func next(after last: TableStep?) -> Decision {
        let first = last.flatMap(TableStep.allCases.firstIndex).map { $0 + 1 } ?? 0
        return TableStep.allCases[first...].first(where: isDue).map(Decision.run) ?? .rest(wakeUp)
    }

    private func isDue(_ step: TableStep) -> Bool {
        switch step {
        case _ where !mayDelete && Self.deletingSteps.contains(step): false
        case .checkCustody, .announce, .erase, .publish, .reportUpkeep: true
        case .missTopic: !hasTopic
        case .inherit: custody[owes: .history]
        case .noteLetterMasks: hasFiles && custody.origins != nil
        case .withdraw: custody.lacksMasks
        case .purgeLateUploads: custody.awaitsUploads == true
        case .followLog: hasFiles
        case .remask: custody.lacksMasks || custody.masking.change != nil || hasEarlierMasker
        case .recordRetention: hasFiles && hasUnrecordedRetention
        case .inheritRetention: hasOutdatedRetention
        case .widen: hasFiles && mayNeedWidening
        case .refill: isRefilling
        case .purge: custody[owes: .sweep]
        // A merge that is due goes between two slices of a table that never rests, but not of a backfill.
        case .read: hasCome(readAt ?? now) && !(mergesNext && [.behind, .current].contains(state))
        case .keepState: hasCome(stateAt)
        case .findMerge: hasCome(mergeAt) && hasCommitted
        // Merges use the rest between two passes of the state.
        case .merge: hasCome(mergeAt) && !hasCommitted && !hasCome(stateAt)
        case .expire: hasCome(expireAt)
        case .sweep: hasCome(isCatalogBehind ? sweepAt.map { $0 + Self.catalogGrace } : sweepAt)
        }
    }

    private var wakeUp: Schedule.Due {
        // Retention changes the loss for which a table waits, and wakes no table.
        let rest = custody.lacksMasks ? Self.waitMax : Self.restMax
        let reading = isQuiet ? now + rest : min(readAt ?? now, now + Self.waitMax)
        let chores: [Instant?] = [
            isSurveying || isRefilling ? now : nil,
            stateAt,
            mergeAt,
            mayDelete ? expireAt : nil,
            isCatalogBehind ? now + Self.publishInterval : mayDelete ? sweepAt : nil,
        ]
        let upkeep = chores.compactMap(\.self).min()
        return state == .current
            ? .init(promptly: reading, inBackground: upkeep) : .init(inBackground: min(reading, upkeep ?? reading))
    }

    var isRefilling: Bool { custody.masking.refillFrom != nil && !custody.lacksMasks }

    private func hasCome(_ time: Instant?) -> Bool { time.map { $0 <= now } ?? false }
}
