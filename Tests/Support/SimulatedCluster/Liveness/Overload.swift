// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives

/// How a run of the scene `storm` overloads its brokers.
enum Overload: String, CaseIterable {
    /// A broker dies, and the work that this causes takes each of the others several sessions.
    case failover = "a failover with little CPU time"
    /// One turn of a broker lasts longer than its session.
    case longTurn = "a long turn"
    /// A broker's shards never run again, while its other threads do.
    case stuckShard = "a stuck shard"

    init(seed: UInt64) { self = Self.allCases[Int(seed % UInt64(Self.allCases.count))] }
}

extension LivenessScene {
    private static let idleTopic = "archive"

    /// `published` fails the run as soon as a broker other than the suspect is fenced or demoted.
    func add(_ overload: Overload) {
        let victim = brokerMachines[world.streams.workload.index(below: brokerMachines.count)]
        switch overload {
        case .failover:
            addIdleTopic()
            script.once("kills a broker") { [self] in
                visitTime = world.streams.workload.span(.milliseconds(40), .milliseconds(60))
                strike(suspecting: LastingFault.dead.strike(victim, among: machines.map(\.address)))
            }
        case .longTurn:
            script.once("begins a long turn") { [self] in
                strike(suspecting: [])
                victim.process?.work(for: world.streams.workload.span(.milliseconds(2_200), .seconds(3)))
            }
        case .stuckShard:
            script.once("blocks a shard") { [self] in
                strike(suspecting: [victim.address])
                victim.process?.work(for: .minutes(60))
            }
            script.step("waits for the fence") { [self] in
                if world.now > struckAt + .seconds(10) { fail("a stuck broker is fenced", "\(victim.address)") }
                return image.brokers().contains(where: \.isFenced)
            }
        }
        script.step("waits for calm") { [self] in
            leaders.allSatisfy(isTrusted) && clients.allSatisfy { world.now > max(struckAt, $0.lastWait) + .seconds(8) }
        }
    }

    private func strike(suspecting suspects: [NodeAddress]) { (self.suspects, struckAt) = (suspects, world.now) }

    private func addIdleTopic() {
        script.step("creates idle partitions", until: { [self] in image.topic(named: Self.idleTopic) != nil }) {
            [self] in
            _ = submit(CreateTopics([NewTopic(name: Self.idleTopic, partitionCount: 150, replicationFactor: 3)]))
        }
        addHealing()
    }
}
