// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import RowStore
internal import SubscriptionsModel
internal import Synchronization
internal import Tenancy

/// Runs a `SubscriptionSender` for each subscription that may send, while this portal has the lease.
///
/// - SeeAlso: docs/contributing/decisions/0099-subscriptions.md
struct SubscriptionSupervisor: SubjectService {
    private struct Entry {
        var topicRowID: String
        var permit: SubscriptionPermit?
        /// The last sender. Its successor waits for it, so that two never overlap.
        var task: Task<Void, Never>?
        var isRunning = false

        mutating func cancel() {
            task?.cancel()
            isRunning = false
        }
    }

    static let job = Job("subscriptions", seconds: 1) { worker, _ in
        let holder = Secret.random(count: 16)
        return { _ in
            var supervisor = SubscriptionSupervisor(
                context: worker.service.context, holder: holder, term: LeaseTerm(clock: worker.clock))
            try await supervisor.run()
            return .zero
        }
    }
    .woken(by: [.any(Subscription.self)])
    .continuous()

    private static let renewalMilliseconds = SubscriptionLease.milliseconds / 3
    /// The rows that have the id of their subscription.
    private static let ownKinds = [Subscription.kind, SubscriptionStatus.kind, Sink.kind, ClientApplication.kind]
    /// The rows whose ids begin with that of a topic.
    private static let topicKinds = [OwnedTopic.kind, TopicAccess.kind]

    let context: ServiceContext
    private let holder: String
    private let term: LeaseTerm
    private let turns = RequestTurns()
    private var follower = RowFollower(of: ownKinds + topicKinds)
    private var entries: [String: Entry] = [:]
    /// An uptime.
    private var nextClaim = Duration.zero

    private init(context: ServiceContext, holder: String, term: LeaseTerm) {
        self.context = context
        self.holder = holder
        self.term = term
    }

    /// Returns when no subscription is left. In a standby, reading the rows throws.
    private mutating func run() async throws {
        do {
            repeat {
                let changeCount = store.table.changeCount
                try await followRows()
                let hasWork = entries.values.contains { $0.permit != nil }
                if hasWork { try await claimIfDue() } else { await stop() }
                startSenders()
                let wait = hasWork ? nextClaim - clock.uptime : .milliseconds(SubscriptionLease.milliseconds)
                await store.table.awaitChange(
                    after: changeCount, withinMilliseconds: Int64(max(wait, .zero) / .milliseconds(1)) + 1)
                try Task.checkCancellation()
            } while !entries.isEmpty && !clock.isInDoubt()
        } catch {
            await stop()
            throw error
        }
        await stop()
    }

    /// Ends the senders whose permits have changed.
    private mutating func followRows() async throws {
        let (next, found) = try await store.read { [follower, entries] rows in
            let news = try follower.news(in: rows)
            var ids: Set<String>
            if let changed = news.ids {
                let topics = Set(
                    Self.topicKinds.flatMap { changed[$0] ?? [] }.map {
                        $0.split(separator: "/").prefix(2).joined(separator: "/")
                    })
                ids = Set(Self.ownKinds.flatMap { changed[$0] ?? [] })
                if !topics.isEmpty { ids.formUnion(entries.filter { topics.contains($0.value.topicRowID) }.keys) }
            } else {
                ids = Set(try rows.page(Subscription.self, atMost: .max).map(\.id)).union(entries.keys)
            }
            let found = try ids.map { id in
                (id, try rows.find(Subscription.self, id), try rows.subscriptions.permit(id, at: rows.now))
            }
            return (news.follower, found)
        }
        follower = next
        for (id, subscription, permit) in found {
            if entries[id]?.permit != permit { entries[id]?.cancel() }
            guard let subscription else {
                entries[id] = nil
                continue
            }
            var entry = entries[id] ?? Entry(topicRowID: subscription.topicRowID)
            entry.topicRowID = subscription.topicRowID
            entry.permit = permit
            entries[id] = entry
        }
    }

    private mutating func claimIfDue() async throws {
        let start = clock.uptime
        guard start >= nextClaim else { return }
        // After a stall, another portal may have moved on from the senders' positions.
        if !term.isHeld { cancelSenders() }
        let patience = term.isHeld ? term.remaining : clock.duration(of: .call)
        do {
            // The senders have to end with the lease, however long the rows take to answer.
            let isHeld = try await firstToEnd { [store, holder] in
                try await store.changeIfNeeded { try $0.subscriptions.claimLease(for: holder) }
            } _: { [clock] in
                try await clock.sleep(for: patience)
                return false
            }
            term.end = isHeld ? start + .milliseconds(SubscriptionLease.milliseconds) : .zero
            nextClaim = start + (isHeld ? .milliseconds(Self.renewalMilliseconds) : .seconds(1))
        } catch {
            // The rows are often writable again before the lease ends, as after the restart of a broker.
            guard term.remaining > .seconds(1) else { throw error }
            nextClaim = clock.uptime + .seconds(1)
        }
    }

    private mutating func startSenders() {
        for (id, entry) in entries {
            guard term.isHeld, let permit = entry.permit else {
                if entry.isRunning { entries[id]?.cancel() }
                continue
            }
            // An environment that was removed from the settings has no cluster to read.
            guard !entry.isRunning, let cluster = try? environment(permit.subscription.environment) else { continue }
            let sending = Sending(context: context, cluster: cluster, permit: permit, term: term, turns: turns)
            entries[id]?.isRunning = true
            entries[id]?.task = Task { [previous = entry.task] in
                await previous?.value
                await SubscriptionSender.run(sending)
            }
        }
    }

    private mutating func cancelSenders() { for id in entries.keys { entries[id]?.cancel() } }

    /// Ends all senders, and lets another portal take over at once.
    private mutating func stop() async {
        let wasHeld = term.isHeld
        term.end = .zero
        nextClaim = .zero
        cancelSenders()
        guard wasHeld else { return }
        // A portal that shuts down has cancelled this task. A lease that it cannot end runs out.
        await Task { [store, holder, home = environments[0], tasks = entries.values.compactMap(\.task)] in
            _ = try? await home.within(.pagePart) {
                for task in tasks { await task.value }
                try await store.change { try $0.subscriptions.releaseLease(of: holder) }
            }
        }.value
    }
}

/// For how long this portal may send. It goes by the uptime from before the lease was stored, so it ends first.
final class LeaseTerm: Sendable {
    private let clock: PortalClock
    private let storedEnd = Mutex(Duration.zero)

    init(clock: PortalClock) { self.clock = clock }

    fileprivate var end: Duration {
        get { storedEnd.withLock { $0 } }
        set { storedEnd.withLock { $0 = newValue } }
    }

    fileprivate var remaining: Duration { end - clock.uptime }
    var isHeld: Bool { remaining > .zero }
}
