// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import StorageEngine

/// Makes one block durable again and again. Every broker does the same work, so the times can be compared, and a fault
/// stays visible when the broker has nothing else to write.
final class DiskProbe {
    private static let path = "disk.probe"
    private static let block = SharedBytes([UInt8](repeating: 0, count: 4_096))

    private unowned let shard: BrokerShard
    private var times = WriteTimes()
    private var failure: DiskFault?

    init(shard: BrokerShard) { self.shard = shard }

    var milliseconds: Int64 { times.milliseconds(at: shard.now) }

    var fault: Unfitness.Reason? {
        guard times.waitedMilliseconds(at: shard.now) < DiskHealth.stallMilliseconds else { return .diskFrozen }
        guard let failure else { return nil }
        if failure.isOutOfDescriptors { return .outOfDescriptors }
        return failure.isOutOfSpace ? .diskFull : .diskFailed
    }

    /// Starts a write, unless one is in flight.
    func run() {
        guard !times.isWriting else { return }
        times.began(at: shard.now)
        let ticket = shard.nextTicket()
        do throws(DiskFault) {
            // A frozen file system blocks an open that may create the file, even if the file exists.
            let file = try shard.disk.open(Self.path, shard.disk.exists(Self.path) ? .readWrite : .createOrOpen)
            defer { shard.disk.close(file) }
            try shard.disk.submitDurableWrite([Self.block], to: file, at: 0, ticket: ticket)
        } catch { return finish(error) }
        shard.awaitDisk(ticket) { [weak self] outcome in
            if case .failed(let fault) = outcome { self?.finish(fault) } else { self?.finish(nil) }
        }
    }

    private func finish(_ fault: DiskFault?) {
        times.ended(at: shard.now)
        failure = fault
    }
}
