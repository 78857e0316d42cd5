// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Metadata
internal import Primitives
package import StorageEngine

extension BrokerShard {
    static let openingPauseMin: Int64 = 100
    /// How often the data folder is asked whether space is back.
    static let spaceCheckMilliseconds: Int64 = 500
    /// Bytes that a crash would make recovery scan, above which a checkpoint is written.
    static let checkpointByteCount: Int64 = 128 << 20

    /// Starts what happens by the clock: retention, checkpoints, forgetting of producers.
    private func startMaintenance() {
        schedule(afterMilliseconds: limits.retentionCheckMilliseconds) { [self] in
            maintainSoon(partitions.keys)
            for (_, coordinatorDriver) in groups.sorted(by: { $0.key < $1.key }) {
                coordinatorDriver.forgetDeletedTopics()
            }
            openLeftOut()
            startMaintenance()
        }
    }

    /// Lets go what partitions need not keep any more: after a trim, with other settings, on a full disk.
    func maintainSoon(_ ids: some Sequence<PartitionID>) { maintainNext(ids.sorted()[...]) }

    /// One partition a turn of the loop, so that ten thousand of them do not hold up the shard.
    private func maintainNext(_ rest: ArraySlice<PartitionID>) {
        guard let id = rest.first else { return }
        schedule(afterMilliseconds: 0) { [self] in
            if let partition = partitions[id] { maintain(partition) }
            maintainNext(rest.dropFirst())
        }
    }

    private func maintain(_ partition: Partition) {
        let wall = wallClock
        // First: on a full disk nothing else may succeed before.
        purge(partition)
        do throws(LogFault) {
            try partition.withLog { log throws(LogFault) in
                log.expireProducers(at: wall)
                let decision = log.retention(at: wall, below: partition.highWatermark)
                if !decision.isEmpty {
                    try log.remove(decision, at: wall, on: disk)
                    metrics.removed(decision)
                }
            }
        } catch { noteFault(error) }
        purge(partition)
        checkpointIfDue(partition)
    }

    /// Removes the files that are out of service when `file.delete.delay.ms` is over; on a full disk at once.
    func purge(_ partition: Partition) {
        let wall = wallClock
        partition.withLog {
            $0.purgeRemoved(at: directory == .full ? Timestamp(.max) : wall, on: disk, nextTicket: { nextTicket() })
        }
        guard let next = partition.log.nextPurge, !partition.isPurgeDue else { return }
        partition.isPurgeDue = true
        schedule(afterMilliseconds: max(1, next.rawValue - wall.rawValue)) { [self, weak partition] in
            guard let partition else { return }
            partition.isPurgeDue = false
            if partitions[partition.id] === partition { purge(partition) }
        }
    }

    /// Bytes of files that are out of service and wait for `purge`: on a full disk they go first.
    package var removedByteCount: Int64 { partitions.values.reduce(0) { $0 + $1.log.removedByteCount(on: disk) } }

    /// Bounds what recovery would have to scan.
    func checkpointIfDue(_ partition: Partition) {
        guard partition.log.byteCountBeyondCheckpoint > Self.checkpointByteCount else { return }
        do throws(LogFault) {
            // What is captured under load is written by a later call; that it is still due brings us here again.
            try partition.writeCheckpoint(on: disk)
        } catch { noteFault(error) }
    }

    // MARK: Faults

    /// Takes note of a fault that a log met; a full disk or a log out of service concerns every shard.
    func noteFault(_ fault: LogFault) {
        if case .disk(let fault) = fault, !fault.isOutOfSpace {
            return logger.error(
                "\(fault.operation) of \(fault.target) failed with error \(fault.errno)", limitedBy: "disk fault")
        }
        ask(Self.controllerShard, { shard, reply in reply(shard.noteDirectoryFault(fault)) }, then: { (_: Void) in })
    }

    /// The shard that looks after the data folder tells the others when its health changed.
    private func noteDirectoryFault(_ fault: LogFault) {
        guard var directory = logDirectory else { return }
        let before = directory.health
        do throws(DiskFault) {
            try directory.note(fault, on: disk)
        } catch {
            logger.error("the reserve of space cannot be given up: error \(error.errno)", limitedBy: "reserve")
        }
        logDirectory = directory
        guard directory.health != before else { return }
        broadcastHealth()
        switch directory.health {
        case .healthy: break
        case .full(let fault):
            logger.error("the disk is full (\(fault.target)): appends are refused until space is freed")
            checkSpaceLater()
        case .failed(let fault):
            logger.critical(
                "\(fault.operation) of \(fault.target) failed with error \(fault.errno): nothing is written until a restart"
            )
        }
    }

    private func broadcastHealth() {
        guard let directory = logDirectory else { return }
        let health = DirectoryHealth(directory.health)
        askAll({ shard, reply in
            shard.directory = health
            if health == .healthy { shard.openLeftOut() }
            if health == .full { shard.maintainSoon(shard.partitions.keys) }
            reply(())
        }) { (_: [Void]) in }
    }

    private func checkSpaceLater() {
        schedule(afterMilliseconds: Self.spaceCheckMilliseconds) { [self] in checkSpace() }
    }

    private func checkSpace() {
        guard var directory = logDirectory, DirectoryHealth(directory.health) == .full else { return }
        do throws(DiskFault) {
            _ = try directory.checkSpace(on: disk)
        } catch {
            logger.error("free space cannot be measured: error \(error.errno)", limitedBy: "free space")
        }
        logDirectory = directory
        guard DirectoryHealth(directory.health) != .healthy else {
            logger.notice("space is back: appends are taken again")
            return broadcastHealth()
        }
        checkSpaceLater()
    }

    // MARK: Opening

    /// Looks at the data folder, and removes what deleted partitions left.
    package func openDirectory() throws(StartFailure) {
        do throws(DiskFault) {
            let directory = try LogDirectory(on: disk)
            let contents = try directory.scan(on: disk)
            logDirectory = directory
            if directory.health != .healthy {
                broadcastHealth()
                checkSpaceLater()
            }
            for folder in contents.leftovers { removeFolder(folder) }
            for (folder, fault) in contents.faults { logger.error("\(folder) cannot be read: \(fault)") }
        } catch {
            throw StartFailure.folderUnusable(path: node.dataDirectory, error)
        }
    }

    /// Puts aside folders of partitions that the metadata does not assign to this broker.
    ///
    /// Only once the metadata holds this broker's registration: what a controller that lags behind says may be older than
    /// the folder.
    package func putStraysAside() throws(DiskFault) {
        guard let directory = logDirectory else { return }
        let contents = try directory.scan(on: disk)
        noteStrays(contents.strays[...])
        for found in contents.partitions where found.topicName != TopicName.clusterMetadata {
            guard !isAssigned(found.partition) else { continue }
            // A flipped bit in the file that names the topic must not take its records away.
            let topic = LogDirectory.topic(in: found.folder, on: disk) ?? found.partition.topic
            guard !isAssigned(PartitionID(topic: topic, index: found.partition.index)) else { continue }
            do throws(DiskFault) { try putAside(found.folder, of: topic) } catch { noteFault(.disk(error)) }
        }
    }

    private func isAssigned(_ id: PartitionID) -> Bool { image.partition(id)?.replicas.contains(node.id) == true }

    /// Never deletes: a folder that no metadata speaks of may be all that is left of a topic.
    private func putAside(_ folder: String, of topic: TopicID) throws(DiskFault) {
        // Topics of one name may follow one another.
        let target = LogDirectory.setAside(folder, of: topic, as: LogDirectory.straySuffix)
        guard !disk.exists(target) else { return }
        try disk.rename(folder, to: target)
        logger.warning("\(folder) belongs to no replica of this broker; it was renamed to \(target)")
        noteStrays([target])
    }

    /// Finds out how much lies in folders that were put aside, one a turn of the loop.
    private func noteStrays(_ folders: ArraySlice<String>) {
        guard let folder = folders.first else { return }
        schedule(afterMilliseconds: 0) { [self] in
            logDirectory?.noteStray(folder, on: disk)
            noteStrays(folders.dropFirst())
        }
    }

    /// Folders that belong to no partition any more and that nobody has removed, and the bytes in them. Known to the controller's
    /// shard.
    package var strays: [String: Int64] { (logDirectory?.strays ?? [:]).filter { disk.exists($0.key) } }

    /// Makes room for a new topic where the folder of a deleted one of its name was left: it could not be opened when the topic was
    /// deleted, so nobody removed it.
    func putAsideLeftover(of former: TopicID, in folder: String) {
        guard isRegistered, image.topic(former) == nil else { return }
        ask(
            Self.controllerShard,
            { shard, reply in
                // The question travels the way that the deletion has gone: whoever had the folder open has removed it by the answer.
                shard.askAll({ $1(()) }) { (_: [Void]) in reply(shard.putAsideLeftoverNow(of: former, in: folder)) }
            }, then: { (_: Void) in })
    }

    private func putAsideLeftoverNow(of former: TopicID, in folder: String) {
        guard LogDirectory.topic(in: folder, on: disk) == former else { return }
        do throws(DiskFault) { try putAside(folder, of: former) } catch { noteFault(.disk(error)) }
    }

    /// Has every shard open its partitions and keep them from then on. Runs on the controller's shard.
    ///
    /// The question travels the way that the image has gone, and arrives behind it.
    package func openPartitions(then done: @escaping () -> Void) {
        askAll({ shard, reply in
            shard.openAssignedPartitions()
            // What the process before this one took out of service; a disk that is full needs more.
            for partition in shard.partitions.values { shard.purge(partition) }
            if shard.directory == .full { shard.maintainSoon(shard.partitions.keys) }
            shard.startMaintenance()
            reply(())
        }) { (_: [Void]) in done() }
    }

    /// Tries again after a pause that doubles while something is left out.
    func openLeftOutSoon() {
        guard !isOpeningSoon else { return }
        isOpeningSoon = true
        schedule(afterMilliseconds: openingPause) { [self] in
            isOpeningSoon = false
            openingPause = min(openingPause * 2, limits.retentionCheckMilliseconds)
            openLeftOut()
            if metrics.unopened.isEmpty { openingPause = Self.openingPauseMin }
        }
    }

    /// Tries again what could not be opened: the disk was full, or there were no descriptors left.
    private func openLeftOut() {
        for (id, _) in metrics.unopened.sorted(by: { $0.key < $1.key }) {
            guard let topic = image.topic(id.topic), let partition = image.partition(id),
                partition.replicas.contains(node.id)
            else {
                metrics.unopened[id] = nil
                continue
            }
            let settings = PartitionSettings(configs, topic: topic.name)
            // Others may have written to it meanwhile.
            if let opened = open(id, topic: topic.name, settings, hasPast: true) {
                assign(partition, to: opened)
            }
        }
    }

    /// Opens the partitions that belong to this shard.
    private func openAssignedPartitions() {
        let start = now
        defer { metrics.recoveryNanoseconds = now.nanoseconds - start.nanoseconds }
        // A node that is its own cluster has heard of no change, only what there is.
        clientSubscriptions = image.clientMetrics()
        quotasChanged()
        securityChanged()
        for topic in image.topicsByName() {
            let settings = PartitionSettings(configs, topic: topic.name)
            for (position, partition) in topic.partitions.enumerated() {
                let id = PartitionID(topic: topic.id, index: PartitionIndex(Int32(position)))
                guard shard(of: id) == index, partition.replicas.contains(node.id), partitions[id] == nil else {
                    continue
                }
                if let opened = open(id, topic: topic.name, settings, hasPast: true) { assign(partition, to: opened) }
            }
        }
    }

    // MARK: Closing

    /// Makes everything durable and closes every log; afterwards the shard is of no use.
    ///
    /// - Returns: whether all of it worked.
    package func close() -> Bool {
        // A log that a failed synchronize put out of service closes without a word.
        var isClean = directory != .failed
        for (_, partition) in partitions.sorted(by: { $0.key < $1.key }) {
            partition.failPending(.shuttingDown)
            partition.wakeWatchers()
            if case .failed = partition.log.state { isClean = false }
            do throws(LogFault) {
                try partition.close(on: disk)
            } catch {
                isClean = false
                logger.error("\(partition.folder) was not closed cleanly: \(error)")
            }
        }
        partitions = [:]
        do throws(MetadataFault) {
            try controller?.close(at: wallClock)
        } catch {
            logger.error("the metadata log was not closed cleanly: \(error)")
        }
        replicator.close()
        peerCalls = nil
        schemaAdmission = nil
        (controllerPort as? ControllerClient)?.close()
        controller = nil
        controllerPort = nil
        return isClean
    }

    /// Writes down that the broker stopped in order, for its next registration.
    package func leaveProofOfCleanShutdown() {
        guard let epoch = membership?.epoch else { return }
        membership = nil
        do throws(DiskFault) {
            try CleanShutdown.leave(epoch, on: disk)
        } catch {
            logger.error("the stop cannot be noted as clean: \(error.operation) failed with error \(error.errno)")
        }
    }
}

extension Partition {
    /// Bounds what recovery would have to scan, and the time until committed records can be read again.
    fileprivate func writeCheckpoint(on disk: any Disk) throws(LogFault) {
        let committed = highWatermark
        try withLog { log throws(LogFault) in
            log.committedOffset = committed
            _ = try log.writeCheckpoint(on: disk)
        }
    }

    /// Makes everything durable; the log serves nothing any more.
    fileprivate func close(on disk: any Disk) throws(LogFault) {
        let (committed, isWhole) = (highWatermark, !mustAskPeers)
        try withLog { log throws(LogFault) in
            log.committedOffset = committed
            try log.close(on: disk, isWhole: isWhole)
        }
    }
}
