// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Metadata
internal import NodeRuntime
internal import Primitives
package import StorageEngine

/// The broker's data folder: its health, and the folders in it that belong to no replica.
package struct DataDirectory {
    let shard: BrokerShard

    /// The interval between checks for free space while the disk is full.
    private static let spaceCheckMilliseconds: Int64 = 500

    // MARK: Faults

    /// Runs on the shard that owns the data folder, and tells the other shards if the folder's health has changed.
    ///
    /// The folder counts as full only if the logs have no preallocated space left to give back.
    func note(_ fault: LogFault) {
        guard case .disk(let cause) = fault, cause.isOutOfSpace, let directory = shard.duties?.logDirectory,
            directory.health == .healthy
        else { return updateHealth(after: fault) }
        shard.resources.preallocation.release { freed in
            if freed < directory.reserveByteCount { updateHealth(after: fault) } else { broadcastHealth() }
        }
    }

    /// Releases the reserve at once, because the node's own controller lacks the space to record a change.
    package func makeRoomForMetadata(after fault: DiskFault) {
        guard shard.duties?.logDirectory?.health == .healthy else { return }
        updateHealth(after: .disk(fault))
        shard.resources.preallocation.release()
    }

    /// Reports the failed write of a file that is not a log, if the disk is full.
    package func noteIfFull(_ error: any Error) {
        if let fault = error as? DiskFault, fault.isOutOfSpace { shard.noteFault(.disk(fault)) }
    }

    private func updateHealth(after fault: LogFault) {
        guard var directory = shard.duties?.logDirectory else { return }
        let before = directory.health
        do throws(DiskFault) {
            try directory.note(fault, on: shard.disk)
        } catch {
            shard.logger.error("the reserved space cannot be released: error \(error.errno)", limitedBy: "reserve")
        }
        shard.duties?.logDirectory = directory
        if directory.health != before { announce(directory.health) }
    }

    private func announce(_ health: LogDirectory.Health) {
        broadcastHealth()
        switch health {
        case .healthy: break
        case .full(let fault):
            shard.logger.error("the disk is full (\(fault.target)): appends are refused until space is freed")
            checkSpaceLater()
        case .failed(let fault):
            shard.logger.critical(
                "\(fault.operation) of \(fault.target) failed with error \(fault.errno): nothing is written until a restart"
            )
        }
    }

    private func broadcastHealth() {
        guard let directory = shard.duties?.logDirectory else { return }
        let health = DirectoryHealth(directory.health)
        shard.askAll({ shard, reply in
            shard.directory = health
            if health == .healthy { shard.replicas.openLeftOut() }
            if health == .full { shard.maintenance.maintainSoon(shard.partitions.keys) }
            reply(())
        }) { (_: [Void]) in }
    }

    private func checkSpaceLater() {
        shard.schedule(afterMilliseconds: Self.spaceCheckMilliseconds) { checkSpace() }
    }

    private func checkSpace() {
        guard var directory = shard.duties?.logDirectory, DirectoryHealth(directory.health) == .full else { return }
        do throws(DiskFault) {
            _ = try directory.checkSpace(on: shard.disk)
        } catch {
            shard.logger.error("free space cannot be measured: error \(error.errno)", limitedBy: "free space")
        }
        shard.duties?.logDirectory = directory
        guard DirectoryHealth(directory.health) != .healthy else {
            shard.logger.notice("space is back: appends are accepted again")
            return broadcastHealth()
        }
        checkSpaceLater()
    }

    // MARK: Opening

    /// Begins to keep the witness, scans the data folder and removes the leftovers of deleted partitions.
    package func open() throws(DiskFault) {
        // On a full disk, this needs the space that the reserve takes next.
        let witness = try WitnessKeeper(shard: shard)
        shard.duties?.witness = witness
        let directory = try LogDirectory(on: shard.disk)
        let contents = try directory.scan(on: shard.disk)
        try ErasureHold.load(contents, on: shard)
        try shard.synchronizer.pulse.start()
        shard.duties?.logDirectory = directory
        if directory.health != .healthy { announce(directory.health) }
        for folder in contents.leftovers { removeFolder(folder) }
        for (folder, fault) in contents.faults { shard.logger.error("\(folder) cannot be read: \(fault)") }
    }

    /// Renames the folders of partitions that the metadata does not assign to this broker.
    ///
    /// Call this only once the metadata contains this broker's registration. Until then the metadata may come from a
    /// lagging controller and be older than the folders.
    package func putStraysAside() throws(DiskFault) {
        guard let directory = shard.duties?.logDirectory else { return }
        let contents = try directory.scan(on: shard.disk)
        noteStrays(contents.strays[...])
        for found in contents.partitions where found.topicName != TopicName.clusterMetadata {
            guard !isAssigned(found.partition) else { continue }
            // A flipped bit in the file that names the topic must not make the partition a stray.
            let topic = LogDirectory.topic(in: found.folder, on: shard.disk) ?? found.partition.topic
            guard !isAssigned(PartitionID(topic: topic, index: found.partition.index)) else { continue }
            do throws(DiskFault) { try putAside(found.folder, of: topic) } catch { shard.noteFault(.disk(error)) }
        }
    }

    func isAssigned(_ id: PartitionID) -> Bool {
        shard.image.partition(id)?.replicas.contains(shard.node.id) == true
    }

    /// Renames a stray folder. It is never deleted, because it may be all that is left of a topic.
    private func putAside(_ folder: String, of topic: TopicID) throws(DiskFault) {
        // The new name includes the topic id, because a topic name can be reused.
        let target = LogDirectory.setAside(folder, of: topic, as: LogDirectory.straySuffix)
        guard !shard.disk.exists(target) else { return }
        try shard.disk.rename(folder, to: target)
        shard.logger.warning("\(folder) belongs to no replica of this broker; it was renamed to \(target)")
        noteStrays([target])
    }

    /// Reports the folder of a replica that metadata from a recovery lacks, and that was renamed for that reason.
    func noteKept(_ folder: String) {
        shard.logger.warning(
            "the recovered metadata lacks a replica of this broker; its folder was renamed to \(folder)")
        shard.ask(
            BrokerShard.controllerShard, { shard, reply in reply(shard.dataDirectory.noteStrays([folder])) },
            then: { (_: Void) in })
    }

    /// Measures the size of stray folders, one per turn of the loop.
    private func noteStrays(_ folders: ArraySlice<String>) {
        guard let folder = folders.first else { return }
        shard.schedule(afterMilliseconds: 0) {
            shard.duties?.logDirectory?.noteStray(folder, on: shard.disk)
            noteStrays(folders.dropFirst())
        }
    }

    /// The stray folders that are still on disk, with their sizes in bytes. Only the controller's shard knows them.
    package var strays: [String: Int64] {
        (shard.duties?.logDirectory?.strays ?? [:]).filter { shard.disk.exists($0.key) }
    }

    /// Renames the folder of a deleted topic to make room for a new topic of the same name. Such a folder is left
    /// behind if it could not be opened when its topic was deleted.
    func putAsideLeftover(of former: TopicID, in folder: String) {
        guard shard.isRegistered, shard.image.topic(former) == nil else { return }
        shard.ask(
            BrokerShard.controllerShard,
            { shard, reply in
                // Any shard that had the folder open has removed it by the time it answers.
                shard.whenAllHaveApplied {
                    reply(shard.dataDirectory.putAsideLeftoverNow(of: former, in: folder))
                }
            }, then: { (_: Void) in })
    }

    private func putAsideLeftoverNow(of former: TopicID, in folder: String) {
        guard LogDirectory.topic(in: folder, on: shard.disk) == former else { return }
        do throws(DiskFault) { try putAside(folder, of: former) } catch { shard.noteFault(.disk(error)) }
    }

    /// Frees the data folder from its journal volume, after all shards have closed their logs without a fault.
    package func releaseJournalVolume() {
        do throws(DiskFault) { try JournalVolume.release(on: shard.blockingDisk) } catch {
            shard.logger.warning("the journal folder cannot be emptied (error \(error.errno))")
        }
    }

    /// Removes what is left of a deleted partition, off this thread.
    func removeFolder(_ folder: String, then done: @escaping () -> Void = {}) {
        let ticket = shard.nextTicket()
        shard.awaitDisk(ticket) { outcome in
            if case .failed(let fault) = outcome { shard.logger.warning("\(folder) cannot be removed: \(fault)") }
            done()
        }
        shard.disk.submitRemove(folder, ticket: ticket)
    }
}
