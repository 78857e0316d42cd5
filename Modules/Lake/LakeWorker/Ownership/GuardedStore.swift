// SPDX-License-Identifier: Apache-2.0

internal import LakeFiles
internal import ObjectStorage
internal import Primitives
internal import Synchronization
internal import Tenancy

/// The lake's store, which deletes only with a permit. An upload needs none, because it has a new name.
///
/// Each version of a current state may replace all its files, so it would fill a lake without deletions. Therefore a
/// worker without a permit may delete the state's files that it has uploaded itself. No original uses a clone's.
final class GuardedStore: ObjectStore {
    enum Permit: Equatable {
        case until(Instant)
        /// Only an operator's claim allows deletions.
        case withheld
    }

    /// How long a deletion waits for the next look at the owner record.
    private static let patience = Duration.seconds(10)
    /// Beyond it the worker forgets its uploads, as in a restart, and they stay until the claim.
    private static let ownFileCountMax = 1 << 20

    let permit = Mutex(Permit.withheld)
    /// The hashes of the names of the states' files that this process has uploaded without a permit.
    private let ownFiles = Mutex(Set<Int>())
    private let base: any ObjectStore
    private let runtime: any WorkerRuntime

    init(_ base: any ObjectStore, runtime: any WorkerRuntime) {
        self.base = base
        self.runtime = runtime
    }

    var mayDelete: Bool { permit.withLock { $0 != .withheld } }

    func allowsDeleting(_ name: String) -> Bool { mayDelete || isOwn(name) }

    func delete(_ name: String) async throws(ObjectStoreFault) {
        if !isOwn(name) { try await requirePermit() }
        try await base.delete(name)
        ownFiles.withLock { _ = $0.remove(name.hashValue) }
    }

    func delete(_ version: ObjectVersion) async throws(ObjectStoreFault) {
        try await requirePermit()
        try await base.delete(version)
    }

    func put(_ name: String, _ object: ChecksummedBytes) async throws(ObjectStoreFault) {
        if !mayDelete, StateFolder.contains(name) {
            ownFiles.withLock { files in
                if files.count == Self.ownFileCountMax { files = [] }
                files.insert(name.hashValue)
            }
        }
        try await base.put(name, object)
    }

    func get(_ name: String, _ range: Range<Int>?) async throws(ObjectStoreFault) -> SharedBytes {
        try await base.get(name, range)
    }

    /// Nil if there is no such object.
    func content(of name: String) async throws(ObjectStoreFault) -> SharedBytes? {
        do { return try await get(name, nil) } catch {
            guard error.kind == .missing else { throw error }
            return nil
        }
    }

    func list(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> [StoredObject] {
        try await base.list(prefix, after: last)
    }

    func oldVersions(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> VersionPage {
        try await base.oldVersions(prefix, after: last)
    }

    func hazards() async throws(ObjectStoreFault) -> [String] { try await base.hazards() }

    private func isOwn(_ name: String) -> Bool { ownFiles.withLock { $0.contains(name.hashValue) } }

    /// The fault is not `.refused`, which an erasure would take for a lock, and report instead of waiting.
    private func requirePermit() async throws(ObjectStoreFault) {
        let deadline = runtime.now + Self.patience
        while case .until(let end) = permit.withLock({ $0 }) {
            if runtime.now < end { return }
            guard runtime.now < deadline, await runtime.pause(for: .milliseconds(100)) else { break }
        }
        throw ObjectStoreFault(.away, "the worker deletes nothing until it knows that its cluster owns the lake")
    }
}

extension TablePause {
    static let rival = TablePause(
        cause: "rival",
        reason: "Another installation with this cluster's id has claimed the lake, or this one was rolled back. "
            + "A copy of a cluster needs a myelin.lake.url of its own. If this one is the original or replaces it, "
            + "stop the other and run 'myelin tier claim --only lake'.")

    static let unclaimed = TablePause(cause: "rival", reason: LakeHead.claimTrouble)
}
