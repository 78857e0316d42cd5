// SPDX-License-Identifier: Apache-2.0

internal import NodeRuntime
internal import StorageEngine

/// Drives the `JournalStamper` of a broker whose journals have their own volume, until the broker stops.
///
/// A beat writes both stamps, which outdates every earlier snapshot of the volume. The shard that owns the data folder
/// beats, and every shard asks for a beat when its journal has been written.
final class JournalPulse {
    /// Beats go on without records, so that a volume that hangs is noticed.
    private static let idleMilliseconds: Int64 = 1_000
    /// The pause after a beat, which keeps the stamps below 2 % of the operations of a volume with 3,000 IOPS.
    private static let pauseMilliseconds: Int64 = 20

    private unowned let shard: BrokerShard
    private var stamper: JournalStamper?
    private var isBeating = false
    private var isBeatDue = false
    private var isAsking = false
    /// The times of the stamps on the volume, which show a slow volume even while the journals are idle.
    private(set) var times = WriteTimes()

    init(shard: BrokerShard) { self.shard = shard }

    func start() throws(DiskFault) {
        stamper = try JournalStamper(on: shard.disk)
        if stamper != nil { beatRegularly() }
    }

    func journalWritten() {
        guard !isAsking else { return }
        isAsking = true
        shard.schedule(afterMilliseconds: Self.pauseMilliseconds) { [self] in
            isAsking = false
            shard.tell(BrokerShard.controllerShard) { $0.synchronizer.pulse.beat() }
        }
    }

    private func beatRegularly() {
        beat()
        shard.schedule(afterMilliseconds: Self.idleMilliseconds) { [self] in beatRegularly() }
    }

    private func beat() {
        isBeatDue = isBeating
        if !isBeating { writeStamp() }
    }

    private func writeStamp() {
        guard !shard.isDraining, let stamper else { return }
        isBeating = true
        if !stamper.isVolumeAhead { times.began(at: shard.now) }
        let ticket = shard.nextTicket()
        do throws(DiskFault) { try stamper.submit(ticket: ticket, on: shard.disk) } catch { return finish(error) }
        // A volume that hangs thus counts as stalled even after the broker has handed over its partitions.
        shard.synchronizer.awaitDisk(ticket, isMeasured: false) { [self] in finish($0) }
    }

    private func finish(_ fault: DiskFault?) {
        times.ended(at: shard.now)
        if let fault {
            shard.logger.warning(
                "the journal's stamp \(fault.target) cannot be written (error \(fault.errno))", limitedBy: "stamp")
        } else {
            stamper?.advance()
            if stamper?.isVolumeAhead == true { return writeStamp() }
        }
        shard.schedule(afterMilliseconds: Self.pauseMilliseconds) { [self] in
            isBeating = false
            if isBeatDue { beat() }
        }
    }
}
