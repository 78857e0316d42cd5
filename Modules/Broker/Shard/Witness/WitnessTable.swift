// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Primitives
internal import StorageEngine
internal import Synchronization

/// A broker's witness in memory, and what its file still lacks. All shards share the table, but not on the data path.
final class WitnessTable: Sendable {
    private struct State {
        var witness = Witness()
        var isLoaded = false
        var isDamaged = false
        var changedEnds: [PartitionID: CommittedEnd] = [:]
        var hasChanged = false
    }

    private let state = Mutex(State())

    /// Reads the file, unless another shard has done so. A file that is absent or damaged claims nothing.
    func load(from disk: any Disk) throws(DiskFault) {
        guard !state.withLock({ $0.isLoaded }) else { return }
        let found = try Self.read(on: disk)
        state.withLock { state in
            guard !state.isLoaded else { return }
            (state.witness, state.isDamaged, state.isLoaded) = (found ?? Witness(), found == nil, true)
        }
    }

    /// Nil if the file is damaged.
    private static func read(on disk: any Disk) throws(DiskFault) -> Witness? {
        guard disk.exists(Witness.file) else { return Witness() }
        let file = try disk.open(Witness.file, .read)
        defer { disk.close(file) }
        let bytes: SharedBytes
        do throws(DiskFault) { bytes = try disk.read(file, at: 0, count: Int(try disk.size(of: file))) } catch {
            guard error.isUnreadable else { throw error }
            return nil
        }
        return try? Witness(decoding: bytes)
    }

    var witness: Witness { state.withLock { $0.witness } }
    var wasDamaged: Bool { state.withLock { $0.isDamaged } }
    var hasChanged: Bool { state.withLock { $0.hasChanged } }

    subscript(id: PartitionID) -> CommittedEnd {
        get { state.withLock { $0.witness.ends[id] ?? .nothing } }
        set {
            state.withLock { state in
                guard newValue != state.witness.ends[id] ?? .nothing else { return }
                state.witness.ends[id] = newValue == .nothing ? nil : newValue
                state.changedEnds[id] = newValue
                state.hasChanged = true
            }
        }
    }

    /// Changes what the witness says of the broker as a whole.
    ///
    /// - Parameter change: Must leave `ends` alone.
    func update(_ change: (inout Witness) -> Void) {
        state.withLock { state in
            let (runs, seen) = (state.witness.runs, state.witness.seen)
            change(&state.witness)
            if state.witness.runs != runs || state.witness.seen != seen { state.hasChanged = true }
        }
    }

    /// Returns what to write, which then counts as written: everything, or only the ends that have changed.
    func take(isWhole: Bool) -> Witness {
        state.withLock { state in
            if !state.changedEnds.isEmpty { state.witness.runs.revision.addClamping(1) }
            var taken = state.witness
            if !isWhole { taken.ends = state.changedEnds }
            (state.changedEnds, state.hasChanged) = ([:], false)
            return taken
        }
    }
}
