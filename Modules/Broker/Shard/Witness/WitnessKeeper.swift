// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import StorageEngine

/// Writes a broker's witness soon after it has changed. It runs on the controller's shard.
///
/// A write appends only the changes. The file is replaced once those outweigh the rest, and after any fault.
final class WitnessKeeper {
    private static let pauseMillisecondsMin: Int64 = 1_000
    private static let pauseMillisecondsMax: Int64 = 5_000
    /// After a large write the pause grows, to keep the file's traffic at about 100 kB/s.
    private static let bytesPerMillisecond: Int64 = 100
    private static let appendedByteCountMin: Int64 = 64 << 10
    /// A blocking write has a name of its own, because it can overtake a submitted one.
    private static let submittedTemporary = Witness.file + ".next.tmp"
    private static let blockingTemporary = Witness.file + ".tmp"

    private unowned let shard: BrokerShard
    private var table: WitnessTable { shard.node.witness }
    /// The size of the file, and the size at which it is replaced. Nil while its contents are not known.
    private var byteCounts: (now: Int64, max: Int64)?
    private var pauseMilliseconds = pauseMillisecondsMin
    private var timer: TimerID?
    private var isWriting = false
    /// The delay of the write that was asked for during the present one.
    private var nextDelay: Int64?
    /// Counts the blocking writes, each of which outdates a submitted one.
    private var generation = 0
    private var isClosed = false
    /// What the file says after any crash. The controller must not hear of more.
    private var durableRuns = FolderRuns()

    /// Loads the witness. A broker of a cluster durably adds this process to it, which must precede the registration.
    init(shard: BrokerShard) throws(DiskFault) {
        self.shard = shard
        try table.load(from: shard.blockingDisk)
        let known = shard.image.broker(shard.node.id)
        if table.wasDamaged {
            shard.logger.error("\(Witness.file) is damaged, so lost records can go unnoticed")
            if let known { table.update { $0.runs = FolderRuns(epoch: known.epoch, revision: .max) } }
        }
        guard !shard.node.isStandalone else { return }
        table.update { [incarnation = shard.node.incarnation] in $0.runs.begin(incarnation, after: known) }
        try writeNow()
    }

    /// Adds what the controller compares with its own knowledge.
    func complete(_ registration: inout RegisterBroker) {
        let witness = table.witness
        registration.seen = witness.seen
        guard !shard.node.isStandalone else { return }
        registration.runs = witness.runs
        guard let known = shard.image.broker(shard.node.id), known.directory == registration.directory,
            known.epoch != registration.previousEpoch, witness.runs.lacks(known)
        else { return }
        shard.logger.warning(
            "the data folder is older than this broker's last run: its replicas are not eligible",
            limitedBy: "old folder")
    }

    /// Records the registration and its metadata. Call this before the heartbeat that lifts the fence.
    func registered(_ epoch: BrokerEpoch) {
        table.update { $0.runs = FolderRuns(epoch: epoch) }
        if shard.isRegistered {
            for id in table.witness.ends.keys where !shard.dataDirectory.isAssigned(id) { table[id] = .nothing }
        }
        noteMetadata()
        // A broker with a full disk must still join, so that topics can be deleted.
        do throws(DiskFault) { try writeNow() } catch { warn(error) }
        becomeDue()
    }

    /// What a heartbeat reports, so that the controller can tell a copy of the running broker's folder from a crash.
    func durableRevision(in epoch: BrokerEpoch) -> Int64? { durableRuns.epoch == epoch ? durableRuns.revision : nil }

    /// Call this after each publication. Before its registration, the broker may be following outdated metadata.
    func noteMetadata() {
        guard shard.isRegistered else { return }
        table.update { [position = shard.image.history.position] in $0.seen = position }
        if table.hasChanged { becomeDue() }
    }

    /// Writes the last changes. Call this when every shard has closed its logs.
    func close() {
        isClosed = true
        guard table.hasChanged || byteCounts == nil else { return }
        do throws(DiskFault) { try writeNow() } catch { warn(error) }
    }

    // MARK: Without blocking

    /// - Parameter isUrgent: Whether to write without the usual pause.
    func becomeDue(isUrgent: Bool = false) {
        let delay = isUrgent ? 0 : pauseMilliseconds
        guard !isWriting else { return nextDelay = min(nextDelay ?? delay, delay) }
        if isUrgent, let waiting = timer.take() { shard.cancel(waiting) }
        guard timer == nil, !isClosed else { return }
        timer = shard.schedule(afterMilliseconds: delay) { [weak self] in self?.collect() }
    }

    private func collect() {
        (timer, isWriting) = (nil, true)
        shard.askAll({ shard, reply in reply(shard.witness.collect()) }) { [weak self] (_: [Void]) in
            guard let self else { return }
            guard !isClosed, shard.directory != .failed, table.hasChanged || byteCounts == nil else { return finish() }
            do throws(DiskFault) { try submit() } catch { fail(error) }
        }
    }

    private func submit() throws(DiskFault) {
        let before = byteCounts.take().flatMap { $0.now < $0.max ? $0 : nil }
        let taken = table.take(isWhole: before == nil)
        let bytes = before == nil ? taken.encoded : taken.frame
        let wanted = Int64(bytes.count) / Self.bytesPerMillisecond
        pauseMilliseconds = min(max(wanted, Self.pauseMillisecondsMin), Self.pauseMillisecondsMax)
        guard let before else { return try submitReplacement(bytes, of: taken.runs) }
        let file = try shard.disk.open(Witness.file, .readWrite)
        defer { shard.disk.close(file) }
        try shard.disk.write([bytes], to: file, at: before.now)
        synchronize(Witness.file) { keeper in
            keeper.byteCounts = (before.now + Int64(bytes.count), before.max)
            keeper.durableRuns = taken.runs
            keeper.finish()
        }
    }

    private func submitReplacement(_ bytes: SharedBytes, of runs: FolderRuns) throws(DiskFault) {
        shard.disk.close(try create(Self.submittedTemporary, with: bytes))
        synchronize(Self.submittedTemporary) { keeper in
            do throws(DiskFault) { try keeper.shard.disk.rename(Self.submittedTemporary, to: Witness.file) } catch {
                return keeper.fail(error)
            }
            keeper.synchronize("") { keeper in
                keeper.noteReplaced(by: bytes, of: runs)
                keeper.finish()
            }
        }
    }

    private func synchronize(_ path: String, then next: @escaping (WitnessKeeper) -> Void) {
        let (ticket, began) = (shard.nextTicket(), generation)
        shard.awaitDisk(ticket) { [weak self] outcome in
            guard let self else { return }
            guard generation == began, !isClosed else { return finish() }
            if case .failed(let fault) = outcome { fail(fault) } else { next(self) }
        }
        shard.disk.submitSynchronize(paths: [path], then: nil, ticket: ticket)
    }

    private func fail(_ fault: DiskFault) {
        warn(fault)
        (pauseMilliseconds, nextDelay) = (Self.pauseMillisecondsMax, Self.pauseMillisecondsMax)
        finish()
    }

    private func finish() {
        isWriting = false
        if let delay = nextDelay.take() { becomeDue(isUrgent: delay == 0) }
    }

    // MARK: Blocking

    private func writeNow() throws(DiskFault) {
        generation += 1
        byteCounts = nil
        let taken = table.take(isWhole: true)
        let (bytes, disk) = (taken.encoded, shard.blockingDisk)
        let file = try create(Self.blockingTemporary, with: bytes)
        defer { disk.close(file) }
        try disk.synchronize(file)
        try disk.rename(Self.blockingTemporary, to: Witness.file)
        try disk.synchronizeDirectory("")
        noteReplaced(by: bytes, of: taken.runs)
    }

    // MARK: Both

    private func create(_ path: String, with bytes: SharedBytes) throws(DiskFault) -> FileID {
        let file = try shard.disk.open(path, .createOrOpen)
        do throws(DiskFault) {
            try shard.disk.truncate(file, to: 0)
            try shard.disk.write([bytes], to: file, at: 0)
        } catch {
            shard.disk.close(file)
            throw error
        }
        return file
    }

    private func noteReplaced(by bytes: SharedBytes, of runs: FolderRuns) {
        durableRuns = runs
        let count = Int64(bytes.count)
        byteCounts = (count, count + max(count, Self.appendedByteCountMin))
    }

    private func warn(_ fault: DiskFault) {
        shard.logger.warning(
            "\(Witness.file) cannot be written: \(fault)",
            limitedBy: "witness")
    }
}
