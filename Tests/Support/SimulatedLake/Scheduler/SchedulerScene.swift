// SPDX-License-Identifier: Apache-2.0

package import SimulatedCluster

/// Real workers divide several derived topics by their leases, and commit them to real brokers.
///
/// - SeeAlso: docs/contributing/simulation.md
package final class SchedulerScene: Scene {
    package let world: World
    package let network: Network
    private let stage: Stage
    private let cluster: DerivedCluster

    package init(world: World, network: Network) {
        self.world = world
        self.network = network
        stage = Stage(world)
        cluster = DerivedCluster(on: network, tasks: stage.tasks, in: world)
    }

    package var machines: [Machine] { [] }
    package var hasRecovered: Bool { stage.isOver }
    package var whatIsMissing: String { "the cluster does not answer, or a worker does not stop" }

    package func begin() {
        cluster.keepBooting()
        stage.tasks.start { [stage, cluster] in
            do { try await SchedulerStory(on: stage, cluster).play() } catch {
                stage.world.fail("the portal takes each step", "\(error)")
            }
            await cluster.stop()
            stage.isOver = true
        }
    }

    package func disturb(with fault: Fault) -> Bool { false }
    package func faultsEnded() {}
    package func checkHistory() {}

    package func end() {
        cluster.site.end()
        stage.tasks.end()
    }
}

extension World {
    /// Counts a situation that a batch of a `SchedulerScene` has to reach in order to prove something about it.
    func reach(_ situation: String) { tally.situations["\(options.scene.rawValue): \(situation)", default: 0] += 1 }
}
