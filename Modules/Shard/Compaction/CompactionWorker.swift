// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import StorageEngine

/// Does the reading and writing of compaction for the shards: a thread in production, events in the simulator.
package protocol CompactionWorker: Sendable {
    /// Runs a pass until it has a result for the shard, and then calls `then` on that shard.
    func advance(_ job: CompactionJob, for shard: Int, then: @escaping @Sendable (BrokerShard, CompactionStep) -> Void)
    /// Closes and removes the unfinished output of a pass.
    func abandon(_ job: CompactionJob)
    /// Stops the current pass within a few steps, and returns once the worker no longer uses the data folder.
    func stop() async
}

/// A compaction pass that is handed back and forth between its partition's shard and the worker.
package final class CompactionJob: @unchecked Sendable {
    // Proof of @unchecked: `advance` hands the job to the worker and the answer hands it back. Only the side that holds
    // the job touches it.
    private(set) var pass: LogCompaction

    init(_ pass: LogCompaction) { self.pass = pass }

    /// Does a bounded piece of the pass, blocking on the disk.
    ///
    /// - Returns: Nil while there is nothing to report to the shard.
    package func step(on disk: any Disk) -> CompactionStep? {
        do throws(CompactionFault) {
            switch try pass.step(on: disk) {
            case .working: return nil
            case .cleaned(let segment): return .cleaned(segment)
            case .finished: return .finished
            }
        } catch {
            abandon(on: disk)
            return .failed(.pass(error))
        }
    }

    package func abandon(on disk: any Disk) { pass.abandon(on: disk) }
}

/// What the worker reports to the shard about a pass.
package enum CompactionStep: Sendable {
    case cleaned(CleanedSegment)
    case finished
    case failed(CompactionTrouble)
    /// The node is stopping. The pass's unfinished output has been removed.
    case stopped
}
