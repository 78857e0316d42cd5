// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import Primitives

/// Pays this broker's debts in the present round of each order: its replicas, the tiers that it leads, its strays and
/// its journals. It visits one place at a time, and a place that fails holds up no other. After the last round, one
/// broker searches the object store.
struct ErasureWorker: ErasureRole {
    private typealias Place = ErasureRound.Place

    let host: any ErasureHost
    let runtime: any TaskRuntime
    private let countErased: @Sendable (Int64) -> Void
    private var rounds: [String: ErasureRound] = [:]
    /// The image of the last turn, if the broker owed nothing in it.
    private var settled: MetadataImage?

    init(_ host: any ErasureHost, _ runtime: any TaskRuntime, countErased: @escaping @Sendable (Int64) -> Void) {
        (self.host, self.runtime, self.countErased) = (host, runtime, countErased)
    }

    mutating func takeTurn(on image: MetadataImage) async throws {
        guard image != settled else { return }
        let open = image.openErasures()
        settled = image
        rounds = rounds.filter { id, _ in open.contains { $0.order.id == id } }
        for id in open.map(\.order.id) {
            // An earlier order may have taken hours.
            let image = try await host.currentImage()
            guard let erasure = image.erasure(id) else { continue }
            let fresh = ErasureRound(erasure.progress.round, of: host.broker.id, at: runtime.now)
            var round = rounds[id].flatMap { $0.work.round == fresh.work.round ? $0 : nil } ?? fresh
            guard round.retryAt <= runtime.now else {
                settled = nil
                continue
            }
            let obstacle: String?
            if let debt = erasure.debts(in: image)[host.broker.id] {
                guard let passes = try await host.passes(of: erasure.order) else { continue }
                obstacle = try await pay(debt, of: erasure.order, in: &round, with: passes)
            } else if erasure.storeSearcher(in: image) == host.broker.id {
                // An upload that is still under way could land after the search.
                let uploadsEnd = round.begin.advanced(byMilliseconds: RelayErasure.uploadMillisecondsMax)
                if runtime.now < uploadsEnd, try await host.hasSeenRelay() {
                    settled = nil
                    rounds[id] = round
                    continue
                }
                obstacle = try await searchStore(for: erasure, in: image, &round)
            } else {
                continue
            }
            settled = nil
            round.work.obstacle = obstacle
            let isNews = obstacle != erasure.progress.account(of: host.broker.id).obstacle
            let isReported =
                isNews || round.work.isSwept || !round.work.visits.isEmpty ? try await report(&round, id) : true
            let cause = isReported ? obstacle : "no controller answers"
            if round.pause(isHeldUp: cause != nil, at: runtime.now), let cause {
                try await host.warn("erasure \(id) is held up: \(cause)", limitedBy: "erasure \(id)")
            }
            rounds[id] = round
        }
    }

    /// - Returns: The first obstacle; nil if the debt is paid.
    private func pay(
        _ debt: ErasureDebt, of order: ErasureOrder, in round: inout ErasureRound,
        with passes: [TopicID: any ErasurePass]
    ) async throws -> String? {
        var obstacles: [Place: String] = [:]
        let places = round.openPlaces(of: debt)
        for place in places {
            guard let pass = passes[place.partition.topic] else { continue }
            if place.kind == .replicas {
                obstacles[place] = try await visitReplica(place, pass, in: &round)
            } else if obstacles[Place(.replicas, place.partition)] == nil {
                obstacles[place] = try await visitTier(place, pass, in: &round)
            }
            if round.isReportDue(at: runtime.now), try await !report(&round, order.id) {
                return "no controller answers"
            }
        }
        let first = places.lazy.compactMap { obstacles[$0] }.first
        guard round.isSweepDue(for: debt, heldUpAt: obstacles.keys) else { return first }
        return try await sweep(for: order, in: &round, with: passes) ?? first
    }

    private func visitReplica(
        _ place: Place, _ pass: any ErasurePass, in round: inout ErasureRound
    ) async throws -> String? {
        let reason = try await pass.reasonToWait(for: place.partition)
        // A replica that must wait is erased all the same, once now and once when it has caught up.
        if let reason, round.passed.contains(place) { return reason }
        var outcome = try await pass.eraseReplica(of: place.partition)
        if outcome.obstacle == nil, let reason {
            round.passed.insert(place)
            outcome.obstacle = reason
        }
        return note(outcome, at: place, in: &round)
    }

    private func visitTier(
        _ place: Place, _ pass: any ErasurePass, in round: inout ErasureRound
    ) async throws -> String? {
        let id = place.partition
        var outcome = ErasureAttempt()
        if round.passed.contains(place) {
            outcome.scannedCount = round.unfinished[place]?.scannedCount ?? 0
            outcome.unreadCount = round.unfinished[place]?.unreadCount ?? 0
        } else {
            outcome = try await pass.eraseTier(of: id)
        }
        if outcome.obstacle == nil {
            round.passed.insert(place)
            outcome.obstacle = try await pass.awaitReplacedPieces(of: id)
        }
        return note(outcome, at: place, in: &round)
    }

    private func sweep(
        for order: ErasureOrder, in round: inout ErasureRound, with passes: [TopicID: any ErasurePass]
    ) async throws -> String? {
        precondition(!round.work.isSwept, "erasure \(order.id) sweeps twice in round \(round.work.round)")
        var obstacle = try await host.renewJournals()
        for scope in order.scopes {
            let place = Place(.strays, PartitionID(topic: scope.id, index: PartitionIndex(0)))
            guard let pass = passes[scope.id], !round.passed.contains(place) else { continue }
            guard let outcome = try await pass.eraseStrays() else { continue }
            if let problem = note(outcome, at: place, in: &round) {
                obstacle = obstacle ?? problem
            } else {
                round.passed.insert(place)
            }
        }
        if let topics = try await host.topicsWithSchemasThatNameSubjects(of: order) {
            round.work.gaps = topics.map { ErasureGap(inSchemaOf: $0, order) }
        } else {
            obstacle = obstacle ?? "the schemas cannot be read"
        }
        round.work.isSwept = obstacle == nil
        return obstacle
    }

    /// - Returns: The obstacle; nil if the controller has the result.
    private func searchStore(for erasure: Erasure, in image: MetadataImage, _ round: inout ErasureRound) async throws
        -> String?
    {
        // A pass that still runs would leave new old versions behind the search.
        let debtCount = erasure.debts(in: image).count
        precondition(debtCount == 0, "erasure \(erasure.order.id) searches the store while \(debtCount) brokers erase")
        guard let store = try await host.objectStore() else { return "it has no object store" }
        var search = StoreSearch(store, on: host, runtime)
        let obstacle = try await search.run(for: erasure, in: image)
        round.deletedVersionCount += search.deletedCount
        if let obstacle {
            // An order for topics that do not use the store does not depend on it, and says that it has not looked.
            let isTiered = erasure.order.scopes.contains { image.tier(of: $0.id) != nil }
            // An operator may have removed the setting from the order's topic just because the store fails.
            let mayBeRelayed = try await host.hasSeenRelay()
            guard !isTiered, !mayBeRelayed, round.isHeldUpForLong(at: runtime.now) else {
                return obstacle
            }
            search.giveUp(on: erasure.order, because: obstacle)
        }
        let fact = ReportErasure.Fact.searchedStore(deletedVersionCount: round.deletedVersionCount, gaps: search.gaps)
        return try await host.report(fact, about: erasure.order.id) ? nil : "no controller answers"
    }

    private func note(_ attempt: ErasureAttempt, at place: Place, in round: inout ErasureRound) -> String? {
        countErased(attempt.erasedCount)
        return round.note(attempt, at: place)
    }

    private func report(_ round: inout ErasureRound, _ id: String) async throws -> Bool {
        guard try await host.report(.worked(round.work), about: id) else { return false }
        round.reported(at: runtime.now)
        return true
    }
}

extension ErasureGap {
    fileprivate init(inSchemaOf topic: String, _ order: ErasureOrder) {
        self.init(
            .notLookedAt, "schema:\(topic)", "a schema of \(topic), in which a field is named after a subject",
            remedy: "Register a schema without that field, and permanently delete the versions that have it once no "
                + "record needs them. Then run: myelin erase repeat \(order.id)")
    }
}
