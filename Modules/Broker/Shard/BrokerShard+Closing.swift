// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import NodeRuntime
internal import Primitives
internal import StorageEngine

extension BrokerShard {
    /// Makes everything durable and closes every log. The shard cannot be used afterwards.
    ///
    /// - Returns: Whether every log was closed cleanly.
    package func close() -> Bool {
        // A log that has failed to synchronize closes without throwing.
        var isClean = directory != .failed
        for (_, partition) in partitions.sorted(by: { $0.key < $1.key }) {
            partition.failPending(.shuttingDown)
            partition.wakeWatchers()
            if case .failed = partition.log.state { isClean = false }
            do throws(LogFault) {
                try partition.close(on: blockingDisk)
            } catch {
                isClean = false
                logger.error("\(partition.folder) was not closed cleanly: \(error)")
            }
        }
        witness.collect()
        // The controller's shard is the last to close.
        duties?.witness?.close()
        partitions = [:]
        updates.abandon()
        // A journal that stays is replayed at the next start, which does no harm.
        if isClean { try? synchronizer.close() }
        do throws(MetadataFault) {
            try duties?.controller?.close(at: wallClock)
        } catch {
            logger.error("the metadata log was not closed cleanly: \(error)")
        }
        replicator.close()
        peerCalls = nil
        forwardCalls = nil
        schemaAdmission = nil
        masking.abandon()
        (duties?.controllerPort as? ControllerClient)?.close()
        duties?.controller = nil
        duties?.controllerPort = nil
        return isClean
    }

    /// Records the clean shutdown on disk, for the broker's next registration.
    package func leaveProofOfCleanShutdown() {
        guard let epoch = duties?.membership?.epoch else { return }
        duties?.membership = nil
        do throws(DiskFault) {
            try CleanShutdown.leave(epoch, on: blockingDisk)
        } catch {
            logger.error("the clean shutdown cannot be recorded: \(error.operation) failed with error \(error.errno)")
        }
    }
}

extension Partition {
    /// Makes everything durable and closes the log.
    fileprivate func close(on disk: any Disk) throws(LogFault) {
        let (committed, isWhole) = (highWatermark, !recovery.mustAskPeers)
        try withLog { log throws(LogFault) in
            log.committedOffset = committed
            try log.close(on: disk, isWhole: isWhole)
        }
    }
}
