// SPDX-License-Identifier: Apache-2.0

internal import NodeRuntime
internal import StorageEngine

/// Drives the `JournalStamper` of a broker whose journals have their own volume, until the broker stops.
struct JournalPulse {
    /// A copy of either folder is out of date after at most three steps.
    private static let stepMilliseconds: Int64 = 500

    unowned let shard: BrokerShard

    func start() throws(DiskFault) {
        if let stamper = try JournalStamper(on: shard.disk) { step(stamper) }
    }

    private func step(_ stamper: JournalStamper) {
        guard !shard.isDraining else { return }
        let ticket = shard.nextTicket()
        do throws(DiskFault) {
            try stamper.submit(ticket: ticket, on: shard.disk)
        } catch { return finish(stamper, error) }
        // A volume that hangs thus counts as stalled even after the broker has handed over its partitions.
        shard.synchronizer.awaitDisk(ticket, isMeasured: false) { finish(stamper, $0) }
    }

    private func finish(_ stamper: JournalStamper, _ fault: DiskFault?) {
        var next = stamper
        if let fault {
            shard.logger.warning(
                "the journal's stamp \(fault.target) cannot be written (error \(fault.errno))", limitedBy: "stamp")
        } else {
            next.advance()
        }
        shard.schedule(afterMilliseconds: Self.stepMilliseconds) { [next] in step(next) }
    }
}
