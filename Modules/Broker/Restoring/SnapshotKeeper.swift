// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
package import Primitives
internal import Settings
import Synchronization
internal import WireProtocol

/// Takes the cluster's snapshots, on the broker that also keeps the store's lease.
///
/// One is due after `myelin.snapshot.interval.ms`, and within seconds after a change that records or access depend on.
/// - SeeAlso: docs/contributing/decisions/0043-cluster-restore.md
package final class SnapshotKeeper: Sendable {
    /// How this broker's snapshots fare.
    package struct Status: Sendable {
        /// Of the oldest part of the last snapshot; before the first, when this broker became the keeper.
        package var time: Timestamp
        package var hasSnapshot = false
        /// Why none can be taken, or the last attempt has failed in whole or in part.
        package var fault: String?
        /// The parts that have secrets, and are left out for lack of a key.
        package var leftOut: [String] = []
    }

    /// What the doctor has to say of a broker that takes no snapshots.
    package enum Concern: Equatable, Sendable {
        /// It would take them, but the cluster has not used its store yet.
        case notBegun
        /// It would not use the key of the newest snapshot if it took over. The text is a clause.
        case otherKey(String)
    }

    /// What makes a snapshot due at once when it changes. It is cheap to compare.
    private struct Meaning: Equatable {
        let security: SecurityImage
        let counts: [Int]
        let erasures: [String]
        /// Of the topics with schemas and keys.
        let registryEnds: [Offset?]
    }

    private typealias Attempt = Task<Result<SnapshotWriter.Outcome, any Error>, Never>

    private struct State {
        var supervisor: Task<Void, Never>?
        var running: Attempt?
        /// All callers that come while one snapshot is being taken share the next.
        var next: Attempt?
        /// nil unless this broker has to take snapshots.
        var status: Status?
        var last: SnapshotWriter.Outcome?
        var concern: Concern?
        /// nil until this process has looked at the newest snapshot.
        var forgotten: ForgottenErasures?
        var expected: StoreExpectation?
    }

    private static let turnMilliseconds: Int64 = 5_000
    /// How often the other brokers compare their keys with that of the newest snapshot.
    private static let keyCheckMilliseconds: Int64 = 60_000
    /// Snapshots that changes bring on take at most one part in this many of the time.
    private static let restFactor: Int64 = 20

    private let state = Mutex(State())
    let copies = SavedCopies()

    package init() {}

    package var status: Status? { state.withLock { $0.status } }
    package var concern: Concern? { state.withLock { $0.concern } }

    package func start(on host: RestoreHost) {
        let task = host.runtime.spawn { _ = try? await self.supervise(on: host) }
        state.withLock { $0.supervisor = task }
    }

    package func stop() async {
        let (supervisor, attempts) = state.withLock {
            ($0.supervisor.take(), [$0.running, $0.next].compactMap(\.self))
        }
        supervisor?.cancel()
        for attempt in attempts { attempt.cancel() }
        await supervisor?.value
        await copies.stop()
        for attempt in attempts { _ = await attempt.value }
    }

    private func supervise(on host: RestoreHost) async throws {
        guard await host.store.storeRole() != .unshared else { return }
        var taken: (meaning: Meaning?, at: Instant, restsUntil: Instant)?
        var keyCheckAt = host.runtime.now
        while true {
            let metadata = await host.cluster.metadata()
            let (image, role) = (metadata.image, await host.store.storeRole())
            let interval = Int64(metadata.configs.settings[.snapshotIntervalMilliseconds])
            // A store that the cluster has never used gets no request.
            let hasBegun = image.hasTiers || image.storeOwnership != nil
            let isChosen = image.storeKeeper == host.cluster.broker.id && host.cluster.broker.isRegistered(in: image)
            let isKeeper = isChosen && hasBegun && !image.isRestoring
            let obstacle = role == .reader ? "the cluster may only read its store" : Self.obstacle(for: role)
            let now = host.runtime.wallClock
            state.withLock { state in
                state.status = isKeeper ? state.status ?? Status(time: now) : nil
                if let obstacle { state.status?.fault = obstacle }
                if isChosen || !hasBegun || state.concern == .notBegun {
                    state.concern = isChosen && !hasBegun ? .notBegun : nil
                }
            }
            if !isChosen, role == .owner, obstacle == nil, keyCheckAt <= host.runtime.now {
                await compareKeys(on: host)
                keyCheckAt = host.runtime.now.advanced(byMilliseconds: Self.keyCheckMilliseconds)
            }
            // A fault of the store is reported by the next snapshot, which has to look first too.
            if isKeeper { _ = try? await placeForgottenErasures(in: metadata, on: host) }
            if isKeeper, role == .owner, obstacle == nil {
                let (meaning, start) = (await Self.meaning(of: image, on: host), host.runtime.now)
                let isDue = taken.map {
                    $0.at.advanced(byMilliseconds: interval) <= start || $0.meaning != meaning && $0.restsUntil <= start
                }
                if isDue ?? true {
                    try Task.checkCancellation()
                    let isWhole = (try? await take(on: host).faults.isEmpty) ?? false
                    let rest = Self.restFactor * host.runtime.now.milliseconds(since: start)
                    taken = (isWhole ? meaning : nil, start, start.advanced(byMilliseconds: rest))
                }
            }
            try await host.runtime.sleep(milliseconds: min(interval, Self.turnMilliseconds))
        }
    }

    /// - Returns: What is left.
    func placeForgottenErasures(in metadata: LocalMetadata, on host: RestoreHost) async throws -> ForgottenErasures {
        state.withLock { if $0.forgotten == nil { $0.expected = StoreExpectation(of: metadata) } }
        var forgotten = try await forgottenErasures(on: host)
        guard !forgotten.orders.isEmpty else { return forgotten }
        await forgotten.place(on: host)
        state.withLock { [forgotten] in $0.forgotten = forgotten }
        return forgotten
    }

    private func forgottenErasures(on host: RestoreHost) async throws -> ForgottenErasures {
        if let known = state.withLock({ $0.forgotten }) { return known }
        let found = try await ForgottenErasures(on: host, expecting: state.withLock { $0.expected })
        return state.withLock {
            $0.forgotten = $0.forgotten ?? found
            return $0.forgotten ?? found
        }
    }

    /// A fault of the store or of a snapshot is the keeper's to report, and leaves the last result as it is.
    package func compareKeys(on host: RestoreHost) async {
        let own: [UInt8]
        do { own = try host.key()?.id ?? [] } catch {
            let concern = Concern.otherKey(error.message)
            return state.withLock { $0.concern = concern }
        }
        guard let folder = try? await SnapshotFolder(of: host.lifeName(), on: host),
            let name = try? await folder.listing().indexes.first, let index = try? await folder.index(name)
        else { return }
        let reason = own.isEmpty ? "it has no myelin.snapshot.key.file" : "its myelin.snapshot.key.file differs"
        state.withLock { $0.concern = index.keyID == own ? nil : .otherKey(reason) }
    }

    private static func meaning(of image: MetadataImage, on host: RestoreHost) async -> Meaning {
        let topics = [InternalTopic.schemas, .encryptionKeys].filter { image.topic(named: $0.name) != nil }
        let ends = topics.isEmpty ? [] : await host.cluster.ends(of: topics.map(\.firstPartition))
        return Meaning(
            security: image.security,
            counts: [
                image.topicCount, image.partitionCount, image.tiers().count, image.retiredTiers().count,
                image.restore == nil ? 0 : 1, image.copies().count, image.formerCopies().count,
            ], erasures: image.openErasures().map(\.order.id), registryEnds: ends.map { try? $0.get().highWatermark })
    }

    /// Why the cluster never takes snapshots as it is set up.
    private static func obstacle(for role: StoreRole) -> String? {
        role == .unshared ? "it has no object store outside its data folder" : nil
    }

    /// Returns a snapshot that has begun after this call.
    private func take(on host: RestoreHost) async throws -> SnapshotWriter.Outcome {
        let attempt = state.withLock { state in
            let running = state.running
            let next =
                state.next
                ?? host.runtime.spawn {
                    _ = await running?.value
                    self.state.withLock { $0.running = $0.next.take() }
                    return await self.attempt(on: host)
                }
            state.next = next
            return next
        }
        return try await attempt.value.get()
    }

    private func attempt(on host: RestoreHost) async -> Result<SnapshotWriter.Outcome, any Error> {
        let result: Result<SnapshotWriter.Outcome, any Error>
        var fault: String?
        do {
            _ = try await forgottenErasures(on: host)
            let outcome = try await SnapshotWriter.write(on: host)
            (result, fault) = (.success(outcome), outcome.faults.first.map { "\($0.kind.rawValue): \($0.reason)" })
        } catch {
            (result, fault) = (.failure(error), (error as? RPCError)?.message ?? "\(error)")
        }
        let now = host.runtime.wallClock
        let isNew = state.withLock { [fault] state in
            var status = state.status ?? Status(time: now)
            defer { state.status = status }
            if case .success(let outcome) = result {
                (state.last, status.time) = (outcome, outcome.index.time ?? status.time)
                status.hasSnapshot = true
                status.leftOut = outcome.index.parts.filter(\.isLeftOut).map(\.kind.rawValue)
            }
            return exchange(&status.fault, with: fault) != fault
        }
        if let fault, isNew, !Task.isCancelled {
            await host.state.warn("the cluster's snapshot is not current: \(fault)")
        }
        return result
    }

    // MARK: On demand

    package func snapshot(
        _ request: Admin.ClusterSnapshotRequest, on host: RestoreHost
    ) async throws -> Admin.ClusterSnapshotResponse {
        let image = await host.cluster.image()
        if let obstacle = Self.obstacle(for: await host.store.storeRole()) {
            return .with { $0.offBecause = obstacle }
        }
        guard !image.isRestoring else { throw RPCError.unfinishedRestore }
        guard let keeper = image.storeKeeper else { throw RPCError(.unavailable, "no broker is active") }
        guard keeper == host.cluster.broker.id else {
            guard !request.localOnly else { throw RPCError(.unavailable, "broker \(keeper) takes the snapshots now") }
            var forwarded = request
            forwarded.localOnly = true
            return try await host.state.askKeeper(keeper, forwarded)
        }
        guard !request.validateOnly else { return state.withLock { $0.last }.map(Self.response) ?? .init() }
        try await host.store.useStore()
        // The broker that asks counts on what its own metadata has.
        if request.localOnly { _ = try await host.cluster.currentImage() }
        return Self.response(try await take(on: host))
    }

    private static func response(_ outcome: SnapshotWriter.Outcome) -> Admin.ClusterSnapshotResponse {
        let count = Set(outcome.index.parts.map(\.kind) + outcome.faults.map(\.kind)).count
        let flaws = outcome.faults.map { Admin.Flaw("part:\($0.kind.rawValue)", "it is not current: \($0.reason)") }
        return .with {
            ($0.parts, $0.uploadedByteCount) = (outcome.index.messages, outcome.uploadedByteCount)
            $0.verdict = Admin.Verdict([Admin.Check("parts", compared: count, of: count, "parts", flaws: flaws)])
            $0.verdict.leftOut = outcome.index.parts.filter(\.isLeftOut).map {
                Admin.Flaw($0.kind.rawValue, "it has secrets, and myelin.snapshot.key.file is not set")
            }
        }
    }
}

extension SnapshotIndex {
    var messages: [Admin.SnapshotPart] {
        parts.filter { !$0.isLeftOut }.map { part in
            .with {
                ($0.name, $0.time, $0.entryCount) = (part.kind.rawValue, part.time, part.entryCount)
                $0.byteCount = part.chunks.reduce(0) { $0 + Int64($1.byteCount) }
                $0.isEncrypted = part.kind.isSecret && !part.chunks.isEmpty
            }
        }
    }
}

extension RPCError {
    static let unfinishedRestore = RPCError(
        .refused, "the restore of a lost cluster has not finished", remedy: "Run it again: myelin cluster restore --yes"
    )
}
