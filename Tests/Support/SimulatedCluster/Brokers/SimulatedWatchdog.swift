// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ControllerNode
import Primitives
import Settings
import Shard

/// The thread that sends a broker's heartbeats while its shards are busy. It needs no connection to the controller.
final class SimulatedWatchdog {
    private let process: SimulatedProcess
    private unowned let scene: any BrokerHost
    private var standIn: HeartbeatStandIn?
    private var isScheduled = false

    init(of process: SimulatedProcess, in scene: any BrokerHost) { (self.process, self.scene) = (process, scene) }

    func awaitNext(after last: BrokerHeartbeat) {
        let interval = Int64(scene.settings[.brokerHeartbeatIntervalMilliseconds])
        standIn = HeartbeatStandIn(after: last, due: process.now.advanced(byMilliseconds: interval))
        checkLater()
    }

    private func checkLater() {
        guard !isScheduled, let standIn else { return }
        isScheduled = true
        process.world.after(process.clock.span(until: standIn.nextCheck, at: process.world.now)) { [weak self] in
            self?.check()
        }
    }

    private func check() {
        isScheduled = false
        // A pause stops this thread too. The shard's next heartbeat starts it again.
        guard process.isAlive, !process.isPaused, let due = standIn?.nextCheck else { return }
        if process.now >= due, let heartbeat = standIn?.heartbeat(at: process.now, waitsForDisk: false),
            let leader = scene.quorum.leader
        {
            process.world.note("stands in", process.address)
            scene.network.send(from: process.address, to: leader.process.address) {
                guard leader.process.isAlive else { return }
                leader.controller.submit(heartbeat) { _ in }
                leader.turn()
            }
        }
        checkLater()
    }
}
